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
        Predictions predictions = predict == null ? own : own.with(predict, rows.select(input));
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
        return append(rows, List.of(input), fields, trained, predictions, null);
    }

    /** The first input has the model's columns. Where its {@code predict} needs whole groups, the rows are shuffled and sorted for that. */
    private static Dataset<Row> append(
            Dataset<Row> rows,
            List<Column> inputs,
            List<StructField> fields,
            TrainedModule trained,
            Predictions predictions,
            PythonPass.@Nullable Counter counter) {
        Layout layout = trained.model().layout();
        List<String> present = List.of(predictions.values().fieldNames());
        boolean mayNeedGroups = layout.predictsGroups() || predictions.predict().length > 0;
        String group = layout.rowForm().group();
        if (!mayNeedGroups || group == null || !present.contains(group)) {
            return RowScoring.append(rows, inputs, fields, new PythonPass(predictions, null, counter));
        }
        if (rows.isStreaming()) {
            throw InvalidInputException.of(
                    "Invalid rows: a stream (expected a batch, as in foreachBatch, because predict needs whole groups of "
                            + group + ")");
        }
        Column[] order = Stream.of(group, layout.rowForm().order())
                .filter(name -> name != null && present.contains(name))
                .map(inputs.get(0)::getField)
                .toArray(Column[]::new);
        return RowScoring.append(
                rows.repartition(order[0]).sortWithinPartitions(order),
                inputs,
                fields,
                new PythonPass(predictions, group, counter));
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
        return append(given.table(), inputs, fields, trained, predictions, counter);
    }
}
