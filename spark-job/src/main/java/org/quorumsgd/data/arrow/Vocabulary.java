package org.quorumsgd.data.arrow;

import java.io.Serializable;
import java.util.Arrays;
import java.util.stream.LongStream;
import org.apache.spark.unsafe.types.UTF8String;
import org.jspecify.annotations.Nullable;

/**
 * Gives each known id an index from 1 on. An id is known by its key, the 64-bit FNV-1a hash of its text, so that 7 and "7" are the same.
 * {@code vocabulary.py} does the same for a served model.
 */
final class Vocabulary implements Serializable {
    static final int UNKNOWN = 0;
    static final Vocabulary EMPTY = new Vocabulary(new long[1]);

    private static final long serialVersionUID = 1L;
    private static final long BASIS = 0xCBF29CE484222325L;
    private static final long SPREAD = 0x9E3779B97F4A7C15L;

    /** By index; that of {@link #UNKNOWN} means nothing. */
    final long[] keys;

    /** A hash table of the indices, with linear probing. A map of boxed numbers would take five times the memory. */
    private transient volatile int @Nullable [] slots;

    Vocabulary(long[] keys) {
        this.keys = keys;
    }

    static long key(UTF8String text) {
        long hash = BASIS;
        for (byte each : text.getBytes()) {
            hash = absorb(hash, each);
        }
        return hash;
    }

    /** Returns the key of a number's text, without making that text. */
    static long key(long number) {
        return number < 0 ? absorbDigits(absorb(BASIS, (byte) '-'), number) : absorbDigits(BASIS, -number);
    }

    /** The number is negated, because the smallest long has no opposite. */
    private static long absorbDigits(long hash, long negated) {
        return absorb(negated <= -10 ? absorbDigits(hash, negated / 10) : hash, (byte) ('0' - negated % 10));
    }

    private static long absorb(long hash, byte next) {
        return (hash ^ Byte.toUnsignedLong(next)) * 0x100000001B3L;
    }

    int index(long key) {
        int[] known = slots;
        int[] table = known != null ? known : table();
        return table[slot(table, key)];
    }

    /** Returns this vocabulary with the new ones of some distinct keys at its end. */
    Vocabulary with(LongStream found) {
        return new Vocabulary(LongStream.concat(Arrays.stream(keys), found.filter(key -> index(key) == UNKNOWN))
                .toArray());
    }

    private synchronized int[] table() {
        int[] table = slots;
        if (table == null) {
            table = new int[Math.toIntExact(keys.length * 3L / 2 + 1)];
            for (int index = 1; index < keys.length; index++) {
                table[slot(table, keys[index])] = index;
            }
            slots = table;
        }
        return table;
    }

    private int slot(int[] table, long key) {
        int slot = (int) (((key * SPREAD) >>> Integer.SIZE) * table.length >>> Integer.SIZE);
        while (table[slot] != UNKNOWN && keys[table[slot]] != key) {
            slot = slot + 1 == table.length ? 0 : slot + 1;
        }
        return slot;
    }
}
