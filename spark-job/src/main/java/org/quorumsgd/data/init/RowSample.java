package org.quorumsgd.data.init;

import static org.quorumsgd.data.reading.TableReading.quoted;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.StructField;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.data.reading.MergeTree;
import org.quorumsgd.data.reading.SparkColumn;
import org.quorumsgd.data.reading.TaskErrors;
import org.quorumsgd.values.ColumnType;

/**
 * The rows with the smallest hashes, which are a random sample that does not depend on the files or the order of the rows. The same
 * pass counts what has to be exact. Numbers and dates are doubles, and an array is its length.
 */
final class RowSample implements Serializable {
    private static final long serialVersionUID = 1L;

    /** A label with more distinct values than this has no classes. */
    static final int MOST_CLASSES = 1000;

    private static final int MOST_ROWS = 20_000;
    private static final int FEWEST_ROWS = 1_000;
    private static final int MOST_CELLS = 1_000_000;
    private static final int LONGEST_TEXT = 200;

    private final int capacity;
    private final long[] present;
    private final Set<Object> labels = new HashSet<>();

    private final List<Sampled> sample = new ArrayList<>();

    private long threshold = Long.MAX_VALUE;

    /** A row. Its numbers are not boxed, which makes it several times faster to send; a missing one is NaN. */
    private static final class Sampled implements Serializable {
        private static final long serialVersionUID = 1L;

        private final long hash;
        private final double[] numbers;
        private final @Nullable String[] texts;

        Sampled(InternalRow row, boolean[] isText) {
            hash = row.getLong(isText.length);
            numbers = new double[isText.length];
            texts = new String[isText.length];
            for (int i = 0; i < isText.length; i++) {
                numbers[i] = isText[i] || row.isNullAt(i) ? Double.NaN : row.getDouble(i) + 0.0;
                if (isText[i] && !row.isNullAt(i)) {
                    texts[i] = row.getUTF8String(i).substring(0, LONGEST_TEXT).toString();
                }
            }
        }

        @Nullable
        Object value(int column) {
            return Double.isNaN(numbers[column]) ? texts[column] : (Object) numbers[column];
        }
    }

    private RowSample(int columns) {
        capacity = Math.max(FEWEST_ROWS, Math.min(MOST_ROWS, MOST_CELLS / columns));
        present = new long[columns];
    }

    /** Samples these columns of the rows that have a value in the first one, which is the label. */
    static RowSample of(Dataset<Row> table, List<StructField> fields) {
        Column[] values = fields.stream().map(RowSample::value).toArray(Column[]::new);
        boolean[] isText = new boolean[fields.size()];
        List<Column> selected = new ArrayList<>();
        for (int i = 0; i < values.length; i++) {
            isText[i] = SparkColumn.typeOf(fields.get(i).dataType()) == ColumnType.TEXT;
            selected.add(values[i].as("c" + i));
        }
        Dataset<Row> rows = table.select(selected.toArray(Column[]::new));
        Dataset<Row> hashed = rows.filter(rows.col("c0").isNotNull()).withColumn("hash", functions.expr("xxhash64(*)"));
        return TaskErrors.unwrapped(() -> {
            var parts = hashed.queryExecution().toRdd().toJavaRDD().mapPartitions(part -> {
                RowSample sample = new RowSample(isText.length);
                part.forEachRemaining(row -> sample.add(row, isText));
                return List.of(sample.trimmed()).iterator();
            });
            return parts.getNumPartitions() == 0
                    ? new RowSample(isText.length)
                    : parts.treeReduce(RowSample::plus, MergeTree.depth(parts));
        });
    }

    private static Column value(StructField field) {
        Column value = quoted(field.name());
        return switch (SparkColumn.typeOf(field.dataType())) {
            case TEXT -> value;
            case DATE, TIMESTAMP -> value.cast("timestamp").cast("double");
            case NUMBER, BOOLEAN ->
                functions.nanvl(value.cast("double"), functions.lit(null).cast("double"));
            case OTHER ->
                field.dataType().typeName().matches("array|map")
                        ? functions.when(
                                functions.size(value).gt(0),
                                functions.size(value).cast("double"))
                        : functions.when(value.isNotNull(), 1.0);
        };
    }

    private void add(InternalRow row, boolean[] isText) {
        for (int i = 0; i < present.length; i++) {
            present[i] += row.isNullAt(i) ? 0 : 1;
        }
        if (labels.size() <= MOST_CLASSES) {
            labels.add(isText[0] ? row.getUTF8String(0).toString() : (Object) (row.getDouble(0) + 0.0));
        }
        if (row.getLong(present.length) < threshold) {
            sample.add(new Sampled(row, isText));
            if (sample.size() >= 2 * capacity) {
                trimmed();
            }
        }
    }

    private RowSample trimmed() {
        sample.sort(Comparator.comparingLong(row -> row.hash));
        if (sample.size() > capacity) {
            sample.subList(capacity, sample.size()).clear();
            threshold = sample.get(capacity - 1).hash;
        }
        return this;
    }

    private RowSample plus(RowSample other) {
        Arrays.setAll(present, i -> present[i] + other.present[i]);
        other.labels.stream().takeWhile(label -> labels.size() <= MOST_CLASSES).forEach(labels::add);
        sample.addAll(other.sample);
        return trimmed();
    }

    /** The number of rows of the whole table that have a label and a value in this column. */
    long present(int column) {
        return present[column];
    }

    /** The distinct labels of the whole table, up to one more than {@link #MOST_CLASSES}. */
    Set<Object> labels() {
        return labels;
    }

    List<@Nullable Object> column(int index) {
        List<@Nullable Object> values = new ArrayList<>();
        sample.forEach(row -> values.add(row.value(index)));
        return values;
    }
}
