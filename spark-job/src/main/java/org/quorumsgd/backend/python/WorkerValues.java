package org.quorumsgd.backend.python;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.platform.disk.FileVector;
import org.quorumsgd.vector.Slices;
import org.quorumsgd.vector.StoredVector;
import org.quorumsgd.vector.Vector;

/** Values that stay in a worker until somebody reads them, and are valid as long as their agent does not step. */
final class WorkerValues implements StoredVector, FileVector.Source {
    private final @Nullable WorkerVector vector;
    private final Supplier<Vector> download;
    private @Nullable Vector values;

    /** @param vector null for values that are no vector there, so that even their length takes the download */
    WorkerValues(@Nullable WorkerVector vector, Supplier<Vector> download) {
        this.vector = vector;
        this.download = download;
    }

    @Nullable
    WorkerVector vector() {
        return vector;
    }

    Vector downloaded() {
        if (values == null) {
            values = download.get();
        }
        return values;
    }

    @Override
    public int length() {
        return vector == null ? downloaded().length() : vector.length();
    }

    @Override
    public float[] hostValues() {
        return downloaded().hostValues();
    }

    @Override
    public float[] slice(int slice) {
        return Slices.of(downloaded(), slice);
    }

    @Override
    public FileVector inFile() {
        return FileVector.of(downloaded());
    }
}
