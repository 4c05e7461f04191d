package org.quorumsgd.score;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;
import org.quorumsgd.backend.saved.TrainedModel;
import org.quorumsgd.config.Problems;

/** Rows with the predictions of a model of any kind. Nothing is computed before they are used. */
public final class ScoredTable {
    private static final String ADDED = "_quorum_added_";

    private final Scorer scorer;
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
        this(given, new NetworkScorer(model, contributions), kept);
    }

    ScoredTable(RunRows.Rows given, Scorer scorer, List<String> kept) {
        List<StructField> fields = scorer.fields();
        check(given, kept, fields);
        this.scorer = scorer;
        this.label = scorer.label(given);
        given.table().sparkSession().sparkContext().register(tallies);

        List<Column> columns = new ArrayList<>();
        kept.stream()
                .distinct()
                .forEach(name -> columns.add(
                        Objects.requireNonNull(given.asWritten().get(name)).as(name)));
        // The rows may have columns of the same names, such as earlier predictions, that are not kept.
        List<StructField> added = new ArrayList<>();
        for (StructField field : fields) {
            String name = ADDED + added.size();
            added.add(DataTypes.createStructField(name, field.dataType(), field.nullable()));
            columns.add(Names.column(name).as(field.name()));
        }
        this.rows = scorer.append(given, added, tallies).select(columns.toArray(Column[]::new));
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

    /** Returns the names of the model's columns. */
    List<String> predicted() {
        return scorer.fields().stream().map(StructField::name).toList();
    }

    /** Returns the report of the rows, once all of them have been computed. */
    public DataReport report() {
        return report(TrainingValues.UNKNOWN);
    }

    /** Does the same, and also warns of columns that are empty more often than in training. */
    public DataReport report(TrainingValues training) {
        return new DataReport(tallies.value(), scorer, label, training);
    }

    private static void check(RunRows.Rows given, List<String> kept, List<StructField> written) {
        Problems problems = new Problems();
        for (String name : kept) {
            if (!given.asWritten().containsKey(name)) {
                problems.invalid(
                        "column",
                        name,
                        "one of " + String.join(", ", given.asWritten().keySet()));
            } else if (written.stream().map(StructField::name).anyMatch(name::equalsIgnoreCase)) {
                problems.invalid(
                        "column to keep",
                        name,
                        "another name, because score writes a column of this name; --keep can leave it out");
            }
        }
        problems.throwIfAny();
    }
}
