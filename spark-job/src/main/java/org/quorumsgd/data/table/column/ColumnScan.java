package org.quorumsgd.data.table.column;

import java.io.Serializable;
import java.util.Arrays;
import java.util.HashMap;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.stream.IntStream;
import org.apache.spark.unsafe.Platform;
import org.apache.spark.unsafe.types.UTF8String;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.HashedWords;

/** The statistics of one feature column. Those of a table's partitions are combined by {@link #add(ColumnScan)} in any order. */
public final class ColumnScan implements Serializable {
    private static final long serialVersionUID = 1L;

    /** The texts of a column travel to the driver in one piece, so no more bytes of them are kept. */
    private static final int MOST_TEXT_BYTES = 1 << 22;

    /** The largest number of classes, and of the categories that are one-hot encoded. */
    public static final int MOST_CATEGORIES = 1000;

    /** The table preset counts a column with more different texts than this by a shuffle. */
    public static final int MOST_COUNTED = 50_000;

    private final boolean isOneHot;

    /** Takes the texts that there is no room to count, while one partition is read. */
    private final transient Consumer<UTF8String> uncounted;

    private final HashMap<UTF8String, long[]> texts = new HashMap<>();
    private long textBytes;
    private boolean complete = true;
    private long present;
    private long withEntries;
    private long blanks;
    private long unspaced;
    private int length;
    private boolean uneven;
    private int largestSize;
    private float earliestTest = Float.MAX_VALUE;
    private long[] finite = new long[0];
    private float[] minimum = new float[0];
    private float[] maximum = new float[0];

    /** Counts different texts up to their limit, and one more to show that there are too many. */
    public ColumnScan(Feature feature, boolean isOneHot, Consumer<UTF8String> uncounted) {
        this.isOneHot = isOneHot;
        this.uncounted = uncounted;
        addLength(feature.kind().hasNumbers() && !feature.isArray() ? 1 : 0);
    }

    boolean isOneHot() {
        return isOneHot;
    }

    void addVector(int size, int entries) {
        uneven |= length != 0 && length != size;
        length = Math.max(length, size);
        present += entries;
        withEntries += entries > 0 ? 1 : 0;
    }

    /** Takes in the number of keys in a row. */
    void addSize(int size) {
        largestSize = Math.max(largestSize, size);
    }

    /** Takes in the different keys of a training row. */
    void addKeys(Set<UTF8String> keys) {
        keys.forEach(this::addKey);
        withEntries += keys.isEmpty() ? 0 : 1;
    }

    int largestSize() {
        return largestSize;
    }

    void addText(UTF8String text) {
        Object base = text.getBaseObject();
        int bits = 0;
        boolean hasWord = false;
        for (int i = 0; i < text.numBytes(); i++) {
            byte each = Platform.getByte(base, text.getBaseOffset() + i);
            blanks += each == ' ' ? 1 : 0;
            bits |= each;
            hasWord = hasWord || each < 0 || Character.isLetterOrDigit(each);
        }
        withEntries += hasWord ? 1 : 0;
        if (bits < 0) {
            unspaced +=
                    text.toString().codePoints().filter(HashedWords::isUnspaced).count();
        }
        addKey(text);
    }

    /** Counts a text whose words do not matter. One partition's scan counts all rows of a text or none. */
    private void addKey(UTF8String text) {
        present++;
        if (!count(text, 1) && !isOneHot) {
            uncounted.accept(text);
        }
    }

    private boolean count(UTF8String text, long rows) {
        long[] count = texts.get(text);
        if (count != null) {
            count[0] += rows;
        } else if (complete) {
            texts.put(text.copy(), new long[] {rows});
            textBytes += text.numBytes();
            complete = isOneHot
                    ? texts.size() <= MOST_CATEGORIES
                    : texts.size() <= MOST_COUNTED && textBytes <= MOST_TEXT_BYTES;
        } else {
            return false;
        }
        return true;
    }

    void addNumber(int number, float x) {
        if (Float.isFinite(x)) {
            finite[number]++;
            minimum[number] = Math.min(minimum[number], x);
            maximum[number] = Math.max(maximum[number], x);
        }
    }

    void addLength(int found) {
        length(found, found);
    }

    private void length(int found, int numbers) {
        int known = finite.length;
        uneven |= length != 0 && found != 0 && length != found;
        if (numbers > known) {
            finite = Arrays.copyOf(finite, numbers);
            minimum = Arrays.copyOf(minimum, numbers);
            maximum = Arrays.copyOf(maximum, numbers);
            Arrays.fill(minimum, known, numbers, Float.MAX_VALUE);
            Arrays.fill(maximum, known, numbers, -Float.MAX_VALUE);
        }
        length = Math.max(length, found);
    }

    public void add(ColumnScan other) {
        other.texts.forEach((text, count) -> count(text, count[0]));
        complete &= other.complete;
        if (!complete && !isOneHot) {
            texts.clear(); // a shuffle counts them from the partitions' own scans
        }
        present += other.present;
        withEntries += other.withEntries;
        blanks += other.blanks;
        unspaced += other.unspaced;
        uneven |= other.uneven;
        addSize(other.largestSize);
        earliestTest = Math.min(earliestTest, other.earliestTest);
        length(other.length, other.finite.length);
        for (int j = 0; j < other.minimum.length; j++) {
            finite[j] += other.finite[j];
            minimum[j] = Math.min(minimum[j], other.minimum[j]);
            maximum[j] = Math.max(maximum[j], other.maximum[j]);
        }
    }

    /** Returns whether {@link #counts} has all texts. If not, which of them it has depends on the order of the rows. */
    public boolean isComplete() {
        return complete;
    }

    public void forEachText(ObjLongConsumer<UTF8String> withRows) {
        texts.forEach((text, count) -> withRows.accept(text, count[0]));
    }

    /** Returns the number of training rows of each text, in the order of the texts. */
    public SortedMap<String, Long> counts() {
        SortedMap<String, Long> counts = new TreeMap<>();
        texts.forEach((text, count) -> counts.merge(text.toString(), count[0], Long::sum));
        return counts;
    }

    /** Returns the number of training rows that have a text, or the number of entries in their sparse vectors. */
    public long present() {
        return present;
    }

    /** Returns the number of training rows that have a text, or a finite number at this place. */
    public long present(int element) {
        return finite.length == 0 ? present : finite[element];
    }

    /** Returns the number of training rows in which a model's column has a value. Of an array, the element with the most gaps counts. */
    public long rowsWithValue(Column column) {
        return column.kind().hasEntries()
                ? withEntries
                : Arrays.stream(finite).min().orElse(present);
    }

    /** Estimates the number of words in the training rows from their blanks, and from the characters of scripts without blanks. */
    public long words() {
        return present + blanks + unspaced / 3;
    }

    /** Returns the length of the column's arrays or vectors, or 1 for a number. */
    public int length() {
        return length;
    }

    /** Takes in the date of a test row. */
    public void addTestDate(float days) {
        earliestTest = Math.min(earliestTest, days);
    }

    /** Returns whether the dates of the training rows vary, and those of the test rows all follow them. */
    public boolean testsLaterDates() {
        return earliestTest < Float.MAX_VALUE && minimum[0] < maximum[0] && earliestTest >= maximum[0];
    }

    /** Returns the length that 99 % of the training rows' arrays have, if it is at least 2. */
    public OptionalInt usualLength() {
        return IntStream.rangeClosed(2, finite.length)
                .filter(usual -> finite[usual - 1] - (usual < finite.length ? finite[usual] : 0)
                        >= 0.99 * Math.max(1, finite[0]))
                .findFirst();
    }

    public boolean isUneven() {
        return uneven;
    }

    float[] minimum() {
        return minimum;
    }

    float[] maximum() {
        return maximum;
    }
}
