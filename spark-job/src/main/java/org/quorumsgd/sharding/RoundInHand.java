package org.quorumsgd.sharding;

import java.lang.ref.SoftReference;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.vector.Vector;

/** What this JVM keeps of the newest round of a sharded run: the quorum variable, whole, and its agents' answers. */
final class RoundInHand {
    private static final Map<String, RoundInHand> OF_RUN = new ConcurrentHashMap<>();

    private static final Map<String, QuorumFile> FILES = new ConcurrentHashMap<>();

    private final int group;
    private final Map<Integer, ShardedAgents.Left> answers = new ConcurrentHashMap<>();

    /** That of the round before, until the first agent asks. */
    private volatile SoftReference<Fetched> quorum = new SoftReference<>(null);

    private record Fetched(String id, Vector values) {}

    private RoundInHand(int group) {
        this.group = group;
    }

    /** @param group of the round's new positions; those of later rounds have greater numbers */
    static RoundInHand of(String runId, int group) {
        RoundInHand newest = OF_RUN.merge(
                runId, new RoundInHand(group), (known, asked) -> known.group < group ? asked.after(known) : known);
        return newest.group == group ? newest : new RoundInHand(group);
    }

    private RoundInHand after(RoundInHand earlier) {
        quorum = earlier.quorum;
        return this;
    }

    static void forget(String runId) {
        OF_RUN.remove(runId);
        Optional.ofNullable(FILES.remove(runId)).ifPresent(QuorumFile::close);
    }

    static QuorumFile quorumFile(String runId) {
        return FILES.computeIfAbsent(runId, first -> new QuorumFile());
    }

    /** On the heap; not to be written to. The agents of one JVM fetch it once between them, as they would a broadcast. */
    synchronized Vector quorum(Vector signal, @Nullable QuorumChanges changes) {
        if (!(signal instanceof ShardedVector stored)) {
            return signal;
        }
        Vector values = valuesOf(stored.id());
        if (values == null) {
            Vector before = changes == null ? null : valuesOf(changes.base());
            quorum = new SoftReference<>(null); // makes room
            values = changes == null || before == null ? stored.copy() : changes.fetch(stored, before);
            quorum = new SoftReference<>(new Fetched(stored.id(), values));
        }
        return values;
    }

    private @Nullable Vector valuesOf(String id) {
        Fetched known = quorum.get();
        return known != null && known.id.equals(id) ? known.values : null;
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
