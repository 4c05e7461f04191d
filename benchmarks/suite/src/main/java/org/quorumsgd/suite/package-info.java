/**
 * The command {@code quorum bench}, its comparisons and the programs that they measure.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.suite;

import org.jspecify.annotations.NullMarked;
