package org.quorumsgd.sharding;

import java.lang.ref.SoftReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.quorumsgd.vector.Vector;

/** What this JVM keeps of the newest round of a sharded run: the quorum variable, whole, and its agents' answers. */
final class RoundInHand {
    private static final Map<String, RoundInHand> OF_RUN = new ConcurrentHashMap<>();

    private final int group;
    private final Map<Integer, ShardedAgents.Left> answers = new ConcurrentHashMap<>();
    private SoftReference<Vector> quorum = new SoftReference<>(null);

    private RoundInHand(int group) {
        this.group = group;
    }

    /** @param group of the round's new positions; those of later rounds have greater numbers */
    static RoundInHand of(String runId, int group) {
        RoundInHand newest =
                OF_RUN.merge(runId, new RoundInHand(group), (known, asked) -> known.group < group ? asked : known);
        return newest.group == group ? newest : new RoundInHand(group);
    }

    static void forget(String runId) {
        OF_RUN.remove(runId);
    }

    /** On the heap; not to be written to. The agents of one JVM fetch it once between them, as they would a broadcast. */
    synchronized Vector quorum(Vector stored) {
        Vector known = quorum.get();
        if (known == null) {
            known = stored.copy();
            quorum = new SoftReference<>(known);
        }
        return known;
    }

    /** A task that Spark tries again cannot repeat what its first attempt has finished: that agent's old vectors are gone. */
    ShardedAgents.Left once(int agent, Supplier<ShardedAgents.Left> round) {
        ShardedAgents.Left left = answers.get(agent);
        if (left == null) {
            left = round.get();
            answers.put(agent, left);
        }
        return left;
    }
}
