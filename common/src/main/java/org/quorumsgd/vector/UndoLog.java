package org.quorumsgd.vector;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The values that one edit of a {@link VersionedVector} has overwritten, in pages of the size of a cache line. Not thread-safe. */
final class UndoLog {
    private static final int PAGE = 16;
    private static final int PAGES_PER_CHUNK = 1024;

    private final BitSet isSaved = new BitSet();
    private final List<float[]> chunks = new ArrayList<>();
    private int[] pages = {};
    private int count;
    private @Nullable UndoLog next;

    /** Returns the log of the following edit, which exists from the beginning of this one. */
    @Nullable
    UndoLog next() {
        return next;
    }

    UndoLog append() {
        next = new UndoLog();
        return next;
    }

    /** Returns about how many floats would take the same memory. */
    long size() {
        return (long) count * PAGE + isSaved.length() / Float.SIZE;
    }

    /** Saves those pages of the ranges that have not been saved yet. */
    void save(float[] values, Ranges ranges) {
        for (int range = 0; range < ranges.count(); range++) {
            int last = Math.floorDiv(ranges.end(range) - 1, PAGE);
            for (int page = ranges.begin(range) / PAGE; page <= last; page++) {
                if (!isSaved.get(page)) {
                    savePage(values, page);
                }
            }
        }
    }

    private void savePage(float[] values, int page) {
        if (count == pages.length) {
            pages = Arrays.copyOf(pages, Math.max(PAGES_PER_CHUNK, 2 * count));
        }
        if (count % PAGES_PER_CHUNK == 0) {
            chunks.add(new float[PAGES_PER_CHUNK * PAGE]);
        }
        int from = page * PAGE;
        System.arraycopy(
                values,
                from,
                chunks.get(count / PAGES_PER_CHUNK),
                count % PAGES_PER_CHUNK * PAGE,
                Math.min(PAGE, values.length - from));
        pages[count++] = page;
        isSaved.set(page);
    }

    /** Undoes the edit in a copy of the coordinates from {@code begin} on, which is the beginning of a page. */
    void restore(float[] part, int begin) {
        for (int i = 0; i < count; i++) {
            int to = pages[i] * PAGE - begin;
            if (to >= 0 && to < part.length) {
                System.arraycopy(
                        chunks.get(i / PAGES_PER_CHUNK),
                        i % PAGES_PER_CHUNK * PAGE,
                        part,
                        to,
                        Math.min(PAGE, part.length - to));
            }
        }
    }
}
