package org.quorumsgd.engine.sharding;

import org.jspecify.annotations.Nullable;
import org.quorumsgd.platform.disk.FileVector;

/** The newest quorum variable of a run in a file of this JVM. Its workers fetch it once between them. */
final class QuorumFile implements AutoCloseable {
    private String id = "";
    private @Nullable FileVector values;

    /** Returns the values, which the caller closes. */
    synchronized FileVector of(ShardedVector quorum, @Nullable QuorumChanges changes) {
        if (values == null || !id.equals(quorum.id())) {
            FileVector patched = values != null && changes != null && id.equals(changes.base())
                    ? changes.fetchFile(quorum, values)
                    : null;
            close(); // so that its file is reused
            values = patched == null ? quorum.inFile() : patched;
            id = quorum.id();
        }
        return values.retain();
    }

    @Override
    public synchronized void close() {
        if (values != null) {
            values.close();
            values = null;
        }
    }
}
