package org.quorumsgd.engine.sharding;

import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.spark.SparkEnv;
import org.apache.spark.memory.MemoryManager;
import org.quorumsgd.engine.Placement;
import org.quorumsgd.vector.Slices;

/**
 * How much of an executor's heap slices may take: what is left beside Spark's own and twice what its agents are estimated to need, as far as
 * Spark's storage memory is free. So slices push no other block out of that memory.
 *
 * @param agentsBytes that estimate
 * @param usesFiles whether slices go into {@link SliceFiles} instead
 */
record SliceRoom(double agentsBytes, boolean usesFiles) implements Serializable {
    /** That of agents in Python workers, whose slices take no heap at all. */
    static final SliceRoom FILES = new SliceRoom(Double.POSITIVE_INFINITY, true);

    private static final double SPARK_BYTES = 300 << 20;

    /** Of the storage memory, for broadcasts. */
    private static final double LEFT_FREE = 0.05;

    /** Of the work on this thread; none outside tasks: what the driver leaves goes to its disk. */
    private static final ThreadLocal<SliceRoom> CURRENT = new ThreadLocal<>();

    /** By the executor that needs most, with an agent at work in each slot: one of another run may be. */
    static SliceRoom of(List<Placement.Team> teams, AgentHeap agent) {
        if (agent.usesFiles()) {
            return FILES;
        }
        Map<String, Integer> residents = teams.stream()
                .collect(Collectors.groupingBy(
                        Placement.Team::executor,
                        Collectors.summingInt(team -> team.agents().size())));
        int agents = residents.values().stream().mapToInt(Integer::intValue).sum();
        double atWork = agent.atWorkBytes() + (double) Slices.LENGTH * Float.BYTES * agents;
        return new SliceRoom(
                teams.stream()
                        .mapToDouble(team -> team.slots() * atWork
                                + Math.max(0, residents.getOrDefault(team.executor(), 0) - team.slots())
                                        * agent.restingBytes())
                        .reduce(0, Math::max),
                false);
    }

    /** Slices that the work leaves have this room. */
    <R> R during(Supplier<R> work) {
        SliceRoom outer = CURRENT.get();
        CURRENT.set(this);
        try {
            return work.get();
        } finally {
            if (outer == null) {
                CURRENT.remove();
            } else {
                CURRENT.set(outer);
            }
        }
    }

    static boolean isInFiles() {
        SliceRoom room = CURRENT.get();
        return room != null && room.usesFiles && SliceFiles.here().isUsable();
    }

    static boolean holds(int moreBytes) {
        SliceRoom room = CURRENT.get();
        MemoryManager memory = SparkEnv.get().memoryManager();
        return room != null
                && memory.storageMemoryUsed() + moreBytes
                        <= Math.min(
                                Runtime.getRuntime().maxMemory() - SPARK_BYTES - 2 * room.agentsBytes,
                                (1 - LEFT_FREE) * memory.maxOnHeapStorageMemory());
    }
}
