/**
 * Places agents on Spark and replaces what is lost: as threads of one JVM (packed), as the partitions of an RDD with one job per round (spread), or as
 * long-lived tasks ({@code sharding}). It knows a model only as an objective, and no data.
 *
 * <p>This area is internal, except for {@code QuorumKryoRegistrator} and the name of {@code DevicePlugin} (docs/api.md).
 */
@NullMarked
package org.quorumsgd.engine;

import org.jspecify.annotations.NullMarked;
