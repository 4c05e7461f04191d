package org.quorumsgd.compress;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorumsgd.vector.Patch;
import org.quorumsgd.vector.Slices;
import org.quorumsgd.vector.Window;

/**
 * Turns an earlier value of a vector into a later one, bit for bit. It is a {@link Patch} if few coordinates have changed. If the move was
 * {@link Compression#rounded}, it is its message and a patch for the coordinates that this misses.
 *
 * @param bytes 1 or 0 for whether there is a message, then that, then the patch
 */
@SuppressWarnings("ArrayRecordComponent") // no one compares changes
public record Change(byte[] bytes) {
    /** Returns nothing if the change would save too little. */
    public static Optional<Change> between(float[] base, float[] changed, Compression compression) {
        Optional<Patch> patch = Patch.between(Window.of(base), Window.of(changed), base.length);
        long messageBytes = compression.bytes(base.length);
        if (base.length == 0
                || compression.isNone()
                || messageBytes > Integer.MAX_VALUE / 2
                || patch.filter(found -> found.bytes().length <= messageBytes).isPresent()) {
            return patch.map(found -> of(new byte[0][], found));
        }
        byte[][] message = compression.message(changed, base);
        return Patch.between(Window.of(compression.received(base, message)), Window.of(changed), base.length)
                .map(rest -> of(message, rest));
    }

    private static Change of(byte[][] message, Patch patch) {
        int length = Stream.of(message).mapToInt(part -> part.length).sum();
        ByteBuffer bytes = ByteBuffer.allocate(1 + length + patch.bytes().length);
        bytes.put((byte) (message.length > 0 ? 1 : 0));
        Stream.of(message).forEach(bytes::put);
        return new Change(bytes.put(patch.bytes()).array());
    }

    /** Changes the earlier value, which has so many coordinates and begins at an offset within an array. */
    public void applyTo(float[] values, int offset, int length, Compression compression) {
        int at = 1;
        for (int slice = 0; bytes[0] == 1 && slice < Slices.count(length); slice++) {
            int begin = offset + slice * Slices.LENGTH;
            float[] base = Arrays.copyOfRange(values, begin, begin + Slices.length(length, slice));
            int end = at + (int) compression.bytes(base.length);
            System.arraycopy(
                    compression.received(base, Arrays.copyOfRange(bytes, at, end)), 0, values, begin, base.length);
            at = end;
        }
        new Patch(Arrays.copyOfRange(bytes, at, bytes.length)).applyTo(values, offset);
    }
}
