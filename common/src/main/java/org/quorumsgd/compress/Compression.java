package org.quorumsgd.compress;

import java.io.Serializable;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import org.quorumsgd.vector.Slices;

/**
 * Tells a vector x to one who has a vector b, by the message Q(x - b); both then have b + Q(x - b), to the bit. Q keeps the largest
 * share of each 65,536 coordinates and quantizes these. A message has one part for each of the {@link Slices}.
 *
 * @param share of the coordinates, in (0, 1]; below 1 each takes 2 bytes for its index
 */
public record Compression(Quantizer quantizer, double share) implements Serializable {
    /** Positions travel as they are, without messages. */
    public static final Compression NONE = new Compression(Quantizer.FLOAT32, 1);

    private static final int CHUNK = 1 << Character.SIZE;

    public Compression {
        if (!(share > 0 && share <= 1)) {
            throw new IllegalArgumentException(
                    "Invalid share of coordinates: " + share + " (expected above 0, at most 1)");
        }
    }

    public boolean isNone() {
        return quantizer == Quantizer.FLOAT32 && share == 1;
    }

    /** Returns that of the way back. It leaves out no coordinate, because agents would move there again and the sum would overshoot. */
    public Compression back() {
        return isNone() ? NONE : new Compression(quantizer == Quantizer.FLOAT32 ? Quantizer.BFLOAT16 : quantizer, 1);
    }

    /** Returns b + Q(x - b). It rounds twice, after which the result's own message restores nearly every coordinate to the bit. */
    public float[] rounded(float[] x, float[] base) {
        return received(base, message(received(base, message(x, base)), base));
    }

    /** Of a message, whatever it says. */
    public long bytes(int coordinates) {
        return (long) (coordinates / CHUNK) * bytesOfChunk(CHUNK) + bytesOfChunk(coordinates % CHUNK);
    }

    /** Q(x - b) of vectors of shape (n,). */
    public byte[][] message(float[] x, float[] base) {
        byte[][] parts = new byte[Slices.count(x.length)][];
        for (int slice = 0; slice < parts.length; slice++) {
            int length = Slices.length(x.length, slice);
            parts[slice] = new byte[(int) bytes(length)];
            ByteBuffer out = ByteBuffer.wrap(parts[slice]);
            for (int done = 0; done < length; done += CHUNK) {
                int begin = slice * Slices.LENGTH + done;
                float[] difference = new float[Math.min(CHUNK, length - done)];
                for (int j = 0; j < difference.length; j++) {
                    difference[j] = x[begin + j] - base[begin + j];
                }
                quantizer.write(share == 1 ? difference : writeIndices(difference, out), out);
            }
        }
        return parts;
    }

    /** Gives the numbers that stand there. */
    private float[] writeIndices(float[] difference, ByteBuffer out) {
        int[] indices = TopK.indices(difference, kept(difference.length));
        float[] largest = new float[indices.length];
        for (int i = 0; i < indices.length; i++) {
            out.putChar((char) indices[i]);
            largest[i] = difference[indices[i]];
        }
        return largest;
    }

    /** b + Q(x - b) in a new array; of whole vectors, or of a slice and its part. */
    public float[] received(float[] base, byte[]... parts) {
        float[] sum = base.clone();
        for (int slice = 0; slice < parts.length; slice++) {
            int length = Slices.length(base.length, slice);
            ByteBuffer in = ByteBuffer.wrap(parts[slice]);
            for (int done = 0; done < length; done += CHUNK) {
                float[] values = new float[kept(Math.min(CHUNK, length - done))];
                CharBuffer indices = in.asCharBuffer();
                quantizer.read(in.position(in.position() + indexBytes(values.length)), values);
                int begin = slice * Slices.LENGTH + done;
                for (int i = 0; i < values.length; i++) {
                    sum[begin + (share == 1 ? i : indices.get(i))] += values[i];
                }
            }
        }
        return sum;
    }

    private int bytesOfChunk(int length) {
        return indexBytes(kept(length)) + quantizer.bytes(kept(length));
    }

    private int indexBytes(int count) {
        return share == 1 ? 0 : Character.BYTES * count;
    }

    private int kept(int length) {
        return (int) Math.ceil(share * length);
    }
}
