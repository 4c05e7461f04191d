/**
 * The weighted sums from which validation, reports and {@code score} compute their metrics.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.model.metric;

import org.jspecify.annotations.NullMarked;
