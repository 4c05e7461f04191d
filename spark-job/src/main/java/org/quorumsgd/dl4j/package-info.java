/**
 * Deeplearning4j behind the {@code Objective} seam: networks and gradients.
 *
 * <p>This package is internal, except for {@code Dl4jAcceleration} and {@code NativeReport} (docs/api.md).
 */
@NullMarked
package org.quorumsgd.dl4j;

import org.jspecify.annotations.NullMarked;
