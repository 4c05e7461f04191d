/**
 * Runs agents as long-lived tasks that keep their vectors on the executors and exchange slices of them.
 *
 * <p>One pass computes a slice's mean and spread, because memory is slower than arithmetic. A large PyTorch model's exchange works
 * on pieces that fit into the processor's cache. Metrics are exact sums over slices, so they do not depend on the placement.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.engine.sharding;

import org.jspecify.annotations.NullMarked;
