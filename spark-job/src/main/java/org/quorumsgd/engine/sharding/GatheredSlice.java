package org.quorumsgd.engine.sharding;

import java.io.IOException;
import java.nio.FloatBuffer;
import java.util.Objects;
import org.apache.spark.network.buffer.ManagedBuffer;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.platform.disk.FileRange;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Patch;
import org.quorumsgd.vector.Piecewise;
import org.quorumsgd.vector.StoredVector;
import org.quorumsgd.vector.Vector;
import org.quorumsgd.vector.Window;

/**
 * One slice while a task works on it. A block that lies on this heap or in a local file stays there, locked, and is copied only as far as it is asked
 * for; any other is read into a spare array.
 */
final class GatheredSlice implements StoredVector, Window.Source, Piecewise.Source, SliceReaders.Reader, AutoCloseable {
    private final int length;
    private @Nullable ManagedBuffer locked;
    private @Nullable FloatBuffer inPlace;
    private float @Nullable [] whole;
    private @Nullable GatheredSlice base;
    private @Nullable Patch patch;
    private float[] shown = {};

    GatheredSlice(int length) {
        this.length = length;
    }

    @Override
    public synchronized void read(ManagedBuffer data) throws IOException {
        if (data instanceof FileRange) {
            locked = data.retain();
            return;
        }
        inPlace = SliceReaders.onThisHeap(data);
        if (inPlace == null) {
            whole = SpareArrays.FLOATS.take(length);
            SliceReaders.floats(FloatBuffer.wrap(whole)).read(data);
        } else {
            locked = data.retain();
        }
    }

    @Override
    public synchronized void read(int begin, float[] into) {
        if (whole == null && locked instanceof FileRange range) {
            range.read(begin, FloatBuffer.wrap(into));
        } else {
            System.arraycopy(hostValues(), begin, into, 0, into.length);
        }
    }

    /** Returns a reader that takes a patch of another slice in place of the values. Both must be read before the values are used. */
    synchronized SliceReaders.Reader asPatchOf(GatheredSlice other) {
        base = other;
        return this::readPatch;
    }

    private synchronized void readPatch(ManagedBuffer data) throws IOException {
        patch = new Patch(SliceReaders.bytesOf(data));
    }

    @Override
    public int length() {
        return length;
    }

    @Override
    public synchronized Window window(int begin, int end) {
        if (whole != null || inPlace == null) {
            return Window.of(hostValues());
        }
        if (shown.length < end - begin) {
            shown = new float[end - begin];
        }
        inPlace.get(begin, shown, 0, end - begin);
        return new Window(shown, -begin);
    }

    @Override
    public synchronized float[] hostValues() {
        if (whole == null) {
            whole = SpareArrays.FLOATS.take(length);
            if (locked instanceof FileRange range) {
                range.read(0, FloatBuffer.wrap(whole));
            } else if (patch == null) {
                Objects.requireNonNull(inPlace).get(0, whole);
            } else {
                System.arraycopy(Objects.requireNonNull(base).hostValues(), 0, whole, 0, length);
                patch.applyTo(whole);
            }
        }
        return whole;
    }

    @Override
    public float[] slice(int slice) {
        return hostValues().clone();
    }

    @Override
    public Vector copy() {
        return HeapVector.owning(hostValues()).copy();
    }

    /** Its values are others' from now on. */
    @Override
    public synchronized void close() {
        if (locked != null) {
            locked.release();
        }
        if (whole != null) {
            SpareArrays.FLOATS.giveBack(whole);
        }
    }
}
