package org.quorumsgd.table;

import java.io.Serializable;
import java.util.Arrays;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.util.ArrayData;

/**
 * The numbers of the training rows with the smallest hashes, from which quantiles are taken. It is a random sample that depends on neither
 * the order of the rows nor their partitions. Equal rows count once.
 */
final class RowSample implements Serializable {
    private static final long serialVersionUID = 1L;

    /** With so many rows a quantile is off by about 0.3 % of the rows. */
    private static final int MOST_ROWS = 1 << 15;

    private static final int MOST_NUMBERS = 1 << 22;

    private final TreeMap<Long, float[]> rows = new TreeMap<>();
    private long largest = Long.MAX_VALUE;
    private int widest = 1;

    /** Returns whether a row with this hash belongs to the sample, as far as is known. */
    boolean wants(long hash) {
        return hash <= largest;
    }

    /**
     * Adds a row.
     *
     * @param numbers for each feature column its number of values, then these values
     */
    private void add(long hash, float[] numbers) {
        rows.put(hash, numbers);
        widest = Math.max(widest, numbers.length);
        while (rows.size() > Math.min(MOST_ROWS, MOST_NUMBERS / widest)) {
            rows.pollLastEntry();
            largest = rows.lastKey();
        }
    }

    /** Takes the numbers of a row of {@link SelectedColumns#select}; of a sparse vector, that is its mean magnitude. */
    void add(long hash, InternalRow row, SelectedColumns columns) {
        int count = columns.features().size();
        float[] numbers = new float[2 * count];
        int at = 0;
        for (int i = 0; i < count; i++) {
            int place = SelectedColumns.FIRST_FEATURE + i;
            SelectedColumns.Kind kind = columns.features().get(i).kind();
            if (row.isNullAt(place) || kind == SelectedColumns.Kind.TEXT) {
                numbers[at++] = 0;
            } else if (kind == SelectedColumns.Kind.NUMBERS) {
                ArrayData array = row.getArray(place);
                numbers = Arrays.copyOf(numbers, numbers.length + array.numElements());
                numbers[at++] = array.numElements();
                for (int j = 0; j < array.numElements(); j++) {
                    numbers[at++] = array.isNullAt(j) ? Float.NaN : array.getFloat(j);
                }
            } else {
                numbers[at++] = 1;
                numbers[at++] = kind == SelectedColumns.Kind.NUMBER
                        ? row.getFloat(place)
                        : SparseValue.at(row, place).meanMagnitude();
            }
        }
        add(hash, numbers);
    }

    void add(RowSample other) {
        widest = Math.max(widest, other.widest);
        largest = Math.min(largest, other.largest);
        other.rows.forEach(this::add);
    }

    /** Returns the number of different rows, if the sample holds all of them. */
    OptionalInt distinctRows() {
        return largest == Long.MAX_VALUE ? OptionalInt.of(rows.size()) : OptionalInt.empty();
    }

    /** Returns the sample as [feature column][number][row], with NaN where a value is missing. */
    float[][][] byColumn(int[] lengths) {
        // How many rows are left so far may depend on when the widest one came, but it is at least this many.
        int most = Math.max(
                1, MOST_NUMBERS / (2 * lengths.length + IntStream.of(lengths).sum()));
        while (rows.size() > most) {
            rows.pollLastEntry();
        }
        float[][][] values = new float[lengths.length][][];
        Arrays.setAll(values, i -> new float[lengths[i]][rows.size()]);
        int row = 0;
        for (float[] numbers : rows.values()) {
            int at = 0;
            for (float[][] column : values) {
                int count = (int) numbers[at++];
                for (int j = 0; j < column.length; j++) {
                    column[j][row] = j < count ? numbers[at + j] : Float.NaN;
                }
                at += count;
            }
            row++;
        }
        return values;
    }
}
