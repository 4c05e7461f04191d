package org.quorumsgd.sharding;

import java.io.Serializable;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.spark.storage.StorageLevel;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.PartialRound;
import org.quorumsgd.engine.ExecutorObjectives.Timed;
import org.quorumsgd.engine.Placement;
import org.slf4j.LoggerFactory;

/**
 * Help for an agent that waits behind another for its slot. The task of a third agent takes the first half of its steps meanwhile, so the round takes
 * 1.5 times as long instead of twice. If the help is not there in time, the agent takes all steps itself.
 *
 * @param waiting the state of the agent that is helped
 * @param helper the agent whose task helps, before its own round
 * @param holder where that task runs
 */
record HeadStart(AgentState waiting, int helper, SliceBlocks.Holder holder) implements Serializable {
    /** A cautious estimate of the time to send one parameter with its two moments, there and back. */
    private static final double SECONDS_PER_PARAMETER = 1e-7;

    private static final double LATENCY_SECONDS = 0.02;

    /** Returns whether half of a round of so many seconds takes longer than the agent's way to the helper and back. */
    static boolean pays(double seconds, int parameters) {
        return seconds / 2 > LATENCY_SECONDS + SECONDS_PER_PARAMETER * parameters;
    }

    /** Returns whether executors with such a heap have room for the copies of an agent's state that the way takes. */
    static boolean fits(int parameters, double heapBytes) {
        return 3.0 * Float.BYTES * parameters <= Math.min(ObjectBlocks.MOST_BYTES, heapBytes / 16);
    }

    /**
     * Returns the helper of each waiting agent. It is empty unless all of them get one, because the round waits for the last.
     *
     * @param sharing executors whose agents {@link SharedSlots take turns} instead
     */
    static Map<Integer, Placement.Team> helpers(List<Placement.Team> teams, Set<String> sharing) {
        List<Placement.Team> others = teams.stream()
                .filter(team -> !sharing.contains(team.executor()))
                .toList();
        Iterator<Placement.Team> alone =
                others.stream().filter(team -> team.agents().size() == 1).iterator();
        Map<Integer, Placement.Team> helpers = new HashMap<>();
        for (Placement.Team team : others) {
            if (team.agents().size() == 2 && alone.hasNext()) {
                helpers.put(team.agents().get(1), alone.next());
            } else if (team.agents().size() > 1) {
                return Map.of();
            }
        }
        return helpers;
    }

    /** Computes the first steps and leaves them on this JVM's disk, so that the transport's threads need not serialize them. */
    void give(int group, Supplier<Timed<PartialRound>> steps) {
        try {
            ObjectBlocks.write(ObjectBlocks.id(group, waiting.agent()), steps.get(), StorageLevel.DISK_ONLY());
        } catch (ShardsLostException e) { // the agent has finished alone, or will report the loss itself
            LoggerFactory.getLogger(HeadStart.class).debug("Agent {} gets no help", waiting.agent(), e);
        }
    }

    /** Returns the first steps, or null if they are not there. */
    @SuppressWarnings("unchecked")
    @Nullable
    Timed<PartialRound> take(int group) {
        try {
            return (Timed<PartialRound>) ObjectBlocks.read(holder, ObjectBlocks.id(group, waiting.agent()));
        } catch (ShardsLostException e) {
            return null;
        }
    }
}
