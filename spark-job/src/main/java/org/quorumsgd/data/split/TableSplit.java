package org.quorumsgd.data.split;

import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.lit;
import static org.apache.spark.sql.functions.when;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.SplitBy;
import org.quorumsgd.data.reading.TableReading;
import org.quorumsgd.run.Part;
import org.quorumsgd.run.SplitRule;
import org.quorumsgd.run.TimeColumn;

/**
 * The split of one table, for presets and Python models alike. {@link SplitFitter} makes it.
 *
 * @param column the split column, if the table names its parts itself
 * @param hasTestFile whether the test rows are in another table
 * @param time the time column, if there is one and it is used
 * @param aimsAtShares whether the rule's fractions decide the sizes, rather than the table itself
 * @param notInherited why a warm start could not keep the earlier split, and so may hold out rows that were trained on
 */
public record TableSplit(
        SplitRule rule,
        Optional<String> column,
        boolean hasTestFile,
        Optional<TimeColumn> time,
        boolean aimsAtShares,
        Optional<String> notInherited) {
    private static final String PART = "_quorum_part";
    private static final String POSITION = "_quorum_position";
    private static final String TIME = "_quorum_time";

    /** Returns the warnings once the rows of each part have been counted. */
    public List<String> warningsFor(long training, long validation, long test) {
        return Stream.concat(
                        notInherited
                                .map(why -> "The split of the run in " + Keys.START_FROM.name()
                                        + " is not inherited, because " + why
                                        + "; if the tables share rows, the validation and test figures are too good")
                                .stream(),
                        SplitShares.warning(rule, training, validation, test).filter(far -> aimsAtShares).stream())
                .toList();
    }

    /** Adds the name of each row's part to the training table, as far as {@link SplitRule#part} needs it, and the row's time. */
    public Dataset<Row> assigned(Dataset<Row> table) {
        return timed(withParts(table, table.schema()));
    }

    /** Does the same, and adds a further column on the way. Spark then copies a wide table's columns once less. */
    public Dataset<Row> assigned(Dataset<Row> table, Column further) {
        return timed(withParts(table.select(col("*"), further), table.schema()));
    }

    /** Does the same, and appends the rows of {@code data.test-path}. */
    public Dataset<Row> assigned(Dataset<Row> table, Optional<Dataset<Row>> test) {
        Dataset<Row> rows = assigned(table);
        return test.map(more -> rows.unionByName(assignedToTest(more), true)).orElse(rows);
    }

    private Dataset<Row> withParts(Dataset<Row> table, StructType own) {
        if (rule.by() == SplitBy.NONE) {
            return table.withColumn(PART, nameOf(Part.TRAINING));
        }
        if (rule.by() == SplitBy.FEATURES) {
            return table.withColumn(PART, given());
        }
        Column drawn = when(col(POSITION).geq(rule.testStart()), nameOf(Part.TEST))
                .when(col(POSITION).geq(rule.trainingEnd()), nameOf(Part.VALIDATION))
                .otherwise(nameOf(Part.TRAINING));
        boolean draws = Double.isFinite(rule.trainingEnd());
        return table.withColumn(POSITION, draws ? Positions.of(own, rule) : lit(0.0))
                .withColumn(PART, when(isOpen(), drawn).otherwise(given()));
    }

    /** Does the same for the table of {@code data.test-path}. */
    public Dataset<Row> assignedToTest(Dataset<Row> table) {
        return timed(table).withColumn(PART, nameOf(rule.by() == SplitBy.NONE ? Part.TRAINING : Part.TEST));
    }

    /** Returns the column that {@link #assigned} has added, or an empty text for another table. */
    public static Column part(Dataset<Row> table) {
        return List.of(table.columns()).contains(PART) ? col(PART) : lit("");
    }

    /** Returns the time that {@link #assigned} has added as a double, which is NaN where there is none. */
    public static Column time(Dataset<Row> table) {
        return List.of(table.columns()).contains(TIME) ? col(TIME) : lit(Double.NaN);
    }

    /** Returns the position that {@link #assigned} has added. It is NaN for another table, and null if the row lacks what the rule needs. */
    public static Column position(Dataset<Row> table) {
        return List.of(table.columns()).contains(POSITION) ? col(POSITION) : lit(Double.NaN);
    }

    /** A test file need not have the time column. */
    private Dataset<Row> timed(Dataset<Row> table) {
        return time.map(TimeColumn::name)
                .filter(List.of(table.columns())::contains)
                .map(name -> table.schema().apply(name))
                .filter(field -> Positions.isNumber(field.dataType()))
                .map(field -> table.withColumn(TIME, functions.coalesce(Positions.number(field), lit(Double.NaN))))
                .orElse(table);
    }

    /** Returns whether the rule decides a row's part. */
    Column isOpen() {
        return column.isEmpty() ? lit(true) : is(Part.TRAINING).or(given().equalTo(""));
    }

    /** Returns whether the table itself assigns a row to this part. */
    Column is(Part part) {
        return functions.lower(functions.trim(given())).isInCollection(part.names());
    }

    private Column given() {
        return column.map(name -> TableReading.quoted(name).cast("string"))
                .orElse(hasTestFile ? nameOf(Part.TRAINING) : lit(""));
    }

    private static Column nameOf(Part part) {
        return lit(part.names().get(0));
    }
}
