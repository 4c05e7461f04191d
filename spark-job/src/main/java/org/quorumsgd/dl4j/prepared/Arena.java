package org.quorumsgd.dl4j.prepared;

import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import java.util.ArrayList;
import java.util.List;
import org.bytedeco.javacpp.Pointer;

/** Native memory that is freed together. It is not cleared, so pages that are never written take none of the machine's. */
final class Arena implements AutoCloseable {
    /** Floats of one piece: a buffer has less than 2 GiB. */
    static final int LONGEST = 500_000_000;

    private static final int ALIGNMENT = 64;

    private final List<Pointer> taken = new ArrayList<>();
    private final List<FloatBuffer> pieces = new ArrayList<>();

    /** The same memory for the same index; indices come in their order, each with its greatest length first. */
    FloatBuffer piece(int index, int length) {
        if (index == pieces.size()) {
            long bytes = (long) Float.BYTES * length + 2 * ALIGNMENT;
            Pointer memory = Pointer.malloc(bytes);
            if (memory == null) {
                throw new OutOfMemoryError("No " + bytes + " bytes of native memory for a network");
            }
            taken.add(memory);
            pieces.add(memory.capacity(bytes)
                    .asByteBuffer()
                    .alignedSlice(ALIGNMENT)
                    .order(ByteOrder.nativeOrder())
                    .asFloatBuffer());
        }
        return pieces.get(index).slice(0, length);
    }

    /** It is empty afterwards, and may be used again. */
    @Override
    public void close() {
        taken.forEach(Pointer::free);
        taken.clear();
        pieces.clear();
    }
}
