package org.quorumsgd.ml;

import java.util.List;
import org.apache.spark.ml.attribute.NumericAttribute;
import org.apache.spark.ml.linalg.Vector;
import org.apache.spark.ml.param.Param;
import org.apache.spark.ml.param.ParamMap;
import org.apache.spark.ml.regression.RegressionModel;
import org.apache.spark.ml.util.MLReader;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.backend.ModelInput;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.model.task.Regression;
import org.quorumsgd.score.OutputColumns;
import org.quorumsgd.values.ColumnType;

/** A regression model that {@link QuorumRegressor} has trained. */
public final class QuorumRegressionModel extends RegressionModel<Vector, QuorumRegressionModel> implements QuorumModel {
    private static final long serialVersionUID = 1L;

    private @Nullable String uid; // no initializer: Spark's constructors ask for it before this class's fields are made
    private final TrainedRun run;

    /**
     * Spark Connect lists only models that declare this constructor, and never calls it.
     *
     * @throws UnsupportedOperationException always; a model comes from {@code fit} or {@link #load}
     */
    public QuorumRegressionModel() {
        this("", TrainedRun.none());
    }

    QuorumRegressionModel(String uid, TrainedRun run) {
        this(StageUid.give(uid), run);
    }

    private QuorumRegressionModel(StageUid.Waiting uid, TrainedRun run) {
        super();
        this.run = run;
    }

    @Override
    public String uid() {
        if (uid == null) {
            uid = StageUid.take();
        }
        return uid;
    }

    @Override
    public Param<?>[] params() {
        return Description.addedTo(this, super.params());
    }

    @Override
    public TrainedRun run() {
        return run;
    }

    private Transformation transformation() {
        return new Transformation(run, getFeaturesCol(), ContributionParams.column(this));
    }

    /** Makes {@link #transform} add a vector with each feature's contribution to the prediction, followed by the base value. */
    public QuorumRegressionModel setPredContribCol(String name) {
        KeyParams.set(this, ContributionParams.COL, name);
        return this;
    }

    /** Limits that column to the strongest so many contributions of each row, with their names. */
    public QuorumRegressionModel setPredContribTop(int count) {
        KeyParams.set(this, ContributionParams.TOP, count);
        return this;
    }

    @Override
    public int numFeatures() {
        return transformation().numFeatures();
    }

    @Override
    public StructType transformSchema(StructType schema) {
        return transformation().schema(schema, fields());
    }

    private List<StructField> fields() {
        if (getPredictionCol().isEmpty()) {
            return List.of(ClassLabels.field("", ColumnType.NUMBER));
        }
        boolean hasOffset = run.model().input() instanceof ModelInput.Columns table
                && table.preparation().offset().isPresent();
        return task().outputs().stream()
                .map(output -> NumericAttribute.defaultAttr()
                        .withName(getPredictionCol() + output.suffix())
                        .toStructField())
                .map(field -> field.copy(field.name(), field.dataType(), hasOffset, field.metadata()))
                .toList();
    }

    private Regression task() {
        return (Regression) run.model().task();
    }

    @Override
    public Dataset<Row> transform(Dataset<?> rows) {
        return Description.of(this, run, rows.sparkSession())
                .orElseGet(() -> transformation().apply(rows, fields(), OutputColumns.regression(task())));
    }

    /** Returns the point prediction for one row, whose last value is the offset or exposure if there is one; {@link #transform} is much faster for many. */
    @Override
    public double predict(Vector features) {
        Regression task = task();
        if (task.labels().size() > 1) {
            throw InvalidInputException.of("Invalid number of labels: "
                    + task.labels().size() + " (expected 1 for predict; transform predicts several)");
        }
        float[] outputs = transformation().outputs(features);
        double base = run.model()
                .input()
                .exactOffset()
                .map(offset -> offset.base(features.apply(offset.place())))
                .orElse(0.0);
        return task.predict(outputs, base)[task.centralOutput()];
    }

    @Override
    public QuorumRegressionModel copy(ParamMap extra) {
        return copyValues(new QuorumRegressionModel(uid(), run), extra).setParent(parent());
    }

    /** Returns a reader of saved models and of the directories of finished runs. */
    public static MLReader<QuorumRegressionModel> read() {
        return new TrainedRunIo.Reader<>(QuorumRegressionModel.class, QuorumRegressionModel::new);
    }

    public static QuorumRegressionModel load(String path) {
        return read().load(path);
    }
}
