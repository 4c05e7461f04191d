package org.quorumsgd.training.delivery;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeArrayData;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.backend.saved.SavedRun;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.data.reading.SparkColumn;
import org.quorumsgd.data.reading.TableReading;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.task.Regression;
import org.quorumsgd.model.task.Task;
import org.quorumsgd.platform.driver.Shipped;
import org.quorumsgd.score.Labels;
import org.quorumsgd.score.ModelColumns;
import org.quorumsgd.score.RowScoring;

/** Adds the predictions of saved models to sampled rows, in a form in which they can be compared. */
public final class ModelPredictions {
    private ModelPredictions() {}

    /**
     * Appends a model's predictions as an array, or null if there is no model that can be applied to these rows for this task.
     *
     * @param tonight gives the task, and with it the order of the classes; one that the model does not know gets NaN
     */
    public static Dataset<Row> appended(
            Dataset<Row> rows, Optional<SavedRun> model, @Nullable Preprocessing tonight, String name)
            throws IOException {
        if (model.isPresent() && tonight != null) {
            Dataset<Row> complete = withAbsentColumns(rows, model.get());
            if (isComparable(model.get(), tonight, complete.schema())) {
                return scored(complete, model.get(), tonight.task(), name);
            }
        }
        return rows.withColumn(name, functions.lit(null));
    }

    /** Reads such a column. The array is empty if there was no model. */
    public static double[] read(InternalRow row, int column) {
        return row.isNullAt(column) ? new double[0] : row.getArray(column).toDoubleArray();
    }

    /** Returns a row's label as a number or as the index of its class; NaN if the task does not know it. */
    public static double target(Task task, Labels label, InternalRow row) {
        if (task instanceof Regression) {
            return label.number(row);
        }
        int index = label.index(row);
        return index < 0 ? Double.NaN : index;
    }

    /** A column that has left the table is missing in every row, and so is one that was empty and may now have any type. */
    private static Dataset<Row> withAbsentColumns(Dataset<Row> rows, SavedRun run) {
        List<String> empty = run.emptyColumns();
        Map<String, Column> absent = new LinkedHashMap<>();
        run.reading().stream()
                .flatMap(reading -> reading.columns().stream())
                .filter(column ->
                        TableReading.find(rows.schema(), column.name()).isEmpty() || empty.contains(column.name()))
                .forEach(column ->
                        absent.put(column.name(), functions.lit(null).cast(SparkColumn.typeFor(column.type()))));
        return absent.isEmpty() ? rows : rows.withColumns(absent);
    }

    private static boolean isComparable(SavedRun last, Preprocessing tonight, StructType schema) {
        Preprocessing earlier = last.preparation();
        if (earlier == null
                || earlier.loss() != tonight.loss()
                || !earlier.labelNames().equals(tonight.labelNames())
                || !earlier.task().levels().equals(tonight.task().levels())) {
            return false;
        }
        try {
            ModelColumns.ofTable(schema, earlier);
            return true;
        } catch (InvalidInputException columnsHaveChanged) {
            return false;
        }
    }

    private static Dataset<Row> scored(Dataset<Row> rows, SavedRun run, Task task, String name) throws IOException {
        Preprocessing own = Objects.requireNonNull(run.preparation());
        int[] classes = task.classes().stream().mapToInt(own.classes()::indexOf).toArray();
        return RowScoring.append(
                rows,
                new Shipped<>(run.forNewRows().model()),
                ModelColumns.ofTable(rows.schema(), own),
                List.of(DataTypes.createStructField(
                        name, DataTypes.createArrayType(DataTypes.DoubleType, false), false)),
                (model, record, outputs, base, values) -> values[0] = UnsafeArrayData.fromPrimitiveArray(
                        model.task() instanceof Regression regression
                                ? regression.predict(outputs, base)
                                : IntStream.of(classes)
                                        .mapToDouble(index -> index < 0 ? Double.NaN : outputs[index])
                                        .toArray()));
    }
}
