package org.quorumsgd.data.arrow;

import static org.apache.spark.sql.functions.col;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.broadcast.Broadcast;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.JoinedRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeProjection;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.apache.spark.sql.catalyst.util.GenericArrayData;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.AtomicType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.PlainLine;
import org.quorumsgd.data.reading.TaskErrors;
import org.quorumsgd.platform.compat.SparkLine;
import org.quorumsgd.random.RandomStreams;

/**
 * Turns the rows of each group into one row, whose only column is a list of them. So whatever deals, samples or cuts rows keeps groups
 * whole, and {@code groups.py} takes them apart for the user's functions. A group that the split has divided is one group in each part.
 */
public final class Groups {
    private static final int MOST_MEBIBYTES = 8;
    private static final String COLUMN = "_quorum_group";
    private static final int KEY = 4;

    private final KeyedRows rows;
    private final String group;
    private final Dataset<Row> members;

    /** @param largest the value of the group with the most bytes */
    record Sizes(long trainingGroups, long mostRows, long mostBytes, String largest) {}

    /** @throws InvalidInputException if a column has a type that cannot be compared */
    Groups(KeyedRows rows, String group, @Nullable String order) {
        this.rows = rows;
        this.group = group;
        StructType schema = rows.schema();
        int key = schema.fieldIndex(group);
        int rank = schema.fieldIndex(order == null ? group : order);
        DataType keyType = comparable(schema, key);
        DataType rankType = comparable(schema, rank);
        JavaRDD<InternalRow> withKeys = rows.rdd().map(row -> {
            byte[] bytes = row.getBinary(KeyedRows.VALUES);
            UnsafeRow values = KeyedRows.values(bytes, schema);
            return new GenericInternalRow(new Object[] {
                row.getLong(KeyedRows.HASH),
                row.getInt(KeyedRows.SPLIT),
                bytes,
                row.get(KeyedRows.ID, DataTypes.StringType),
                values.get(key, keyType),
                values.get(rank, rankType)
            });
        });
        this.members = SparkLine.table(
                rows.session(),
                withKeys.rdd(),
                new StructType()
                        .add("hash", DataTypes.LongType)
                        .add("split", DataTypes.IntegerType)
                        .add("values", DataTypes.BinaryType)
                        .add("id", DataTypes.StringType)
                        .add("key", keyType)
                        .add("rank", rankType));
    }

    private static DataType comparable(StructType schema, int column) {
        DataType type = schema.fields()[column].dataType();
        if (!canCompare(type)) {
            throw InvalidInputException.of("Invalid type of column " + schema.fieldNames()[column] + ": "
                    + type.catalogString() + " (expected text, numbers or times, by which rows are grouped or sorted)");
        }
        return type;
    }

    public static boolean canCompare(DataType type) {
        return type instanceof AtomicType && !type.equals(DataTypes.BinaryType);
    }

    public static boolean hasRoomFor(long bytes) {
        return bytes <= (long) MOST_MEBIBYTES << 20;
    }

    public static InvalidInputException tooLarge(String column, @Nullable Object value) {
        return InvalidInputException.of(
                PlainLine.of(
                        "Invalid group: the rows with " + column + " = " + value + " take more than " + MOST_MEBIBYTES
                                + " MiB (expected fewer or smaller rows in a group, which must fit a minibatch; cut it into several)"));
    }

    Sizes sizes() {
        Row found = TaskErrors.unwrapped(() -> members.groupBy("key", "split")
                .agg(
                        functions.sum(functions.length(col("values"))).as("bytes"),
                        functions.count("*").as("rows"))
                .agg(
                        functions.count(functions.when(col("split").equalTo(KeyedRows.TRAINING), 1)),
                        functions.max(functions.struct(col("bytes"), col("key").cast("string"))),
                        functions.max("rows"))
                .head());
        return new Sizes(
                found.getLong(0),
                found.getLong(2),
                found.getStruct(1).getLong(0),
                String.valueOf(found.getStruct(1).get(1)));
    }

    /** Returns one row for each group, with its ids numbered. Its members are {@link ArrowPartition#withId}. */
    KeyedRows nested(RowForm form, Optional<String> id, Broadcast<Vocabularies> vocabularies) {
        StructType schema = rows.schema();
        DataType keyType = schema.apply(group).dataType();
        StructType nested = new StructType()
                .add(
                        COLUMN,
                        DataTypes.createArrayType(
                                ArrowPartition.withId(Numbering.schema(schema, form.numbered()), id)));
        JavaRDD<InternalRow> sorted = TaskErrors.unwrapped(() -> members.repartition(col("key"))
                .sortWithinPartitions("key", "split", "rank", "hash")
                .queryExecution()
                .toRdd()
                .toJavaRDD());
        return rows.with(
                nested,
                sorted.mapPartitions(own -> new Nesting(
                        own,
                        schema,
                        keyType,
                        new Numbering(schema, form.numbered(), vocabularies.value()),
                        UnsafeProjection.create(nested))));
    }

    private static final class Nesting implements Iterator<InternalRow> {
        private final Iterator<InternalRow> sorted;
        private final StructType schema;
        private final DataType keyType;
        private final Numbering numbering;
        private final UnsafeProjection nest;
        private Optional<InternalRow> ahead;

        Nesting(
                Iterator<InternalRow> sorted,
                StructType schema,
                DataType keyType,
                Numbering numbering,
                UnsafeProjection nest) {
            this.sorted = sorted;
            this.schema = schema;
            this.keyType = keyType;
            this.numbering = numbering;
            this.nest = nest;
            this.ahead = following();
        }

        private Optional<InternalRow> following() {
            return sorted.hasNext() ? Optional.of(sorted.next().copy()) : Optional.empty();
        }

        @Override
        public boolean hasNext() {
            return ahead.isPresent();
        }

        @Override
        public InternalRow next() {
            InternalRow first = ahead.orElseThrow();
            List<InternalRow> group = new ArrayList<>();
            long hash = 0;
            for (; ahead.isPresent() && areTogether(first, ahead.get()); ahead = following()) {
                hash = RandomStreams.absorb(hash, ahead.get().getLong(KeyedRows.HASH));
                UnsafeRow member = numbering.apply(KeyedRows.values(ahead.get().getBinary(KeyedRows.VALUES), schema));
                Object[] id = {ahead.get().get(KeyedRows.ID, DataTypes.StringType)};
                group.add(new JoinedRow(member.copy(), new GenericInternalRow(id)));
            }
            byte[] values = nest.apply(new GenericInternalRow(new Object[] {new GenericArrayData(group.toArray())}))
                    .copy()
                    .getBytes();
            return new GenericInternalRow(new Object[] {hash, first.getInt(KeyedRows.SPLIT), values, null, Double.NaN});
        }

        private boolean areTogether(InternalRow one, InternalRow other) {
            return one.getInt(KeyedRows.SPLIT) == other.getInt(KeyedRows.SPLIT)
                    && Objects.equals(one.get(KEY, keyType), other.get(KEY, keyType));
        }
    }
}
