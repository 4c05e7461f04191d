package org.quorumsgd.engine;

import java.lang.ref.SoftReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.quorumsgd.vector.Vector;

/** The newest quorum variable of each sharded run, whole: the agents of one JVM fetch it once between them, as they would a broadcast. */
final class FetchedSignals {
    private static final Map<String, FetchedSignals> OF_RUN = new ConcurrentHashMap<>();

    private int group = -1;
    private SoftReference<Vector> values = new SoftReference<>(null);

    private FetchedSignals() {}

    /** On the heap; not to be written to. */
    static Vector of(String runId, ShardedVector quorum) {
        return OF_RUN.computeIfAbsent(runId, first -> new FetchedSignals()).fetch(quorum);
    }

    static void forget(String runId) {
        OF_RUN.remove(runId);
    }

    private synchronized Vector fetch(ShardedVector quorum) {
        Vector known = group == quorum.group() ? values.get() : null;
        if (known == null) {
            values.clear();
            known = quorum.copy();
            values = new SoftReference<>(known);
            group = quorum.group();
        }
        return known;
    }
}
