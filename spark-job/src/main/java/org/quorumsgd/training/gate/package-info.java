/**
 * Decides whether a retrained model may replace the last good one.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.training.gate;

import org.jspecify.annotations.NullMarked;
