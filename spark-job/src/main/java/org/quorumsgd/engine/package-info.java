/**
 * Runs agents on Spark: as threads of one JVM (packed), as the partitions of an RDD with one job per round (spread), or
 * as long-lived tasks that exchange slices of their parameters (sharded).
 *
 * <p>This package is internal, except for {@code QuorumKryoRegistrator} (docs/api.md).
 */
@NullMarked
package org.quorumsgd.engine;

import org.jspecify.annotations.NullMarked;
