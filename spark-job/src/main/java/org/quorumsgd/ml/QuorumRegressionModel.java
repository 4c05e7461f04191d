package org.quorumsgd.ml;

import java.util.List;
import org.apache.spark.ml.linalg.Vector;
import org.apache.spark.ml.param.ParamMap;
import org.apache.spark.ml.regression.RegressionModel;
import org.apache.spark.ml.util.MLReader;
import org.apache.spark.ml.util.MLWritable;
import org.apache.spark.ml.util.MLWriter;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.run.Summary;
import org.quorumsgd.score.OutputColumns;

/** What {@link QuorumRegressor} has trained. */
public final class QuorumRegressionModel extends RegressionModel<Vector, QuorumRegressionModel> implements MLWritable {
    private static final long serialVersionUID = 1L;

    private @Nullable String uid; // no initializer: Spark's constructors ask for it before this class's fields are made
    private final TrainedRun run;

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

    /** How the training went: losses, spread, the hash of the parameters. */
    public Summary summary() {
        return run.summary();
    }

    /** The same as the run's {@code summary.json} has it. */
    public String summaryJson() {
        return run.summaryJson();
    }

    /** Curves of the training, a row a round. */
    public Dataset<Row> rounds() {
        return run.rounds();
    }

    @Override
    public int numFeatures() {
        return Transformation.numFeatures(run.model());
    }

    @Override
    public Dataset<Row> transform(Dataset<?> rows) {
        return Transformation.of(
                rows,
                run.model(),
                getFeaturesCol(),
                transformSchema(rows.schema()),
                List.of(getPredictionCol()),
                OutputColumns.regression());
    }

    /** Of one row; a table goes through {@link #transform}, many rows at a time. */
    @Override
    public double predict(Vector features) {
        return run.model().prediction(Transformation.outputs(run.model(), features)[0]);
    }

    @Override
    public QuorumRegressionModel copy(ParamMap extra) {
        return copyValues(new QuorumRegressionModel(uid(), run), extra).setParent(parent());
    }

    @Override
    public MLWriter write() {
        return new TrainedRunIo.Writer(this, run);
    }

    /** Reads what {@link #write} has written. */
    public static MLReader<QuorumRegressionModel> read() {
        return new TrainedRunIo.Reader<>(QuorumRegressionModel.class, QuorumRegressionModel::new);
    }

    public static QuorumRegressionModel load(String path) {
        return read().load(path);
    }
}
