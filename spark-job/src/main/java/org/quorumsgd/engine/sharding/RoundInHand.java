package org.quorumsgd.engine.sharding;

import java.lang.ref.SoftReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.engine.RunState;
import org.quorumsgd.vector.Vector;

/** What this JVM keeps of the newest round of a sharded run: the quorum variable, whole, and its agents' answers. */
final class RoundInHand {
    /** The newest round of a run, and the file that all its rounds share. */
    private static final class OfRun implements RunState.Part {
        @Nullable
        RoundInHand newest;

        final QuorumFile file = new QuorumFile();

        static OfRun of(String runId) {
            return RunState.part(runId, OfRun.class, OfRun::new);
        }

        @Override
        public void close() {
            file.close();
        }
    }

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
        OfRun run = OfRun.of(runId);
        synchronized (run) {
            RoundInHand known = run.newest;
            if (known != null && known.group >= group) {
                return known.group == group ? known : new RoundInHand(group);
            }
            RoundInHand next = new RoundInHand(group);
            if (known != null) {
                next.quorum = known.quorum;
            }
            run.newest = next;
            return next;
        }
    }

    static void forget(String runId) {
        RunState.close(runId, OfRun.class);
    }

    static QuorumFile quorumFile(String runId) {
        return OfRun.of(runId).file;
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
