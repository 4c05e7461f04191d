/**
 * What the agents train on: a network on a table or on images, a Python model, or a noisy quadratic.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.training.workload;

import org.jspecify.annotations.NullMarked;
