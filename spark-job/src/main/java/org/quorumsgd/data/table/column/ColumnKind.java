package org.quorumsgd.data.table.column;

import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.unsafe.types.UTF8String;
import org.quorumsgd.config.SqlName;
import org.quorumsgd.model.features.Column;

/** How one kind of column is selected from a table, hashed, scanned, sampled, checked and fitted. No method gets a null value. */
public sealed interface ColumnKind extends Serializable permits NumberKind, ArrayKind, TextKind, SparseKind, KeyedKind {
    /** Returns the kind that a type has, if a model can learn from it. */
    static Optional<ColumnKind> of(DataType type) {
        return Stream.<ColumnKind>of(
                        new TextKind(),
                        new NumberKind(NumberStorage.FLOAT, ColumnCasts.isDate(type)),
                        new ArrayKind(NumberStorage.FLOAT),
                        new ListKind(),
                        new MapKind())
                .filter(kind -> kind.isOf(type))
                .findFirst();
    }

    /** Returns the kind that reads a model's column from new rows. */
    static ColumnKind of(Column column, NumberStorage storage) {
        return switch (column.kind()) {
            case NUMBER, DATE -> new NumberKind(storage, false);
            case NUMBERS -> new ArrayKind(storage);
            case CATEGORY, TEXT -> new TextKind();
            case SPARSE -> new SparseKind();
            case LIST -> new ListKind();
            case MAP -> new MapKind();
        };
    }

    /** Returns whether a type is that of a list once its arrays differ in length. */
    static boolean mayBeList(DataType type) {
        return type instanceof ArrayType array
                && NumberStorage.exact(array.elementType()).isIntegral();
    }

    /** Returns the end of a message that says how to make features of a column that has no kind, or an empty text. */
    static String advice(StructField field) {
        String name = SqlName.of(field.name());
        DataType element = field.dataType() instanceof ArrayType array ? array.elementType() : null;
        String sql = element instanceof StructType struct && struct.nonEmpty()
                ? "transform(" + name + ", x -> x." + SqlName.of(struct.fieldNames()[0]) + ")"
                : element instanceof ArrayType
                        ? "flatten(" + name + ")"
                        : field.dataType() instanceof MapType ? "map_keys(" + name + ")" : "";
        return sql.isEmpty() ? "" : "; in SQL, " + sql + " gives a list and size(" + name + ") a number";
    }

    boolean isOf(DataType type);

    /** Returns whether it can read new rows of this type. */
    default boolean accepts(DataType type) {
        return isOf(type);
    }

    /** Names its values in a message. */
    default String expected() {
        return "numbers";
    }

    /** Returns what {@code data.column-kinds} may say about it. */
    List<StatedKinds.Kind> treatments();

    /** Returns the kind that follows the user's statement, and keeps the digits of a storage. */
    default ColumnKind as(StatedKinds.Kind stated, NumberStorage exact) {
        return this;
    }

    default NumberStorage storage() {
        return NumberStorage.FLOAT;
    }

    /** Returns whether a value is one number, or one for each element. */
    default boolean hasNumbers() {
        return false;
    }

    /** Converts a column to the one type that the other methods read. */
    org.apache.spark.sql.Column select(StructField field);

    /** @param exact whether numbers count with all their digits */
    long hash(long hash, InternalRow row, int place, boolean exact);

    /** Lengths count in all rows, everything else in training rows only. */
    void scan(InternalRow row, int place, boolean training, ColumnScan scan);

    /** Returns the number that stands for a value in the sample. */
    double sample(InternalRow row, int place);

    /** Returns how many numbers of a row count against the size of the sample. */
    default int sampleCost(ColumnScan scan) {
        return scan.length();
    }

    /** Reports what keeps a model from learning the column, as what was found and what was expected. */
    default void check(ColumnScan scan, BiConsumer<String, String> invalid) {
        if (scan.isUneven()) {
            invalid.accept(
                    "arrays of several lengths",
                    "one length; the table preset learns lists of ids with COLUMN=list in data.column-kinds");
        }
    }

    /** Chooses the column's transform for the table preset. */
    default Column fit(Feature feature, Fitting fitting) {
        return fitting.numbers().get();
    }

    /** Returns the length of an array or a vector. */
    default int length(InternalRow row, int place) {
        return 1;
    }

    /** See {@link org.quorumsgd.model.features.RawRow#entries}. */
    default float[] entries(InternalRow row, int place, Map<UTF8String, Integer> indices) {
        throw new IllegalStateException(this + " has no entries");
    }
}
