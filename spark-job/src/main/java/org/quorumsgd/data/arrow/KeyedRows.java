package org.quorumsgd.data.arrow;

import java.io.Serializable;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.apache.commons.collections4.IteratorUtils;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.broadcast.Broadcast;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.apache.spark.sql.catalyst.expressions.XXH64;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.IntegralType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.unsafe.Platform;
import org.apache.spark.unsafe.types.UTF8String;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.data.reading.TableReading;
import org.quorumsgd.data.reading.TaskErrors;
import org.quorumsgd.data.reading.WideTables;
import org.quorumsgd.data.split.TableSplit;
import org.quorumsgd.platform.compat.SparkLine;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.run.SplitRule;

/**
 * The rows of a table, each with a hash of its values and its split. The hash decides the row's agent and its place there,
 * so neither depends on files, partitions or order.
 *
 * @param schema of the selected columns
 * @param rdd has the columns {@link #HASH}, {@link #SPLIT}, {@link #VALUES}, the bytes of an {@code UnsafeRow}, {@link #ID} and {@link #POSITION}
 */
record KeyedRows(SparkSession session, StructType schema, JavaRDD<InternalRow> rdd) {
    static final int HASH = 0;
    static final int SPLIT = 1;
    static final int VALUES = 2;

    /** The text of {@code data.id-column}, by which an error names the row. Nothing else depends on it. */
    static final int ID = 3;

    /** See {@link TableSplit#position}. */
    static final int POSITION = 4;

    static final int TRAINING = 0;
    static final int VALIDATION = 1;
    static final int TEST = 2;
    static final int SPLITS = 3;

    private static final StructType DEALT = new StructType()
            .add("hash", DataTypes.LongType)
            .add("split", DataTypes.IntegerType)
            .add("values", DataTypes.BinaryType)
            .add("id", DataTypes.StringType);
    private static final UTF8String NULL = UTF8String.fromString("null");
    private static final String SELECTED = "_quorum_values";

    /**
     * Keys the rows of a table and of its test file.
     *
     * @param names the selected columns
     */
    static KeyedRows of(
            Dataset<Row> table,
            Optional<Dataset<Row>> test,
            List<String> names,
            Optional<String> id,
            TableSplit split) {
        SparkSession session = table.sparkSession();
        Dataset<Row> assigned =
                split.assigned(table, ArrowColumns.struct(table.schema(), names).as(SELECTED));
        Dataset<Row> rows = assigned.select(
                functions.col(SELECTED), TableSplit.part(assigned), text(table, id), TableSplit.position(assigned));
        StructType schema = ((StructType) rows.schema().fields()[0].dataType()).asNullable();
        if (test.isPresent()) {
            checkIntegers(test.get(), schema);
            Dataset<Row> other = split.assignedToTest(test.get());
            rows = rows.union(other.select(
                    ArrowColumns.struct(other.schema(), names).cast(schema),
                    TableSplit.part(other),
                    text(other, id),
                    TableSplit.position(other)));
        }
        Keying keying = new Keying(schema, split.rule());
        JavaRDD<InternalRow> keyed =
                WideTables.computed(rows, table.schema().size()).toJavaRDD().mapPartitions(keying::keyed);
        return new KeyedRows(session, schema, keyed);
    }

    /** Returns the rows as a table to be dealt, which needs no positions. */
    Dataset<Row> table() {
        return SparkLine.table(session, rdd.rdd(), DEALT);
    }

    /** Returns other rows of the same session. */
    KeyedRows with(StructType values, JavaRDD<InternalRow> rows) {
        return new KeyedRows(session, values, rows);
    }

    /** Returns these rows with indices in place of their ids, and with the same hashes. */
    KeyedRows numbered(Map<String, String> columns, Broadcast<Vocabularies> vocabularies) {
        StructType given = schema;
        return with(Numbering.schema(given, columns), rdd().mapPartitions(rows -> {
            Numbering numbering = new Numbering(given, columns, vocabularies.value());
            return IteratorUtils.transformedIterator(
                    rows,
                    row -> new GenericInternalRow(new Object[] {
                        row.getLong(HASH),
                        row.getInt(SPLIT),
                        numbering
                                .apply(values(row.getBinary(VALUES), given))
                                .copy()
                                .getBytes(),
                        row.get(ID, DataTypes.StringType),
                        row.get(POSITION, DataTypes.DoubleType)
                    }));
        }));
    }

    private static Column text(Dataset<Row> table, Optional<String> column) {
        return column.flatMap(name -> TableReading.find(table.schema(), name))
                .map(field -> ArrowColumns.named(field.name()))
                .orElse(functions.lit(null))
                .cast(DataTypes.StringType);
    }

    /** Test rows are cast to the types of training, which must not cut off a number. */
    private static void checkIntegers(Dataset<Row> test, StructType schema) {
        for (StructField given : test.schema().fields()) {
            DataType wanted = List.of(schema.fieldNames()).contains(given.name())
                    ? schema.apply(given.name()).dataType()
                    : given.dataType();
            if (wanted instanceof IntegralType && !wanted.equals(given.dataType())) {
                Column value = ArrowColumns.named(given.name());
                List<Row> changed = TaskErrors.unwrapped(() -> test.select(value)
                        .filter(functions.not(value.cast(wanted).equalTo(value)))
                        .takeAsList(1));
                if (!changed.isEmpty()) {
                    throw InvalidInputException.of(
                            "Invalid value of column " + given.name() + " in " + Keys.DATA_TEST_PATH.name()
                                    + ": " + changed.get(0).get(0) + " (expected a whole number of the type "
                                    + wanted.catalogString()
                                    + ", as in the training rows; " + Keys.DATA_SPLIT_COLUMN.name()
                                    + " gives all rows one type)");
                }
            }
        }
    }

    static UnsafeRow values(byte[] bytes, StructType schema) {
        UnsafeRow row = new UnsafeRow(schema.size());
        row.pointTo(bytes, bytes.length);
        return row;
    }

    /** Returns a row's share of a sum that tells whether two readings of the table found the same rows. */
    static long checksum(InternalRow keyed) {
        return RandomStreams.absorb(keyed.getLong(HASH), keyed.getInt(SPLIT));
    }

    private record Keying(StructType schema, SplitRule rule) implements Serializable {
        Iterator<InternalRow> keyed(Iterator<InternalRow> rows) {
            return new Iterator<>() {
                private UTF8String lastPart = UTF8String.EMPTY_UTF8;
                private String said = "";

                @Override
                public boolean hasNext() {
                    return rows.hasNext();
                }

                @Override
                public InternalRow next() {
                    InternalRow row = rows.next();
                    byte[] values =
                            ((UnsafeRow) row).getStruct(0, schema.size()).copy().getBytes();
                    long hash = XXH64.hashUnsafeBytes(values, Platform.BYTE_ARRAY_OFFSET, values.length, 0);
                    UTF8String part = row.isNullAt(1) ? NULL : row.getUTF8String(1);
                    if (!part.equals(lastPart)) {
                        lastPart = part.copy();
                        said = part.trim().toString().toLowerCase(Locale.ROOT);
                    }
                    UTF8String id =
                            row.isNullAt(2) ? null : row.getUTF8String(2).clone();
                    Double position = row.isNullAt(3) ? null : row.getDouble(3);
                    return new GenericInternalRow(new Object[] {hash, split(said, hash), values, id, position});
                }
            };
        }

        /** Stored runs depend on the salts of the two draws. */
        private int split(String said, long hash) {
            return switch (rule.part(
                    said, RandomStreams.uniform(hash, TEST), RandomStreams.uniform(hash, VALIDATION))) {
                case TRAINING -> TRAINING;
                case VALIDATION -> VALIDATION;
                case TEST -> TEST;
                case UNKNOWN ->
                    throw InvalidInputException.of("Invalid value of " + Keys.DATA_SPLIT_COLUMN.name() + ": " + said
                            + " (expected train, validation or test)");
            };
        }
    }
}
