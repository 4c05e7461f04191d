package org.quorumsgd.data.table.scan;

import java.io.Serializable;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A map from a long to some sums of longs, in arrays. Unlike sums of doubles, these do not depend on the order of their terms. */
public final class LongSums implements Serializable {
    private static final long serialVersionUID = 1L;

    private final int width;
    private int size;

    /** Each key, followed by its sums. */
    private long[] entries = new long[0];

    /** An open-addressing table of 1 plus the number of an entry. It is rebuilt after deserialization. */
    private transient volatile int @Nullable [] table;

    public LongSums(int width) {
        this.width = width;
    }

    public int width() {
        return width;
    }

    public int size() {
        return size;
    }

    public long key(int entry) {
        return entries[entry * (width + 1)];
    }

    /** Returns one of an entry's sums, or 0 for the entry -1. */
    public long sum(int entry, int which) {
        return entry < 0 ? 0 : entries[entry * (width + 1) + 1 + which];
    }

    /** Returns the entry of a key, or -1. Several threads may call it once nothing is added any more. */
    public int find(long key) {
        int[] places = table();
        return places[place(places, key)] - 1;
    }

    /** Returns the entry of a key. A new key gets the next one, with sums of 0. */
    int findOrAdd(long key) {
        int[] places = table();
        int place = place(places, key);
        if (places[place] == 0) {
            if (entries.length == size * (width + 1)) {
                entries = Arrays.copyOf(entries, (size + size / 2 + 4) * (width + 1));
            }
            entries[size * (width + 1)] = key;
            places[place] = ++size;
        }
        return places[place] - 1;
    }

    /** Adds the terms that begin at {@code from} to the sums of a key. */
    public void add(long key, long[] terms, int from) {
        int first = findOrAdd(key) * (width + 1) + 1;
        for (int j = 0; j < width; j++) {
            entries[first + j] += terms[from + j];
        }
    }

    /** Adds the sums of another map's entry to those of a key. */
    public void add(long key, LongSums other, int entry) {
        add(key, other.entries, entry * (width + 1) + 1);
    }

    /** Adds another map to this one, and returns this one. */
    LongSums plus(LongSums other) {
        for (int entry = 0; entry < other.size; entry++) {
            add(other.key(entry), other, entry);
        }
        return this;
    }

    /** Returns the sums by the keys without their last bits. */
    public LongSums merged(int bits) {
        LongSums merged = new LongSums(width);
        for (int entry = 0; entry < size; entry++) {
            merged.add(key(entry) >> bits, this, entry);
        }
        return merged;
    }

    private int[] table() {
        int[] places = table;
        if (places == null || places.length < 2 * (size + 1)) {
            places = new int[4 * Integer.highestOneBit(size + 1)];
            for (int entry = 0; entry < size; entry++) {
                places[place(places, key(entry))] = entry + 1;
            }
            table = places;
        }
        return places;
    }

    private int place(int[] places, long key) {
        long mask = places.length - 1L;
        long place = (key * 0x9e3779b97f4a7c15L) >>> Long.numberOfLeadingZeros(mask);
        while (places[(int) place] != 0 && key(places[(int) place] - 1) != key) {
            place = (place + 1) & mask;
        }
        return (int) place;
    }
}
