package org.quorumsgd.data.table.select;

import java.io.Serializable;
import java.util.Arrays;
import java.util.List;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.expressions.Window;
import org.apache.spark.sql.functions;
import org.quorumsgd.data.table.column.Feature;
import org.quorumsgd.data.table.column.NumberStorage;
import org.quorumsgd.data.table.column.TextKind;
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
public record RowHash(long key, SelectedColumns columns, boolean numbered, boolean exact, List<Integer> features)
        implements Serializable {

    public RowHash withCopiesNumbered() {
        return new RowHash(key, columns, true, exact, features);
    }

    /** @param row whose label is there */
    public long of(InternalRow row) {
        long hash = NumberStorage.FLOAT.hash(ofLabel(row), row, Role.WEIGHT.place(), exact);
        for (int i : features) {
            int place = Role.placeOfFeature(i);
            hash = row.isNullAt(place)
                    ? NumberStorage.hash(hash, Float.NaN)
                    : columns.features().get(i).kind().hash(hash, row, place, exact);
        }
        return numbered ? RandomStreams.absorb(hash, row.getInt(row.numFields() - 1)) : hash;
    }

    /**
     * Returns a hash of all that is read from a row, by which a run knows its table again.
     *
     * @param own the result of {@link #of}
     */
    public long ofSource(InternalRow row, long own) {
        long hash = own;
        for (int label = 0; !columns.labelIsText() && label < columns.labels().size(); label++) {
            hash = RandomStreams.absorb(hash, Double.doubleToLongBits(columns.number(row, label) + 0.0));
        }
        List<Feature> all = columns.features();
        for (int i = 0; features.size() < all.size() && i < all.size(); i++) {
            int place = Role.placeOfFeature(i);
            hash = row.isNullAt(place) ? hash : all.get(i).kind().hash(hash + i, row, place, true);
        }
        return hash;
    }

    /** Returns the hash of a row's label alone. */
    public long ofLabel(InternalRow row) {
        return columns.labelIsText()
                ? TextKind.hash(key, row.getUTF8String(Role.LABEL.place()))
                : NumberStorage.hash(key, (float) columns.number(row, 0));
    }

    /** Appends a column that numbers the copies of each row from 1, in the order of time. Otherwise they are alike, so their order cannot matter. */
    public static Dataset<Row> withCopyNumbers(Dataset<Row> selected) {
        String time = Role.TIME.name();
        String position = Role.POSITION.name();
        Column[] others = Arrays.stream(selected.columns())
                .filter(name -> !name.equals(time) && !name.equals(position))
                .map(functions::col)
                .toArray(Column[]::new);
        return selected.withColumn(
                "copy", functions.row_number().over(Window.partitionBy(others).orderBy(time)));
    }
}
