package org.quorumsgd.vector;

import java.io.Serializable;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * The coordinates in which a vector differs from a base, with their values. Applied to the base, it restores the vector bit for bit, except that
 * all NaNs count as one.
 *
 * @param bytes the number of runs of coordinates, the beginning and length of each, and then all their values
 */
@SuppressWarnings("ArrayRecordComponent") // no one compares patches
public record Patch(byte[] bytes) implements Serializable {
    /** A run's beginning and length take the space of so many values. */
    private static final int HEADER = 2;

    private static final int SAMPLES = 128;

    /** Compares the first {@code length} coordinates. Returns nothing unless the patch has at most half their size; a sample rules out dense changes early. */
    public static Optional<Patch> between(Window base, Window changed, int length) {
        if (length == 0 || looksDense(base, changed, length)) {
            return Optional.empty();
        }
        Ranges runs = new Ranges();
        int words = 1;
        for (int begin = nextChange(base, changed, 0, length); begin < length; ) {
            int end = endOfRun(base, changed, begin, length);
            runs.add(begin, end);
            words += HEADER + end - begin;
            if (words > Math.min(length / 2, Integer.MAX_VALUE / (2 * Float.BYTES))) {
                return Optional.empty();
            }
            begin = nextChange(base, changed, end, length);
        }
        return Optional.of(of(changed, runs, words));
    }

    /** Turns the base's values into those of the changed vector. */
    public void applyTo(float[] base) {
        applyTo(base, 0);
    }

    /** Does the same for a base that begins within an array. */
    public void applyTo(float[] base, int offset) {
        ByteBuffer runs = buffer(bytes);
        int count = runs.getInt();
        FloatBuffer values = runs.asFloatBuffer().position(HEADER * count);
        for (int run = 0; run < count; run++) {
            int begin = offset + runs.getInt();
            values.get(base, begin, runs.getInt());
        }
    }

    private static Patch of(Window changed, Ranges runs, int words) {
        byte[] encoded = new byte[words * Float.BYTES];
        ByteBuffer bytes = buffer(encoded).putInt(runs.count());
        FloatBuffer values = bytes.asFloatBuffer().position(HEADER * runs.count());
        for (int run = 0; run < runs.count(); run++) {
            int length = runs.end(run) - runs.begin(run);
            bytes.putInt(runs.begin(run)).putInt(length);
            values.put(changed.values(), changed.offset() + runs.begin(run), length);
        }
        return new Patch(encoded);
    }

    /** The samples step by the golden ratio, so that they follow no pattern of rows. */
    private static boolean looksDense(Window base, Window changed, int length) {
        int changes = 0;
        for (int sample = 0; sample < SAMPLES; sample++) {
            double fraction = Integer.toUnsignedLong(sample * 0x9E3779B9) * 0x1p-32;
            changes += differ(base, changed, (int) (fraction * length)) ? 1 : 0;
        }
        return changes > SAMPLES / 2;
    }

    private static int nextChange(Window base, Window changed, int from, int length) {
        int found = Arrays.mismatch(
                base.values(),
                base.offset() + from,
                base.offset() + length,
                changed.values(),
                changed.offset() + from,
                changed.offset() + length);
        return found < 0 ? length : from + found;
    }

    /** A run includes gaps that cost no more than a new run. */
    private static int endOfRun(Window base, Window changed, int begin, int length) {
        int end = begin + 1;
        for (int j = end; j < length && j - end <= HEADER; j++) {
            if (differ(base, changed, j)) {
                end = j + 1;
            }
        }
        return end;
    }

    private static boolean differ(Window base, Window changed, int j) {
        return Float.floatToRawIntBits(base.at(j)) != Float.floatToRawIntBits(changed.at(j));
    }

    private static ByteBuffer buffer(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }
}
