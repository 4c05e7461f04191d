package org.quorumsgd.data.table.scan;

import java.io.Serializable;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.quorumsgd.data.table.column.Feature;
import org.quorumsgd.data.table.column.NumberStorage;
import org.quorumsgd.data.table.column.TextKind;
import org.quorumsgd.data.table.select.Role;
import org.quorumsgd.data.table.select.SelectedColumns;

/**
 * The numbers of the training rows with the smallest hashes, from which quantiles are taken. It is a random sample that depends on neither
 * the order of the rows nor their partitions. Equal rows count once.
 */
final class RowSample implements Serializable {
    private static final long serialVersionUID = 1L;

    /** With so many rows a quantile is off by about 0.3 % of the rows. */
    private static final int MOST_ROWS = 1 << 15;

    private static final int MOST_NUMBERS = 1 << 22;

    private final TreeMap<Long, double[]> rows = new TreeMap<>();
    private long largest = Long.MAX_VALUE;
    private int widest = 1;

    /** Returns whether a row with this hash belongs to the sample, as far as is known. */
    boolean wants(long hash) {
        return hash <= largest;
    }

    /** Rows with one hash may differ in digits that are not hashed, and their order must not decide between them. */
    private void add(long hash, double[] numbers) {
        rows.merge(hash, numbers, (one, other) -> Arrays.compare(one, other) <= 0 ? one : other);
        while (rows.size() > Math.min(MOST_ROWS, MOST_NUMBERS / widest)) {
            rows.pollLastEntry();
            largest = rows.lastKey();
        }
    }

    /** Takes a row of {@link SelectedColumns#select} as its weight, its labels, its features, its time and its entity. An array is preceded by its length. */
    void add(long hash, InternalRow row, SelectedColumns columns, double entity) {
        int width = 2 * columns.features().size();
        double[] numbers = new double[3 + columns.labels().size() + width];
        int at = 0;
        numbers[at++] = NumberStorage.FLOAT.number(row, Role.WEIGHT.place());
        for (int label = 0; label < columns.labels().size(); label++) {
            numbers[at++] = columns.labelIsText()
                    ? TextKind.sample(row.getUTF8String(Role.LABEL.place()))
                    : columns.number(row, label);
        }
        int place = Role.placeOfFeature(0);
        for (Feature feature : columns.features()) {
            boolean missing = row.isNullAt(place);
            numbers[at++] = missing ? Double.NaN : feature.kind().sample(row, place);
            if (feature.storage().isIntegral()) {
                numbers[at++] = missing ? 0 : (int) feature.storage().key(row, place);
            } else if (feature.isArray() && !missing) {
                ArrayData array = row.getArray(place);
                width += array.numElements();
                numbers = Arrays.copyOf(numbers, numbers.length + array.numElements());
                for (int j = 0; j < array.numElements(); j++) {
                    numbers[at++] = feature.storage().number(array, j);
                }
            }
            place++;
        }
        numbers[at++] = row.getDouble(Role.TIME.place());
        numbers[at++] = entity;
        widest = Math.max(widest, width);
        add(hash, Arrays.copyOf(numbers, at));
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

    SampleColumns byColumn(SelectedColumns columns, TableScan scan) {
        List<Feature> features = columns.features();
        int[] lengths = new int[features.size()];
        Arrays.setAll(lengths, i -> features.get(i).kind().sampleCost(scan.column(i)));
        // How many rows are left so far may depend on when the widest one came, but it is at least this many.
        int most = Math.max(
                1, MOST_NUMBERS / (2 * lengths.length + IntStream.of(lengths).sum()));
        int size = Math.min(most, rows.size());
        double[][][] values = new double[lengths.length][][];
        Arrays.setAll(values, i -> new double[features.get(i).isArray() ? lengths[i] : 1][size]);
        SampleColumns sample = new SampleColumns(
                new double[size],
                new double[size],
                new double[size],
                new double[size][],
                values,
                new int[lengths.length][size]);
        Iterator<double[]> each = rows.values().iterator();
        for (int row = 0; row < size; row++) {
            double[] numbers = each.next();
            int at = 1 + columns.labels().size();
            sample.weights()[row] = numbers[0];
            sample.times()[row] = numbers[numbers.length - 2];
            sample.entities()[row] = numbers[numbers.length - 1];
            sample.labels()[row] = Arrays.copyOfRange(numbers, 1, at);
            for (int i = 0; i < values.length; i++) {
                int count = features.get(i).isArray() ? (int) numbers[at++] : 1;
                for (int j = 0; j < values[i].length; j++) {
                    values[i][j][row] = j < count ? numbers[at + j] : Double.NaN;
                }
                at += count;
                sample.lowBits()[i][row] = features.get(i).storage().isIntegral() ? (int) numbers[at++] : 0;
            }
        }
        return sample;
    }
}
