package org.quorumsgd.ml;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.spark.ml.linalg.Vector;
import org.apache.spark.ml.param.Param;
import org.apache.spark.ml.param.ParamMap;
import org.apache.spark.ml.regression.Regressor;
import org.apache.spark.ml.util.DefaultParamsReader;
import org.apache.spark.ml.util.DefaultParamsWritable;
import org.apache.spark.ml.util.MLReader;
import org.apache.spark.sql.Dataset;
import org.jspecify.annotations.Nullable;

/**
 * A network for numbers, whose coupled agents are trained where the rows are:
 *
 * <pre>
 *   new QuorumRegressor().setFeaturesCol("features").setLabelCol("label").option("agents", 4).option("coupling.gain", 2).fit(rows)
 * </pre>
 *
 * <p>Every key of the configuration that decides how agents learn is a parameter under its own name. The loop is that of
 * {@code quorum train}: the same rows, keys and seed give the same bits.
 */
public final class QuorumRegressor extends Regressor<Vector, QuorumRegressor, QuorumRegressionModel>
        implements DefaultParamsWritable {
    private static final long serialVersionUID = 1L;

    // No initializers: Spark's constructors ask for both before this class's own fields are made.
    private @Nullable String uid;
    private Param<?> @Nullable [] all;

    public QuorumRegressor() {
        this(StageUid.random("quorumRegressor"));
    }

    public QuorumRegressor(String uid) {
        this(StageUid.give(uid));
    }

    private QuorumRegressor(StageUid.Waiting uid) {
        super();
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
        if (all == null) {
            all = Stream.concat(Arrays.stream(super.params()), KeyParams.of(this).stream())
                    .toArray(Param<?>[]::new);
        }
        return all;
    }

    /** Column of how much a row's loss counts in training. */
    public QuorumRegressor setWeightCol(String name) {
        return option(KeyParams.WEIGHT_COL, name);
    }

    /** Column that is true for rows to validate on; they are not trained on. */
    public QuorumRegressor setValidationIndicatorCol(String name) {
        return option(KeyParams.VALIDATION_INDICATOR_COL, name);
    }

    /** Sets a key of the configuration, such as {@code coupling.gain}. */
    public QuorumRegressor option(String key, Object value) {
        KeyParams.set(this, key, value);
        return this;
    }

    /** The parameter of a key, for grids of values. */
    public Param<?> key(String name) {
        return getParam(name);
    }

    @Override
    public QuorumRegressionModel train(Dataset<?> rows) {
        TrainedRun run = EstimatorFit.of(this, rows, getFeaturesCol(), getLabelCol(), List.of("model.loss=squared"));
        return new QuorumRegressionModel(uid(), run);
    }

    @Override
    public QuorumRegressor copy(ParamMap extra) {
        return defaultCopy(extra);
    }

    /** Reads what {@link #write} has written. */
    public static MLReader<QuorumRegressor> read() {
        return new DefaultParamsReader<>();
    }

    public static QuorumRegressor load(String path) {
        return read().load(path);
    }
}
