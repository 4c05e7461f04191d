package org.quorumsgd.table;

import java.io.Serializable;
import java.util.Arrays;
import java.util.List;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.SpecializedGetters;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.sql.expressions.Window;
import org.apache.spark.sql.functions;
import org.apache.spark.unsafe.types.UTF8String;
import org.quorumsgd.random.RandomStreams;

/**
 * A hash of what is learnt from a row of {@link SelectedColumns#select}: label, weight and features, numbers as floats. The same row has the
 * same hash whatever file, order or type its values came in, so it can say which agent holds a row.
 *
 * @param key another one partitions the rows anew
 * @param numbered whether the rows are {@link #withCopyNumbers numbered}, so that equal ones get different hashes
 * @param exact whether numbers beyond 2^24 count with all their digits; a split by this hash must keep the floats that it has inherited
 * @param features the indices of the features that are hashed, in order: all, unless the split of an earlier run is inherited
 */
record RowHash(long key, SelectedColumns columns, boolean numbered, boolean exact, List<Integer> features)
        implements Serializable {
    private static final long MISSING = 0x6d697373696e67L;

    RowHash withCopiesNumbered() {
        return new RowHash(key, columns, true, exact, features);
    }

    /** @param row whose label is there */
    long of(InternalRow row) {
        long hash = columns.labelIsText()
                ? text(key, row.getUTF8String(SelectedColumns.LABEL))
                : RandomStreams.absorb(key, bits((float) columns.number(row, 0)));
        hash = number(hash, row, SelectedColumns.WEIGHT, NumberStorage.FLOAT);
        for (int i : features) {
            int place = SelectedColumns.FIRST_FEATURE + i;
            NumberStorage storage = columns.features().get(i).storage();
            hash = switch (columns.features().get(i).kind()) {
                case NUMBER -> number(hash, row, place, storage);
                case NUMBERS -> row.isNullAt(place) ? missing(hash) : numbers(hash, row.getArray(place), storage);
                case SPARSE -> row.isNullAt(place) ? missing(hash) : entries(hash, SparseValue.at(row, place));
                case TEXT -> row.isNullAt(place) ? missing(hash) : text(hash, row.getUTF8String(place));
            };
        }
        return numbered ? RandomStreams.absorb(hash, row.getInt(row.numFields() - 1)) : hash;
    }

    /** Appends a column that numbers the copies of each row from 1, in the order of time. Otherwise they are alike, so their order cannot matter. */
    static Dataset<Row> withCopyNumbers(Dataset<Row> selected) {
        String time = selected.columns()[SelectedColumns.TIME];
        String position = selected.columns()[SelectedColumns.POSITION];
        Column[] others = Arrays.stream(selected.columns())
                .filter(name -> !name.equals(time) && !name.equals(position))
                .map(functions::col)
                .toArray(Column[]::new);
        return selected.withColumn(
                "copy", functions.row_number().over(Window.partitionBy(others).orderBy(time)));
    }

    private static long missing(long hash) {
        return RandomStreams.absorb(hash, MISSING);
    }

    private long number(long hash, SpecializedGetters values, int place, NumberStorage storage) {
        double x = storage.number(values, place);
        long rounded = RandomStreams.absorb(hash, bits((float) x));
        return exact && Math.abs(x) >= 0x1p24 ? RandomStreams.absorb(rounded, storage.key(values, place)) : rounded;
    }

    private long numbers(long hash, ArrayData numbers, NumberStorage storage) {
        long all = RandomStreams.absorb(hash, numbers.numElements());
        for (int j = 0; j < numbers.numElements(); j++) {
            all = number(all, numbers, j, storage);
        }
        return all;
    }

    private static long entries(long hash, SparseValue vector) {
        long all = RandomStreams.absorb(hash, vector.size());
        for (int j = 0; j < vector.stored(); j++) {
            if (vector.value(j) != 0) {
                all = RandomStreams.absorb(RandomStreams.absorb(all, vector.index(j)), bits(vector.value(j)));
            }
        }
        return all;
    }

    static long text(long hash, UTF8String text) {
        byte[] bytes = text.getBytes();
        long all = RandomStreams.absorb(hash, bytes.length);
        for (int begin = 0; begin < bytes.length; begin += Long.BYTES) {
            long word = 0;
            for (int i = begin; i < Math.min(bytes.length, begin + Long.BYTES); i++) {
                word = word << Byte.SIZE | bytes[i] & 0xff;
            }
            all = RandomStreams.absorb(all, word);
        }
        return all;
    }

    /** Of 0 and -0 the same, and of all NaN those of a missing number. */
    private static long bits(float number) {
        return Float.isNaN(number) ? MISSING : Float.floatToIntBits(number + 0f);
    }
}
