package org.quorumsgd.python;

import java.io.IOException;
import java.io.Serializable;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.agent.Model;
import org.quorumsgd.arrow.ArrowColumns;
import org.quorumsgd.compat.SparkLine;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.model.SavedRun;

/**
 * A PyTorch model with its trained values, which can be applied to rows.
 *
 * @param configuration of its run
 */
public record TrainedModule(Configuration configuration, PythonModel model, Model values) implements Serializable {

    /** The name of the column of a {@code predict} that returns no dict. */
    public static final String PREDICTION = "prediction";

    /** Returns whether a run was trained with {@code model.python}. */
    public static boolean isIn(SavedRun run) {
        return PythonModel.FAMILY.equals(run.card().family());
    }

    /** @throws InvalidInputException if the run's files are damaged */
    public static TrainedModule read(SavedRun run) throws IOException {
        PythonModel.requireFamily(run);
        PythonModel model = PythonModel.read(run);
        return new TrainedModule(run.configuration(), model, model.values(run));
    }

    /**
     * Returns some columns of the rows, followed by those that the model's {@code predict} returns. Nothing is computed before they are used.
     *
     * @param predictionName replaces {@link #PREDICTION}
     * @throws InvalidInputException if the model cannot predict, an input is missing, or a kept column has the name of a prediction
     */
    public Dataset<Row> apply(Dataset<Row> rows, List<Column> kept, String predictionName) {
        if (model.predictions().isEmpty()) {
            throw InvalidInputException.of(
                    "Invalid model: it has no predict function (expected one that was trained with predict)");
        }
        if (rows.isStreaming()) {
            throw InvalidInputException.of(
                    "Invalid DataFrame: a stream (expected a batch; call transform in foreachBatch)");
        }
        List<String> present = List.of(rows.columns());
        List<String> sent = model.columns().stream()
                .filter(name ->
                        present.contains(name) || model.layout().inputs().contains(name))
                .toList();
        Dataset<Row> selected =
                rows.select(Stream.concat(kept.stream(), Stream.of(ArrowColumns.struct(rows.schema(), sent)))
                        .toArray(Column[]::new));
        StructField[] fields = selected.schema().fields();
        StructType output = new StructType(Arrays.copyOf(fields, kept.size()));
        for (StructField prediction : model.predictions().fields()) {
            String name = prediction.name().equals(PREDICTION) ? predictionName : prediction.name();
            if (Stream.of(output.fieldNames()).anyMatch(name::equalsIgnoreCase)) {
                throw InvalidInputException.of(
                        "Invalid column: " + name + " (expected another name, because the model writes this one)");
            }
            output = output.add(name, prediction.dataType());
        }
        JavaSparkContext context =
                JavaSparkContext.fromSparkContext(rows.sparkSession().sparkContext());
        Predictions predictions = new Predictions(
                context.broadcast(new Predictions.Sent(this)),
                Interpreter.of(context.sc(), configuration),
                selected.schema());
        return SparkLine.table(
                rows.sparkSession(),
                selected.queryExecution()
                        .toRdd()
                        .toJavaRDD()
                        .mapPartitions(predictions)
                        .rdd(),
                output);
    }
}
