/**
 * Curves in panels, as SVG and PNG.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.report.drawing;

import org.jspecify.annotations.NullMarked;
