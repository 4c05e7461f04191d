package org.quorumsgd.ml;

import java.util.List;
import org.apache.spark.ml.classification.ProbabilisticClassifier;
import org.apache.spark.ml.linalg.Vector;
import org.apache.spark.ml.param.Param;
import org.apache.spark.ml.param.ParamMap;
import org.apache.spark.ml.util.DefaultParamsReader;
import org.apache.spark.ml.util.MLReader;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;

/**
 * Trains a neural network for classification on a DataFrame:
 *
 * <pre>
 *   new QuorumClassifier().setFeaturesCols("age", "plan").setLabelCol("churn").option("agents", 8).fit(rows)
 * </pre>
 *
 * <p>The features are one vector or array column, or several columns of numbers, text, dates and arrays. Every configuration key that
 * controls training is a parameter under its own name. The same rows, keys and seed give the same model as {@code quorum train}.
 */
public final class QuorumClassifier extends ProbabilisticClassifier<Vector, QuorumClassifier, QuorumClassificationModel>
        implements QuorumEstimator {
    private static final long serialVersionUID = 1L;

    // No initializers: Spark's constructors ask for both before this class's own fields are made.
    private @Nullable String uid;
    private Param<?> @Nullable [] all;

    public QuorumClassifier() {
        this(StageUid.random("quorumClassifier"));
    }

    public QuorumClassifier(String uid) {
        this(StageUid.give(uid));
    }

    private QuorumClassifier(StageUid.Waiting uid) {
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
    public QuorumClassifier setFeaturesCols(String... names) {
        clear(featuresCol());
        return option(KeyParams.FEATURES_COLS, names.clone());
    }

    /** Continues from a fitted model (warm start). The key {@code start.from} does the same for a saved one. */
    public QuorumClassifier setInitialModel(QuorumClassificationModel model) {
        return option(KeyParams.INITIAL_MODEL, model);
    }

    /** Sets the column of example weights for training, validation and the metrics. */
    public QuorumClassifier setWeightCol(String name) {
        return option(KeyParams.WEIGHT_COL, name);
    }

    /** Sets the boolean column that is true for the validation rows, which are not trained on. */
    public QuorumClassifier setValidationIndicatorCol(String name) {
        return option(KeyParams.VALIDATION_INDICATOR_COL, name);
    }

    /** Sets a key of the configuration, such as {@code coupling.gain}. */
    public QuorumClassifier option(String key, Object value) {
        KeyParams.set(this, key, value);
        return this;
    }

    @Override
    public StructType transformSchema(StructType schema) {

        return ContributionParams.appended(
                this,
                Schemas.append(
                        schema,
                        List.of(
                                Schemas.vector(getRawPredictionCol(), -1),
                                Schemas.vector(getProbabilityCol(), -1),
                                ClassLabels.field(
                                        getPredictionCol(),
                                        FitColumns.of(this, schema).labelType(schema)))));
    }

    /** Trains a model. Unlike the inherited method, it does not cast the label to a double. */
    @Override
    public QuorumClassificationModel fit(Dataset<?> rows) {
        transformSchema(rows.schema());
        return copyValues(train(rows).setParent(this), ParamMap.empty());
    }

    @Override
    public QuorumClassificationModel train(Dataset<?> rows) {
        TrainedRun run = EstimatorFit.of(this, rows, true);
        return run.namingFeatures(new QuorumClassificationModel(uid(), run));
    }

    @Override
    public QuorumClassifier copy(ParamMap extra) {
        return defaultCopy(extra);
    }

    /** Reads what {@link #write} has written. */
    public static MLReader<QuorumClassifier> read() {
        return new DefaultParamsReader<>();
    }

    public static QuorumClassifier load(String path) {
        return read().load(path);
    }
}
