package org.quorumsgd.vector;

import java.io.Serializable;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * An immutable vector whose next version costs only the changed coordinates. All versions share one array, which holds the newest. An older one is
 * restored from the values that later edits have overwritten. Thread-safe; it is serialized as a {@link HeapVector}.
 */
public final class VersionedVector implements StoredVector, Serializable {
    private static final long serialVersionUID = 1L;

    /** After so much of an array has been overwritten, the next edit copies it. That bounds what an old version keeps in memory. */
    private static final double MOST_OVERWRITTEN = 0.25;

    /** Also the lock of all versions that share it. */
    private final transient float[] shared;

    /** How many coordinates the edits of this array have saved before this version. */
    private final transient long saved;

    private final transient UndoLog changes;

    private VersionedVector(float[] shared, long saved, UndoLog changes) {
        this.shared = shared;
        this.saved = saved;
        this.changes = changes;
    }

    /** Begins the next version of any vector. Only the first edit of a versioned one avoids a copy. An edit may be abandoned. */
    public static Edit edit(Vector vector) {
        if (vector instanceof VersionedVector version) {
            synchronized (version.shared) {
                if (version.changes.next() == null && version.saved <= MOST_OVERWRITTEN * version.length()) {
                    return new Edit(version.shared, version, version.changes.append());
                }
            }
        }
        return new Edit(vector.copy().hostValues(), null, new UndoLog());
    }

    /** A version while one thread writes it. */
    public static final class Edit {
        private final float[] values;
        private final @Nullable VersionedVector before;
        private final UndoLog laterChanges;

        private Edit(float[] values, @Nullable VersionedVector before, UndoLog laterChanges) {
            this.values = values;
            this.before = before;
            this.laterChanges = laterChanges;
        }

        /** Returns the values, which may be written only where {@link #allow} has been called, and only until {@link #finish}. */
        public HeapVector values() {
            return HeapVector.owning(values);
        }

        public void allow(Ranges written) {
            if (before != null) {
                synchronized (values) {
                    before.changes.save(values, written);
                }
            }
        }

        public VersionedVector finish() {
            return new VersionedVector(values, before == null ? 0 : before.saved + before.changes.size(), laterChanges);
        }
    }

    @Override
    public int length() {
        return shared.length;
    }

    @Override
    public float[] slice(int slice) {
        return read(slice * Slices.LENGTH, Slices.length(length(), slice));
    }

    @Override
    public HeapVector copy() {
        return HeapVector.owning(read(0, length()));
    }

    /** An edit may write meanwhile, but only what it has saved before. */
    private float[] read(int begin, int length) {
        synchronized (shared) {
            float[] values = Arrays.copyOfRange(shared, begin, begin + length);
            Deque<UndoLog> newestFirst = new ArrayDeque<>();
            for (UndoLog log = changes; log != null; log = log.next()) {
                newestFirst.push(log);
            }
            newestFirst.forEach(log -> log.restore(values, begin));
            return values;
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof VersionedVector that && sameBits(that);
    }

    @Override
    public int hashCode() {
        return copy().hashCode();
    }

    private Object writeReplace() {
        return copy();
    }
}
