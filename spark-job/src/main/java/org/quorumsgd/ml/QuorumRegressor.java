package org.quorumsgd.ml;

import java.util.List;
import java.util.Optional;
import java.util.stream.DoubleStream;
import org.apache.spark.ml.linalg.Vector;
import org.apache.spark.ml.param.Param;
import org.apache.spark.ml.param.ParamMap;
import org.apache.spark.ml.regression.Regressor;
import org.apache.spark.ml.util.DefaultParamsReader;
import org.apache.spark.ml.util.MLReader;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.TrainingLoss;
import org.quorumsgd.model.task.Label;
import org.quorumsgd.model.task.Pinball;
import org.quorumsgd.model.task.Regression;
import org.quorumsgd.model.task.Squared;

/**
 * Trains a neural network for regression on a DataFrame:
 *
 * <pre>
 *   new QuorumRegressor().setFeaturesCols("age", "plan").setLabelCol("spending").option("agents", 8).fit(rows)
 * </pre>
 *
 * <p>The features are one vector or array column, or several columns of numbers, text, dates and arrays. Every configuration key that
 * controls training is a parameter under its own name. The same rows, keys and seed give the same model as {@code quorum train}.
 */
public final class QuorumRegressor extends Regressor<Vector, QuorumRegressor, QuorumRegressionModel>
        implements QuorumEstimator {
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
        KeyParams.showDefaults(this);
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
            all = KeyParams.of(this, super.params());
        }
        return all;
    }

    /** Sets several feature columns instead of {@code featuresCol}. In a name, {@code *} matches any letters and {@code !} excludes. */
    public QuorumRegressor setFeaturesCols(String... names) {
        clear(featuresCol());
        return option(KeyParams.FEATURES_COLS, names.clone());
    }

    /** Sets several label columns instead of {@code labelCol}. The model then adds a column of predictions for each. */
    public QuorumRegressor setLabelCols(String... names) {
        clear(labelCol());
        return option(KeyParams.LABEL_COLS, names.clone());
    }

    /** Sets the column that is added to the network's output before the link function, in training and in {@code transform}. */
    public QuorumRegressor setOffsetCol(String name) {
        return option(KeyParams.OFFSET_COL, name);
    }

    /** Sets the column to which the prediction is proportional, with the loss poisson, tweedie or gamma. */
    public QuorumRegressor setExposureCol(String name) {
        return option(KeyParams.EXPOSURE_COL, name);
    }

    /** Continues from a fitted model (warm start). The key {@code start.from} does the same for a saved one. */
    public QuorumRegressor setInitialModel(QuorumRegressionModel model) {
        return option(KeyParams.INITIAL_MODEL, model);
    }

    /** Sets the column of example weights for training, validation and the metrics. */
    public QuorumRegressor setWeightCol(String name) {
        return option(KeyParams.WEIGHT_COL, name);
    }

    /** Sets the boolean column that is true for the validation rows, which are not trained on. */
    public QuorumRegressor setValidationIndicatorCol(String name) {
        return option(KeyParams.VALIDATION_INDICATOR_COL, name);
    }

    /** Sets a key of the configuration, such as {@code coupling.gain}. */
    public QuorumRegressor option(String key, Object value) {
        KeyParams.set(this, key, value);
        return this;
    }

    @Override
    public StructType transformSchema(StructType schema) {
        List<Label> labels = FitColumns.of(this, schema).labels().stream()
                .map(name -> new Label(name, 0, 1))
                .toList();
        boolean ofQuantiles =
                KeyParams.text(this, Keys.MODEL_LOSS.name()).equals(Optional.of(TrainingLoss.QUANTILE.label()));
        List<Double> levels = KeyParams.value(this, Keys.MODEL_QUANTILES.name())
                .map(given -> DoubleStream.of((double[]) given).boxed().toList())
                .orElse(Keys.MODEL_QUANTILES.defaultValue());
        return ContributionParams.appended(
                this,
                Schemas.append(
                        schema,
                        Regression.of(ofQuantiles ? new Pinball(levels) : new Squared(), labels).outputs().stream()
                                .map(output -> DataTypes.createStructField(
                                        getPredictionCol() + output.suffix(), DataTypes.DoubleType, false))
                                .toList()));
    }

    /** Trains a model. Unlike the inherited method, it does not cast the label to a double. */
    @Override
    public QuorumRegressionModel fit(Dataset<?> rows) {
        transformSchema(rows.schema());
        return copyValues(train(rows).setParent(this), ParamMap.empty());
    }

    @Override
    public QuorumRegressionModel train(Dataset<?> rows) {
        TrainedRun run = EstimatorFit.of(this, rows, false);
        return run.namingFeatures(new QuorumRegressionModel(uid(), run));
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
