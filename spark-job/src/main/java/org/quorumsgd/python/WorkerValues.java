package org.quorumsgd.python;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Slices;
import org.quorumsgd.vector.StoredVector;

/** Values that stay in a worker until somebody reads them, and are valid as long as their agent does not step. */
final class WorkerValues implements StoredVector {
    private final @Nullable WorkerVector vector;
    private final Supplier<float[]> download;
    private float @Nullable [] values;

    WorkerValues(WorkerVector vector) {
        this.vector = vector;
        this.download = vector::hostValues;
    }

    /** Stands for values that are no vector there, so even their length takes the download. */
    WorkerValues(Supplier<float[]> download) {
        this.vector = null;
        this.download = download;
    }

    @Nullable
    WorkerVector vector() {
        return vector;
    }

    @Override
    public int length() {
        return vector == null ? hostValues().length : vector.length();
    }

    @Override
    public float[] hostValues() {
        if (values == null) {
            values = download.get();
        }
        return values;
    }

    @Override
    public float[] slice(int slice) {
        return Slices.of(HeapVector.owning(hostValues()), slice);
    }
}
