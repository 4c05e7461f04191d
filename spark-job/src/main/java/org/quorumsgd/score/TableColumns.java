package org.quorumsgd.score;

import static org.quorumsgd.platform.compat.SparkLine.tryCast;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.api.java.UDF1;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.FractionalType;
import org.apache.spark.sql.types.IntegralType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Problems;
import org.quorumsgd.data.reading.SparkColumn;
import org.quorumsgd.score.ScoreDestination.Partition;
import org.quorumsgd.values.ColumnType;

/** The columns of an existing table, to which the scored rows and {@code --partition} are matched by name. */
record TableColumns(ScoreDestination to, SparkSession session, StructType schema, List<String> partitionColumns) {
    /** Checks that {@code --partition} names a partition column and a value of its type. */
    void checkPartition() {
        to.partition().ifPresent(partition -> {
            if (partitionColumns.stream().noneMatch(partition.column()::equalsIgnoreCase)) {
                throw partition.notAmong(partitionColumns, to.table());
            }
            if (matching(partition, List.of(partition.value())).isEmpty()) {
                throw InvalidInputException.of("Invalid partition: " + partition + " (expected a value of type "
                        + field(partition).dataType().simpleString() + ")");
            }
        });
    }

    /** Returns those spellings that mean the partition's value in its column's type, as 01 and 1 do in an integer column. */
    List<String> matching(Partition partition, List<String> spellings) {
        Column typed = functions.expr(
                "try_cast(value as " + field(partition).dataType().sql() + ")");
        if (session.createDataset(List.of(partition.value()), Encoders.STRING())
                .where(typed.isNotNull())
                .isEmpty()) {
            return List.of();
        }
        return session.createDataset(spellings, Encoders.STRING())
                .where(typed.equalTo(value(partition)))
                .collectAsList();
    }

    StructField field(Partition partition) {
        return find(schema, partition.column()).orElseThrow();
    }

    /** Selects the rows of the partition. */
    Column condition(Partition partition) {
        return Names.column(field(partition).name()).equalTo(value(partition));
    }

    private Column value(Partition partition) {
        return functions.lit(partition.value()).cast(field(partition).dataType());
    }

    /** Checks that {@code --overwrite} replaces scores, which have one of the model's columns. */
    void checkReplaceable(List<String> predicted) {
        // Many other tables have a probability, such as those of sales opportunities.
        List<String> telling = predicted.stream()
                .filter(name -> predicted.size() == 1 || !name.equals("probability"))
                .toList();
        if (to.existing() == ScoreDestination.Existing.OVERWRITE
                && !telling.isEmpty()
                && telling.stream().allMatch(name -> find(schema, name).isEmpty())) {
            throw to.invalid("a table of earlier scores; it has no column " + String.join(" or ", telling)
                    + ", so --overwrite would delete other rows");
        }
    }

    /** Whether the table has the rows' columns and no others, in types that lose nothing. */
    boolean isShapedLike(Dataset<Row> rows) {
        return rows.schema().size() == schema.size()
                && Arrays.stream(rows.schema().fields())
                        .allMatch(given -> find(schema, given.name())
                                .filter(own -> isLossless(given.dataType(), own.dataType()))
                                .isPresent());
    }

    /**
     * Gives the rows the table's columns, in its order.
     *
     * @throws InvalidInputException if the rows lack a column, or have one that the table cannot store
     */
    Dataset<Row> align(Dataset<Row> rows) {
        Dataset<Row> all = to.partition()
                .map(partition -> rows.withColumn(field(partition).name(), value(partition)))
                .orElse(rows);
        Problems problems = new Problems();
        List<Column> columns = new ArrayList<>();
        for (StructField own : schema.fields()) {
            Optional<StructField> given = find(all.schema(), own.name());
            if (given.isEmpty()) {
                problems.invalid(
                        "column of " + to.table().name(), own.name(), "one of " + String.join(", ", all.columns()));
            } else if (!isLossless(given.get().dataType(), own.dataType())
                    && !Cast.canANSIStoreAssign(
                            given.get().dataType(), own.dataType().asNullable())) {
                problems.invalid(
                        "type of column " + own.name() + " of " + to.table().name(),
                        own.dataType().simpleString(),
                        "one that can store " + given.get().dataType().simpleString());
            } else {
                columns.add(stored(given.get(), own.dataType()).as(own.name()));
            }
        }
        problems.throwIfAny();
        return all.select(columns.toArray(Column[]::new));
    }

    /**
     * Gives columns the types that they have in the files beside which they will lie. A value that this would change ends the job.
     *
     * @throws InvalidInputException if a column's type cannot be converted
     */
    static Dataset<Row> conformed(Dataset<Row> rows, StructType existing) {
        return rows.select(Arrays.stream(rows.schema().fields())
                .map(given -> find(existing, given.name())
                        .map(own -> conformed(given, own.dataType()).as(given.name()))
                        .orElse(Names.column(given.name())))
                .toArray(Column[]::new));
    }

    private static Column conformed(StructField field, DataType own) {
        DataType given = field.dataType();
        List<ColumnType> kinds = List.of(SparkColumn.typeOf(given), SparkColumn.typeOf(own));
        boolean isNarrowed = kinds.equals(List.of(ColumnType.NUMBER, ColumnType.NUMBER))
                || kinds.equals(List.of(ColumnType.TIMESTAMP, ColumnType.DATE));
        if (isNarrowed && !given.equals(own)) {
            Column cast = tryCast(Names.column(field.name()), own);
            Column value = Names.column(field.name());
            // The double 0.1 survives as the float 0.1, which only their texts show.
            Column survives = value.eqNullSafe(tryCast(cast, given))
                    .or(value.eqNullSafe(tryCast(tryCast(cast, DataTypes.StringType), given)));
            return checked(field, own, survives);
        }
        if (!isLossless(given, own)) {
            throw InvalidInputException.of("Invalid type of column " + field.name() + ": " + given.simpleString()
                    + " (expected " + own.simpleString() + ", as in the existing files)");
        }
        return stored(field, own);
    }

    /** Text counts, since the kept columns of a CSV file are text, and {@link #stored} rejects any that does not fit. */
    private static boolean isLossless(DataType given, DataType own) {
        return Cast.canUpCast(given, own.asNullable()) || (given instanceof StringType && Cast.canAnsiCast(given, own));
    }

    /** Casts a column, since not every connector does. A value that does not fit is an error, also without ANSI mode. */
    private static Column stored(StructField field, DataType type) {
        Column value = Names.column(field.name());
        if (Cast.canUpCast(field.dataType(), type.asNullable())) {
            return value.cast(type.asNullable());
        }
        Column cast = tryCast(Names.column(field.name()), type);
        if (field.dataType() instanceof FractionalType
                && type instanceof IntegralType) { // The cast would cut 2.5 to 2.
            return checked(field, type, value.eqNullSafe(tryCast(cast, field.dataType())));
        }
        return checked(field, type, value.isNull().or(cast.isNotNull()));
    }

    /** Casts the values that fit, and ends the job with an {@link InvalidInputException} at any other. */
    private static Column checked(StructField field, DataType type, Column fits) {
        String name = field.name();
        String expected = type.simpleString();
        UDF1<String, Object> reject = text -> {
            throw InvalidInputException.of("Invalid value of column " + name + ": " + text
                    + " (expected a value of the table's type " + expected + "; this one does not fit)");
        };
        return functions
                .when(fits, tryCast(Names.column(name), type))
                .otherwise(functions
                        .udf(reject, type.asNullable())
                        .apply(Names.column(name).cast("string")));
    }

    private static Optional<StructField> find(StructType schema, String name) {
        return Arrays.stream(schema.fields())
                .filter(field -> field.name().equalsIgnoreCase(name))
                .findFirst();
    }
}
