package org.quorumsgd.score;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.expressions.UnsafeArrayData;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.unsafe.types.UTF8String;
import org.quorumsgd.backend.saved.TrainedModel;
import org.quorumsgd.model.task.Classification;
import org.quorumsgd.model.task.Regression;
import org.quorumsgd.model.task.Task;
import org.quorumsgd.platform.driver.Shipped;

/** Writes a network's {@code prediction} and, for a classifier, the {@code probability} of each class. */
record NetworkScorer(TrainedModel model, Optional<ContributionColumn> contributions) implements Scorer {
    private static final String PREDICTION = "prediction";
    private static final String PROBABILITY = "probability";

    @Override
    public List<StructField> fields() {
        List<StructField> fields = new ArrayList<>(fields(model.task()));
        contributions.ifPresent(column -> fields.add(column.field(model)));
        return fields;
    }

    @Override
    public Optional<TrainedModel> network() {
        return Optional.of(model);
    }

    @Override
    public Dataset<Row> append(RunRows.Rows given, List<StructField> fields, PartitionTallies tallies) {
        ModelColumns features = given.features().orElseThrow();
        OutputColumns outputs = outputs(model.task());
        return RowScoring.append(
                given.table(),
                new Shipped<>(model),
                features.and(given.label().map(RunRows.Label::withWeight).orElse(List.of())),
                fields,
                contributions.map(column -> column.after(outputs)).orElse(outputs),
                new Tally.Counter(
                        tallies,
                        given.label().isPresent() ? features.columns().size() : -1,
                        given.label().flatMap(RunRows.Label::weight).isPresent()));
    }

    private static List<StructField> fields(Task task) {
        if (task instanceof Regression regression) {
            return regression.outputs().stream()
                    .map(output ->
                            DataTypes.createStructField(PREDICTION + output.suffix(), DataTypes.DoubleType, true))
                    .toList();
        }
        List<String> classes = task.classes();
        return List.of(
                DataTypes.createStructField(
                        PREDICTION, isNumbered(classes) ? DataTypes.IntegerType : DataTypes.StringType, true),
                DataTypes.createStructField(PROBABILITY, DataTypes.createArrayType(DataTypes.FloatType, false), false));
    }

    private static OutputColumns outputs(Task task) {
        if (task instanceof Regression regression) {
            return OutputColumns.regression(regression);
        }
        List<String> classes = task.classes();
        boolean numbered = isNumbered(classes);
        UTF8String[] names = classes.stream().map(UTF8String::fromString).toArray(UTF8String[]::new);
        return (model, record, outputs, base, values) -> {
            int best = ((Classification) task).predict(outputs);
            values[0] = best < 0 ? null : numbered ? (Object) best : names[best];
            values[1] = UnsafeArrayData.fromPrimitiveArray(outputs);
        };
    }

    /** Whether the classes are called 0, 1, ... */
    private static boolean isNumbered(List<String> classes) {
        return IntStream.range(0, classes.size()).allMatch(c -> classes.get(c).equals(Integer.toString(c)));
    }
}
