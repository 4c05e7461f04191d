package org.quorumsgd.table;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.unsafe.types.UTF8String;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Problems;
import org.quorumsgd.features.Code;
import org.quorumsgd.features.Column;
import org.quorumsgd.features.ExactNumbers;
import org.quorumsgd.features.ExactOffset;
import org.quorumsgd.features.HashedWords;
import org.quorumsgd.features.Preprocessing;
import org.quorumsgd.features.RecordLayout;
import org.quorumsgd.features.Transform;
import org.quorumsgd.reading.TableReading;

/** Turns the feature columns of Spark's rows into records (see {@link Column}). Training and scoring both use it. */
public final class FeatureCoder implements Serializable {
    private static final long serialVersionUID = 1L;

    private final Preprocessing preprocessing;
    private final NumberStorage[] storages;
    private final Column[] columns;
    private final boolean[] hasLongCodes;
    private final int numbers;
    private final boolean hasExactOffset;

    /** It is built where it is used, because a column may have millions of categories. */
    private transient volatile @Nullable List<Map<UTF8String, Integer>> indices;

    private transient volatile @Nullable RecordLayout layout;

    /** Makes the coder of new rows. */
    public FeatureCoder(Preprocessing preprocessing, StructType schema) {
        this(
                preprocessing,
                IntStream.range(0, preprocessing.columns().size())
                        .mapToObj(i -> storage(preprocessing, i, schema))
                        .toList());
    }

    public FeatureCoder(Preprocessing preprocessing, List<NumberStorage> storages) {
        this.preprocessing = preprocessing;
        this.storages = storages.toArray(NumberStorage[]::new);
        columns = preprocessing.columns().toArray(Column[]::new);
        hasLongCodes = new boolean[columns.length];
        for (int i = 0; i < columns.length; i++) {
            hasLongCodes[i] = preprocessing.hasLongCodes(columns[i].name());
        }
        numbers = preprocessing.recordNumbers();
        hasExactOffset = ExactOffset.of(preprocessing).isPresent();
    }

    /** Only the sources of derived columns need more than a float. */
    private static NumberStorage storage(Preprocessing preprocessing, int column, StructType schema) {
        return preprocessing.derived().stream().noneMatch(each -> each.sources().contains(column))
                ? NumberStorage.FLOAT
                : TableReading.find(schema, preprocessing.columns().get(column).name())
                        .filter(field -> preprocessing.hasLongCodes(field.name()))
                        .map(field -> NumberStorage.exact(field.dataType()))
                        .orElse(NumberStorage.DOUBLE);
    }

    /** Returns the types in which it reads numbers. With them, a task makes the same coder from its own copy of the model. */
    public List<NumberStorage> storages() {
        return List.of(storages);
    }

    /**
     * Selects the model's columns from new rows, in the types that {@link #record} takes.
     *
     * @throws InvalidInputException if a column is missing or of another kind than in training
     */
    public List<org.apache.spark.sql.Column> select(StructType schema) {
        Problems problems = new Problems();
        List<org.apache.spark.sql.Column> selected = new ArrayList<>();
        for (int i = 0; i < columns.length; i++) {
            Column column = columns[i];
            SelectedColumns.Kind kind = kind(column);
            // Version 1 of the preprocessing does not tell a number from an array of one.
            if (kind == SelectedColumns.Kind.NUMBER && isArray(schema, column.name())) {
                SelectedColumns.Feature array =
                        new SelectedColumns.Feature(column.name(), SelectedColumns.Kind.NUMBERS, storages[i]);
                selected.add(functions.get(ColumnCasts.column(schema, array), functions.lit(0)));
            } else if (ColumnCasts.fits(schema, column.name(), kind, problems)) {
                selected.add(ColumnCasts.column(schema, new SelectedColumns.Feature(column.name(), kind, storages[i])));
            }
        }
        problems.throwIfAny();
        if (hasExactOffset) {
            selected.add(ColumnCasts.number(schema, columns[columns.length - 1].name(), "double"));
        }
        return selected;
    }

    private static boolean isArray(StructType schema, String name) {
        return Arrays.stream(schema.fields())
                .anyMatch(field -> field.name().equals(name)
                        && ColumnCasts.kind(field.dataType()) == SelectedColumns.Kind.NUMBERS);
    }

    private static SelectedColumns.Kind kind(Column column) {
        return switch (column.kind()) {
            case NUMBER, DATE -> SelectedColumns.Kind.NUMBER;
            case NUMBERS -> SelectedColumns.Kind.NUMBERS;
            case CATEGORY, TEXT -> SelectedColumns.Kind.TEXT;
            case SPARSE -> SelectedColumns.Kind.SPARSE;
        };
    }

    /**
     * Returns the record of a row. It is safe to call from several threads.
     *
     * @param first the place in the row of the first of the {@link #select selected} columns
     * @param header how many values to leave free before the record
     * @throws InvalidInputException if an array or a vector has another length than in training
     */
    public float[] record(InternalRow row, int first, int header) {
        List<Map<UTF8String, Integer>> known = indices();
        float[] record = new float[header + numbers];
        int at = header;
        for (int i = 0; i < columns.length; i++) {
            Column column = columns[i];
            int place = first + i;
            boolean missing = row.isNullAt(place);
            switch (column.kind()) {
                case NUMBER, DATE -> record[at] = (float) storages[i].number(row, place);
                case NUMBERS -> putArray(column, storages[i], missing ? null : row.getArray(place), record, at);
                case CATEGORY -> {
                    Integer index = missing ? null : known.get(i).get(row.getUTF8String(place));
                    record[at] = missing ? Float.NaN : index == null ? Column.UNSEEN : index;
                }
                case TEXT ->
                    record = withWords(
                            record,
                            column,
                            missing ? "" : row.getUTF8String(place).toString());
                case SPARSE ->
                    record = missing
                            ? Arrays.copyOf(record, record.length + 1)
                            : withEntries(record, column, SparseValue.at(row, place));
            }
            at += column.numbers();
        }
        layout().derive(record, header, exactNumbers(row, first));
        int offset = first + columns.length;
        return hasExactOffset
                ? ExactOffset.withRemainder(record, row.isNullAt(offset) ? Double.NaN : row.getDouble(offset))
                : record;
    }

    private ExactNumbers exactNumbers(InternalRow row, int first) {
        return new ExactNumbers() {
            @Override
            public double number(int column, int element) {
                int place = first + column;
                if (columns[column].kind() != Column.Kind.NUMBERS || row.isNullAt(place)) {
                    return storages[column].number(row, place);
                }
                ArrayData array = row.getArray(place);
                return array.numElements() == 0 ? Double.NaN : storages[column].number(array, element);
            }

            @Override
            public long key(int column, int element) {
                if (storages[column].isIntegral()) {
                    return storages[column].key(row, first + column);
                }
                double x = number(column, element);
                if (Math.abs(x) > 0x1p53 && hasLongCodes[column]) {
                    throw InvalidInputException.of("Invalid value of column " + columns[column].name() + ": " + x
                            + " (expected an integer with all its digits, as in training)");
                }
                return Code.key(x);
            }
        };
    }

    private RecordLayout layout() {
        RecordLayout known = layout;
        if (known == null) {
            known = preprocessing.layout();
            layout = known;
        }
        return known;
    }

    private List<Map<UTF8String, Integer>> indices() {
        List<Map<UTF8String, Integer>> known = indices;
        if (known == null) {
            known = new ArrayList<>();
            for (Column column : columns) {
                Map<UTF8String, Integer> ofColumn = new HashMap<>();
                column.categories().forEach(name -> ofColumn.put(UTF8String.fromString(name), ofColumn.size()));
                known.add(ofColumn);
            }
            indices = known;
        }
        return known;
    }

    /** A null or empty array is missing as a whole. */
    private static void putArray(
            Column column, NumberStorage storage, @Nullable ArrayData array, float[] record, int at) {
        if (array == null || array.numElements() == 0) {
            Arrays.fill(record, at, at + column.numbers(), Float.NaN);
            return;
        }
        requireLength(column, array.numElements(), column.numbers());
        for (int j = 0; j < column.numbers(); j++) {
            record[at + j] = (float) storage.number(array, j);
        }
    }

    private static float[] withWords(float[] record, Column column, String text) {
        int[] words = ((Transform.Entries) column.transform()).words(text);
        int at = record.length;
        float[] longer = Arrays.copyOf(record, at + 1 + 2 * words.length);
        longer[at++] = words.length;
        for (int word : words) {
            longer[at++] = word;
            longer[at++] = HashedWords.value(words.length);
        }
        return longer;
    }

    private static float[] withEntries(float[] record, Column column, SparseValue vector) {
        requireLength(column, vector.size(), dimension(column));
        int entries = vector.entries();
        int at = record.length;
        float[] longer = Arrays.copyOf(record, at + 1 + 2 * entries);
        longer[at++] = entries;
        for (int j = 0; j < vector.stored(); j++) {
            if (vector.value(j) != 0) {
                longer[at++] = vector.index(j);
                longer[at++] = vector.value(j);
            }
        }
        return longer;
    }

    private static int dimension(Column column) {
        return ((Transform.Entries) column.transform()).dimension();
    }

    private static void requireLength(Column column, int found, int expected) {
        if (found != expected) {
            throw InvalidInputException.of("Invalid row: " + found + " values in column " + column.name()
                    + " (expected " + expected + " values, as in training)");
        }
    }
}
