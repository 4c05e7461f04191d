package org.quorumsgd.score;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.backend.python.Layout;
import org.quorumsgd.backend.python.Predictions;
import org.quorumsgd.backend.python.TrainedModule;
import org.quorumsgd.backend.saved.SavedRun;
import org.quorumsgd.backend.saved.TrainedModel;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Key;
import org.quorumsgd.config.Keys;
import org.quorumsgd.data.reading.TableReading;
import org.quorumsgd.platform.driver.Shipped;

/** Applies the model of a run with {@code model.python} to rows. */
public final class PythonScoring implements Scorer {
    private static final int SAMPLE = 16;

    private final TrainedModule trained;
    private final Predictions.Options options;

    /**
     * @param overrides the keys that the user has set for scoring, each {@code KEY=VALUE}
     * @throws InvalidInputException if the run's files are damaged
     */
    public PythonScoring(SavedRun run, List<String> overrides) throws IOException {
        this.trained = TrainedModule.read(run);
        this.options = new Predictions.Options(
                states(overrides, Keys.PYTHON_DEVICE) ? run.configuration().value(Keys.PYTHON_DEVICE) : null,
                null,
                states(overrides, Keys.EVALUATION_BATCH_SIZE)
                        ? run.configuration().value(Keys.EVALUATION_BATCH_SIZE)
                        : null);
    }

    private static boolean states(List<String> overrides, Key<?> key) {
        return overrides.stream().anyMatch(each -> each.strip().startsWith(key.name()));
    }

    /**
     * Appends what a model's {@code predict} returns to the rows, as {@link RowScoring} does for other models.
     *
     * @param reading how training read its table
     * @param predictionName replaces {@link TrainedModule#PREDICTION}
     * @param predict a pickled function in place of the model's own, or null
     */
    public static Dataset<Row> append(
            Dataset<Row> rows,
            Shipped<TrainedModule> shipped,
            Optional<TableReading> reading,
            String predictionName,
            Predictions.Options options,
            byte @Nullable [] predict) {
        TrainedModule trained = shipped.model();
        Column input = predict == null ? trained.input(rows, reading) : trained.input(rows, reading, List.of());
        Predictions own = predictions(rows, shipped, input, options);
        Layout layout = trained.model().layout();
        Optional<GroupOrder> order =
                GroupOrder.of(layout, input, own.values()).filter(any -> predict != null || layout.predictsGroups());
        Predictions predictions =
                predict == null ? own : own.with(predict, sample(rows, order).select(input), order.isPresent());
        List<StructField> fields = new ArrayList<>();
        List<String> taken = new ArrayList<>(List.of(rows.columns()));
        for (StructField prediction : predictions.columns().fields()) {
            String name = trained.columnName(prediction.name(), predictionName);
            if (taken.stream().anyMatch(name::equalsIgnoreCase)) {
                throw InvalidInputException.of(
                        "Invalid column: " + name + " (expected another name, because the model writes this one)");
            }
            taken.add(name);
            fields.add(DataTypes.createStructField(name, prediction.dataType(), true));
        }
        return append(rows, List.of(input), fields, order, predictions, null);
    }

    /** Returns the rows that show the types of another {@code predict}. */
    private static Dataset<Row> sample(Dataset<Row> rows, Optional<GroupOrder> order) {
        if (rows.isStreaming()) {
            throw InvalidInputException.of(
                    "Invalid rows: a stream (expected a batch, as in foreachBatch, because they show the types of another predict)");
        }
        return order.map(each -> each.first(rows))
                .orElseGet(() -> rows.limit(SAMPLE).coalesce(1));
    }

    private static Dataset<Row> append(
            Dataset<Row> rows,
            List<Column> inputs,
            List<StructField> fields,
            Optional<GroupOrder> order,
            Predictions predictions,
            PythonPass.@Nullable Counter counter) {
        return RowScoring.append(
                order.map(each -> each.sorted(rows)).orElse(rows),
                inputs,
                fields,
                new PythonPass(predictions, order.map(GroupOrder::group).orElse(null), counter));
    }

    private static Predictions predictions(
            Dataset<Row> rows, Shipped<TrainedModule> shipped, Column input, Predictions.Options options) {
        StructType values = (StructType) rows.select(input).schema().fields()[0].dataType();
        return Predictions.of(rows.sparkSession().sparkContext(), shipped, values, options);
    }

    /** Returns the kept columns of the rows with their predictions. */
    public ScoredTable scored(RunRows.Rows given, List<String> kept) {
        return new ScoredTable(given, this, kept);
    }

    @Override
    public List<StructField> fields() {
        return Stream.of(trained.model().predictions().fields())
                .map(field -> DataTypes.createStructField(field.name(), field.dataType(), true))
                .toList();
    }

    @Override
    public List<String> inputs() {
        return trained.model().layout().inputs();
    }

    @Override
    public Optional<TrainedModel> network() {
        return Optional.empty();
    }

    @Override
    public Optional<RunRows.Label> label(RunRows.Rows given) {
        return given.label()
                .filter(label -> TableReading.find(given.table().schema(), label.name())
                        .filter(field -> PredictedClasses.of(trained.model()).compareWith(field.dataType()))
                        .isPresent());
    }

    @Override
    public Dataset<Row> append(RunRows.Rows given, List<StructField> fields, PartitionTallies tallies) {
        Column input = trained.input(given.table(), Optional.empty());
        List<Column> inputs = new ArrayList<>(List.of(input));
        label(given).ifPresent(label -> inputs.addAll(label.columns()));
        Predictions predictions = predictions(given.table(), new Shipped<>(trained), input, options);
        PythonPass.Counter counter = new PythonPass.Counter(
                tallies,
                new InputGaps(predictions.values(), trained.model().layout().inputs()),
                PredictedClasses.of(trained.model()),
                new PredictedNumbers(trained.model().predictions()));
        Layout layout = trained.model().layout();
        Optional<GroupOrder> order =
                GroupOrder.of(layout, input, predictions.values()).filter(any -> layout.predictsGroups());
        return append(given.table(), inputs, fields, order, predictions, counter);
    }
}
