/**
 * Runs agents on Spark: as threads of one JVM (packed), or as the partitions of an RDD with one job per round (spread).
 *
 * <p>This package is internal, except for {@code QuorumKryoRegistrator} (docs/api.md).
 */
@NullMarked
package org.quorumsgd.engine;

import org.jspecify.annotations.NullMarked;
