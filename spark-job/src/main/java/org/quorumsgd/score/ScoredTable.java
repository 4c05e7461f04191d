package org.quorumsgd.score;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.expressions.UnsafeArrayData;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.unsafe.types.UTF8String;
import org.quorumsgd.config.Problems;
import org.quorumsgd.model.TrainedModel;
import org.quorumsgd.task.Classification;
import org.quorumsgd.task.Regression;
import org.quorumsgd.task.Task;

/** Rows with a model's {@code prediction} and, for a classifier, the {@code probability} of each class. Nothing is computed before they are used. */
public final class ScoredTable {
    private static final String PREDICTION = "prediction";
    private static final String PROBABILITY = "probability";

    private final TrainedModel model;
    private final Optional<RunRows.Label> label;
    private final PartitionTallies tallies = new PartitionTallies();
    private final Dataset<Row> rows;

    public ScoredTable(RunRows.Rows given, TrainedModel model, List<String> kept) {
        this(given, model, kept, Optional.empty());
    }

    /**
     * @param kept the names of the columns to write beside the predictions
     * @throws InvalidInputException with every problem of the columns
     */
    public ScoredTable(
            RunRows.Rows given, TrainedModel model, List<String> kept, Optional<ContributionColumn> contributions) {
        List<StructField> fields = new ArrayList<>(fields(model.task()));
        contributions.ifPresent(column -> fields.add(column.field(model)));
        OutputColumns outputs = outputs(model.task());
        check(given, kept, fields);
        this.model = model;
        this.label = given.label();
        given.table().sparkSession().sparkContext().register(tallies);

        List<Column> columns = new ArrayList<>();
        kept.forEach(name ->
                columns.add(Objects.requireNonNull(given.asWritten().get(name)).as(name)));
        // The rows may have columns of the same names, such as earlier predictions, that are not kept.
        List<StructField> added = new ArrayList<>();
        for (StructField field : fields) {
            added.add(DataTypes.createStructField("_quorum_" + field.name(), field.dataType(), field.nullable()));
            columns.add(Names.column("_quorum_" + field.name()).as(field.name()));
        }
        List<Column> labelColumns = given.label().map(RunRows.Label::withWeight).orElse(List.of());
        Tally.Counter counter = new Tally.Counter(
                tallies,
                label.isPresent() ? given.features().columns().size() : -1,
                given.label().flatMap(RunRows.Label::weight).isPresent());
        this.rows = RowScoring.append(
                        given.table(),
                        model,
                        given.features().and(labelColumns),
                        added,
                        contributions.map(column -> column.after(outputs)).orElse(outputs),
                        counter)
                .select(columns.toArray(Column[]::new));
    }

    /**
     * Scores rows that have the model's whole input in one column.
     *
     * @param features the name of that column
     * @param label the name of the label column, if there is one
     */
    public static ScoredTable of(
            Dataset<Row> rows, TrainedModel model, String features, Optional<String> label, List<String> kept) {
        return new ScoredTable(RunRows.Rows.ofRecords(rows, features, label), model, kept);
    }

    /** Returns the kept columns, followed by the model's. */
    public Dataset<Row> rows() {
        return rows;
    }

    /** Returns the report of the rows, once all of them have been computed. */
    public DataReport report() {
        return report(TrainingValues.UNKNOWN);
    }

    /** Does the same, and also warns of columns that are empty more often than in training. */
    public DataReport report(TrainingValues training) {
        return new DataReport(tallies.value(), model, label, training);
    }

    private static void check(RunRows.Rows given, List<String> kept, List<StructField> written) {
        Problems problems = new Problems();
        Set<String> seen = new HashSet<>();
        for (String name : kept) {
            if (!given.asWritten().containsKey(name)) {
                problems.invalid(
                        "column",
                        name,
                        "one of " + String.join(", ", given.asWritten().keySet()));
            } else if (written.stream().map(StructField::name).anyMatch(name::equalsIgnoreCase)
                    || name.equalsIgnoreCase(PROBABILITY)) {
                problems.invalid(
                        "column to keep",
                        name,
                        "another name, because score writes a column of this name; --keep can leave it out");
            } else if (!seen.add(name)) {
                problems.invalid("column to keep", name, "each column once");
            }
        }
        problems.throwIfAny();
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
