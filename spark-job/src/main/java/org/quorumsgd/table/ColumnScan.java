package org.quorumsgd.table;

import java.io.Serializable;
import java.util.Arrays;
import java.util.HashMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.unsafe.Platform;
import org.apache.spark.unsafe.types.UTF8String;
import org.quorumsgd.features.HashedWords;

/** The statistics of one feature column. Those of a table's partitions are combined by {@link #add(ColumnScan)} in any order. */
final class ColumnScan implements Serializable {
    private static final long serialVersionUID = 1L;

    /** The texts of a column travel to the driver in one piece, so no more bytes of them are kept. */
    private static final int MOST_TEXT_BYTES = 1 << 22;

    private final SelectedColumns.Kind kind;
    private final NumberStorage storage;
    private final int mostTexts;

    private final HashMap<UTF8String, long[]> texts = new HashMap<>();
    private long textBytes;
    private boolean complete = true;
    private long present;
    private long blanks;
    private long unspaced;
    private int length;
    private boolean uneven;
    private long[] finite = new long[0];
    private float[] minimum = new float[0];
    private float[] maximum = new float[0];

    /** Counts up to {@code mostTexts} different texts, and one more to show that there are too many. */
    ColumnScan(SelectedColumns.Feature feature, int mostTexts) {
        this.kind = feature.kind();
        this.storage = feature.storage();
        this.mostTexts = mostTexts;
        if (kind == SelectedColumns.Kind.NUMBER) {
            length(1);
        }
    }

    /** Takes in a value that is not null. Lengths count in all rows, everything else in training rows only. */
    void add(InternalRow row, int place, boolean training) {
        switch (kind) {
            case NUMBER -> {
                if (training) {
                    range(0, (float) storage.number(row, place));
                }
            }
            case NUMBERS -> add(row.getArray(place), training);
            case SPARSE -> {
                SparseValue vector = SparseValue.at(row, place);
                uneven |= length != 0 && length != vector.size();
                length = Math.max(length, vector.size());
                present += training ? vector.entries() : 0;
            }
            case TEXT -> {
                if (training) {
                    add(row.getUTF8String(place));
                }
            }
        }
    }

    private void add(ArrayData array, boolean training) {
        length(array.numElements());
        for (int j = 0; training && j < array.numElements(); j++) {
            range(j, (float) storage.number(array, j));
        }
    }

    private void add(UTF8String text) {
        present++;
        Object base = text.getBaseObject();
        int bits = 0;
        for (int i = 0; i < text.numBytes(); i++) {
            byte each = Platform.getByte(base, text.getBaseOffset() + i);
            blanks += each == ' ' ? 1 : 0;
            bits |= each;
        }
        if (bits < 0) {
            unspaced +=
                    text.toString().codePoints().filter(HashedWords::isUnspaced).count();
        }
        count(text, 1);
    }

    private void count(UTF8String text, long rows) {
        long[] count = texts.get(text);
        if (count != null) {
            count[0] += rows;
        } else if (complete) {
            texts.put(text.copy(), new long[] {rows});
            textBytes += text.numBytes();
            complete = texts.size() <= mostTexts
                    && (mostTexts == TableScan.MOST_CATEGORIES || textBytes <= MOST_TEXT_BYTES);
        }
    }

    private void range(int number, float x) {
        if (Float.isFinite(x)) {
            finite[number]++;
            minimum[number] = Math.min(minimum[number], x);
            maximum[number] = Math.max(maximum[number], x);
        }
    }

    private void length(int found) {
        uneven |= length != 0 && found != 0 && length != found;
        if (found > length && kind != SelectedColumns.Kind.SPARSE) {
            finite = Arrays.copyOf(finite, found);
            minimum = Arrays.copyOf(minimum, found);
            maximum = Arrays.copyOf(maximum, found);
            Arrays.fill(minimum, length, found, Float.MAX_VALUE);
            Arrays.fill(maximum, length, found, -Float.MAX_VALUE);
        }
        length = Math.max(length, found);
    }

    void add(ColumnScan other) {
        other.texts.forEach((text, count) -> count(text, count[0]));
        complete &= other.complete;
        if (!complete && mostTexts == TableScan.MOST_COUNTED) {
            texts.clear(); // a shuffle counts them from the partitions' own scans
        }
        present += other.present;
        blanks += other.blanks;
        unspaced += other.unspaced;
        uneven |= other.uneven;
        length(other.length);
        for (int j = 0; j < other.minimum.length; j++) {
            finite[j] += other.finite[j];
            minimum[j] = Math.min(minimum[j], other.minimum[j]);
            maximum[j] = Math.max(maximum[j], other.maximum[j]);
        }
    }

    /** Returns whether {@link #counts} has all texts. If not, which of them it has depends on the order of the rows. */
    boolean isComplete() {
        return complete;
    }

    /** Returns whether the scan of one partition has counted a text that it was given. It counts all rows of a text or none. */
    boolean hasCounted(UTF8String text) {
        return texts.containsKey(text);
    }

    void forEachText(ObjLongConsumer<UTF8String> withRows) {
        texts.forEach((text, count) -> withRows.accept(text, count[0]));
    }

    /** Returns the number of training rows of each text, in the order of the texts. */
    SortedMap<String, Long> counts() {
        SortedMap<String, Long> counts = new TreeMap<>();
        texts.forEach((text, count) -> counts.merge(text.toString(), count[0], Long::sum));
        return counts;
    }

    /** Returns the number of training rows that have a text, or the number of entries in their sparse vectors. */
    long present() {
        return present;
    }

    /** Returns the number of training rows that have a text, or a finite number at this place. */
    long present(int element) {
        return kind == SelectedColumns.Kind.TEXT ? present : finite[element];
    }

    /** Estimates the number of words in the training rows from their blanks, and optionally from the characters of scripts without blanks. */
    long words(boolean anyScript) {
        return present + blanks + (anyScript ? unspaced / 3 : 0);
    }

    /** Returns the length of the column's arrays or vectors, or 1 for a number. */
    int length() {
        return length;
    }

    boolean isUneven() {
        return uneven;
    }

    float[] minimum() {
        return minimum;
    }

    float[] maximum() {
        return maximum;
    }
}
