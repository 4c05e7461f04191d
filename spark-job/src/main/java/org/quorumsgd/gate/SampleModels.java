package org.quorumsgd.gate;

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
import org.apache.spark.sql.catalyst.expressions.UnsafeArrayData;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.features.Preprocessing;
import org.quorumsgd.model.SavedRun;
import org.quorumsgd.reading.SparkColumn;
import org.quorumsgd.reading.TableReading;
import org.quorumsgd.score.ModelColumns;
import org.quorumsgd.score.RowScoring;
import org.quorumsgd.task.Regression;
import org.quorumsgd.task.Task;

/** Adds the predictions of tonight's model and of the last good one to sampled rows. */
final class SampleModels {
    static final String TONIGHT = "_quorum_tonight";
    static final String LAST = "_quorum_last";

    private SampleModels() {}

    /** The predictions are arrays with the classes in tonight's order, or null if a model cannot be applied. */
    static Dataset<Row> appended(Dataset<Row> rows, SavedRun tonight, Optional<SavedRun> last) throws IOException {
        Preprocessing own = tonight.preparation();
        if (own == null) {
            return rows.withColumn(TONIGHT, functions.lit(null)).withColumn(LAST, functions.lit(null));
        }
        Dataset<Row> scored = scored(rows, tonight, own.task(), TONIGHT);
        if (last.isPresent()) {
            SavedRun first = last.get().firstRun(List.of());
            Dataset<Row> complete = withAbsentColumns(scored, first);
            if (isComparable(first, own, complete.schema())) {
                return scored(complete, first, own.task(), LAST);
            }
        }
        return scored.withColumn(LAST, functions.lit(null));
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
                run.forNewRows().model(),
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
