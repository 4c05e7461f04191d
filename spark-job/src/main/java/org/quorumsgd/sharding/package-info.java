/**
 * Runs agents as long-lived tasks that keep their vectors on the executors and exchange slices of them.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.sharding;

import org.jspecify.annotations.NullMarked;
