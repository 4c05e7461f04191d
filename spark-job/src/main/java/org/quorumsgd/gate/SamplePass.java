package org.quorumsgd.gate;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeArrayData;
import org.apache.spark.sql.expressions.Window;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.features.Preprocessing;
import org.quorumsgd.gate.LabelRows.Example;
import org.quorumsgd.model.SavedRun;
import org.quorumsgd.reading.TableReading;
import org.quorumsgd.run.Part;
import org.quorumsgd.score.Labels;
import org.quorumsgd.score.ModelColumns;
import org.quorumsgd.score.RowScoring;
import org.quorumsgd.split.TableSplit;
import org.quorumsgd.task.Regression;
import org.quorumsgd.task.Task;

/** Applies tonight's model and the last good one to a sample of the rows that either held out. The sample depends only on the rows' values. */
final class SamplePass {
    private static final int MOST_ROWS = 100_000;
    private static final int MOST_OUTPUTS = 1_000_000;
    private static final String ORDER = "_quorum_order";
    private static final String TONIGHT = "_quorum_tonight";
    private static final String LAST = "_quorum_last";
    private static final int FIRST_LABEL = 5;

    private final SavedRun tonight;
    private final Preprocessing preprocessing;
    private final Task task;

    SamplePass(SavedRun tonight) {
        this.tonight = tonight;
        this.preprocessing = Objects.requireNonNull(tonight.preparation());
        this.task = preprocessing.task();
    }

    /** Returns the sample for each label. */
    List<LabelRows> over(Dataset<Row> table, Column time, Timeline timeline, Optional<SavedRun> last)
            throws IOException {
        Column heldOut = functions
                .lower(functions.trim(TableSplit.part(table)))
                .isInCollection(Stream.of(Part.VALIDATION, Part.TEST)
                        .flatMap(part -> part.names().stream())
                        .toList());
        Dataset<Row> rows = sample(table.filter(
                Double.isNaN(timeline.heldOutFrom()) ? heldOut : heldOut.or(time.geq(timeline.heldOutFrom()))));
        rows = scored(rows, tonight, TONIGHT);
        rows = last.isPresent() && isComparable(last.get(), table.schema())
                ? scored(rows, last.get(), LAST)
                : rows.withColumn(LAST, functions.lit(null));
        Column weight = task.weightColumn().isEmpty() ? functions.lit(1) : TableReading.quoted(task.weightColumn());
        List<Column> columns = new ArrayList<>(List.of(
                functions.col(TONIGHT),
                functions.col(LAST),
                time,
                heldOut,
                functions.coalesce(weight.cast("double"), functions.lit(1.0))));
        preprocessing
                .labelNames()
                .forEach(name -> columns.addAll(Labels.columns(table.schema().apply(name), functions.lit(null))));
        InternalRow[] found = rows.select(columns.toArray(Column[]::new))
                .queryExecution()
                .executedPlan()
                .executeCollect();
        return IntStream.range(0, task.labels().size())
                .mapToObj(label -> read(found, label))
                .toList();
    }

    /** Copies of a row are numbered, so that they are drawn independently. */
    private Dataset<Row> sample(Dataset<Row> rows) {
        Column hash = functions.xxhash64(Stream.of(rows.schema().fields())
                .filter(field -> !field.dataType().catalogString().contains("map<")) // which Spark cannot hash
                .map(field -> TableReading.quoted(field.name()))
                .toArray(Column[]::new));
        Column copy = functions.row_number().over(Window.partitionBy(hash).orderBy(hash));
        return rows.withColumn(ORDER, functions.xxhash64(hash, copy))
                .orderBy(ORDER)
                .limit(Math.min(MOST_ROWS, MOST_OUTPUTS / task.loss().outputs()));
    }

    private boolean isComparable(SavedRun last, StructType schema) {
        Preprocessing earlier = last.preparation();
        if (earlier == null
                || earlier.loss() != preprocessing.loss()
                || !earlier.labelNames().equals(preprocessing.labelNames())
                || !earlier.task().levels().equals(task.levels())) {
            return false;
        }
        try {
            ModelColumns.ofTable(schema, earlier);
            return true;
        } catch (InvalidInputException columnsHaveChanged) {
            return false;
        }
    }

    /** Adds a model's predictions as an array, with classes in tonight's order. */
    private Dataset<Row> scored(Dataset<Row> rows, SavedRun run, String name) throws IOException {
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
                                        .mapToDouble(index -> index < 0 ? 0 : outputs[index])
                                        .toArray()));
    }

    private LabelRows read(InternalRow[] rows, int label) {
        Labels labels = new Labels(task.classes(), FIRST_LABEL + 2 * label);
        List<Example> examples = new ArrayList<>();
        for (InternalRow row : rows) {
            double value = task instanceof Regression ? labels.number(row) : labels.index(row);
            boolean isKnown = task instanceof Regression ? Double.isFinite(value) : value >= 0;
            double[] predicted = predictions(row, 0, label);
            if (isKnown && predicted.length > 0 && row.getDouble(4) > 0) {
                examples.add(new Example(
                        row.isNullAt(2) ? Double.NaN : row.getDouble(2),
                        row.getBoolean(3),
                        row.getDouble(4) * task.weightOf(value),
                        value,
                        predicted,
                        predictions(row, 1, label)));
            }
        }
        return new LabelRows(preprocessing.labelNames().get(label), task, examples);
    }

    private double[] predictions(InternalRow row, int column, int label) {
        double[] all =
                row.isNullAt(column) ? new double[0] : row.getArray(column).toDoubleArray();
        int each = DoubleStream.of(all).allMatch(Double::isFinite)
                ? all.length / task.labels().size()
                : 0;
        return Arrays.copyOfRange(all, label * each, (label + 1) * each);
    }
}
