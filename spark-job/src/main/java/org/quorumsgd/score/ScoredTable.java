package org.quorumsgd.score;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.compat.Seqs;
import org.quorumsgd.config.Problems;
import org.quorumsgd.model.TrainedModel;

/** A table with what a model says of its rows: {@code prediction} and, of a classifier, {@code probability}, one for each class. */
public final class ScoredTable {
    private static final String PREDICTION = "prediction";
    private static final String PROBABILITY = "probability";

    private final Dataset<Row> rows;
    private final PartitionSums verdict;

    private ScoredTable(Dataset<Row> rows, PartitionSums verdict) {
        this.rows = rows;
        this.verdict = verdict;
    }

    /**
     * Nothing is computed before somebody takes the rows.
     *
     * @param features name of the column that the model takes
     * @param label name of the column with what is known, if there is one
     * @param kept columns to keep
     * @throws org.quorumsgd.config.InvalidInputException with every problem of the columns
     */
    public static ScoredTable of(
            Dataset<Row> rows, TrainedModel model, String features, Optional<String> label, List<String> kept) {
        check(rows.schema(), features, label, kept);
        PartitionSums verdict = new PartitionSums();
        rows.sparkSession().sparkContext().register(verdict, "verdict");
        RowScoring scoring = RowScoring.of(rows, model, features);
        label.ifPresent(name -> scoring.judging(name, verdict));
        return new ScoredTable(scoring.with(kept, fields(model.classes()), columns(model)), verdict);
    }

    /** Kept columns first. */
    public Dataset<Row> rows() {
        return rows;
    }

    /** In lines for people, once every row has been computed: how the model did on rows whose label it knows; none without such rows. */
    public List<String> verdict() {
        EvaluationSums sums = verdict.value();
        List<String> lines = new ArrayList<>();
        if (sums.count() > 0) {
            lines.add(String.format(Locale.ROOT, "%,d rows with a label", sums.count()));
            if (!Double.isNaN(sums.errorRate())) {
                lines.add(String.format(Locale.ROOT, "  %-18s %.4f", "error", sums.errorRate()));
            }
            lines.add(String.format(Locale.ROOT, "  %-18s %.4f", "loss", sums.meanLoss()));
        }
        return lines;
    }

    private static void check(StructType schema, String features, Optional<String> label, List<String> kept) {
        List<String> names = Arrays.asList(schema.fieldNames());
        Problems problems = new Problems();
        List<String> wanted = new ArrayList<>(kept);
        wanted.add(features);
        label.ifPresent(wanted::add);
        for (String name : wanted) {
            if (!names.contains(name)) {
                problems.invalid("column", name, "one of " + String.join(", ", names));
            }
        }
        if (names.contains(features)) {
            DataType type = schema.apply(features).dataType();
            if (!FeatureColumn.takes(type)) {
                problems.invalid("type of column " + features, type.simpleString(), FeatureColumn.TYPES);
            }
        }
        for (String name : List.of(PREDICTION, PROBABILITY)) {
            if (kept.contains(name)) {
                problems.invalid("column to keep", name, "another name: this one is for what the model says");
            }
        }
        problems.throwIfAny();
    }

    private static List<StructField> fields(List<String> classes) {
        if (classes.isEmpty()) {
            return List.of(DataTypes.createStructField(PREDICTION, DataTypes.DoubleType, true));
        }
        return List.of(
                DataTypes.createStructField(
                        PREDICTION, isNumbered(classes) ? DataTypes.IntegerType : DataTypes.StringType, true),
                DataTypes.createStructField(PROBABILITY, DataTypes.createArrayType(DataTypes.FloatType, false), false));
    }

    private static OutputColumns columns(TrainedModel model) {
        List<String> classes = model.classes();
        if (classes.isEmpty()) {
            return OutputColumns.predictions(model);
        }
        boolean numbered = isNumbered(classes);
        return outputs -> {
            int best = EvaluationSums.mostProbable(outputs);
            Object prediction = best < 0 ? null : numbered ? (Object) best : classes.get(best);
            return new Object[] {prediction, Seqs.wrapping(outputs)};
        };
    }

    /** Whether the classes are called 0, 1, ... */
    private static boolean isNumbered(List<String> classes) {
        for (int c = 0; c < classes.size(); c++) {
            if (!classes.get(c).equals(Integer.toString(c))) {
                return false;
            }
        }
        return true;
    }
}
