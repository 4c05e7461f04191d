package org.quorumsgd.ml;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.spark.ml.classification.ProbabilisticClassificationModel;
import org.apache.spark.ml.linalg.DenseVector;
import org.apache.spark.ml.linalg.Vector;
import org.apache.spark.ml.linalg.Vectors;
import org.apache.spark.ml.param.Param;
import org.apache.spark.ml.param.ParamMap;
import org.apache.spark.ml.util.MLReader;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.model.task.Classification;
import org.quorumsgd.score.OutputColumns;

/** A classifier that {@link QuorumClassifier} has trained. Predictions are labels as they were in training, with numbers as doubles. Raw
 * predictions are logarithms of probabilities. */
public final class QuorumClassificationModel extends ProbabilisticClassificationModel<Vector, QuorumClassificationModel>
        implements QuorumModel {
    private static final long serialVersionUID = 1L;

    private @Nullable String uid; // no initializer: Spark's constructors ask for it before this class's fields are made
    private final TrainedRun run;
    private final ClassLabels labels;

    /**
     * Spark Connect lists only models that declare this constructor, and never calls it.
     *
     * @throws UnsupportedOperationException always; a model comes from {@code fit} or {@link #load}
     */
    public QuorumClassificationModel() {
        this("", TrainedRun.none());
    }

    QuorumClassificationModel(String uid, TrainedRun run) {
        this(StageUid.give(uid), run);
    }

    private QuorumClassificationModel(StageUid.Waiting uid, TrainedRun run) {
        super();
        this.run = run;
        this.labels = new ClassLabels(run.model().classes(), run.labelType());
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
    public QuorumClassificationModel setPredContribCol(String name) {
        KeyParams.set(this, ContributionParams.COL, name);
        return this;
    }

    /** Limits that column to the strongest so many contributions of each row, with their names. */
    public QuorumClassificationModel setPredContribTop(int count) {
        KeyParams.set(this, ContributionParams.TOP, count);
        return this;
    }

    /**
     * Returns the label of each place in a probability vector, as a double, boolean, text, local date or instant. If all labels are whole
     * numbers from 0 to 9,999, each is its own place.
     */
    public List<Object> classes() {
        return labels.labels();
    }

    private Classification task() {
        return (Classification) run.model().task();
    }

    /** Returns the label that the decision threshold, precision and recall refer to, if there are two classes. */
    public Optional<Object> positiveClass() {
        return task().classes().size() == 2
                ? Optional.of(classes().get(labels.place(task().positive())))
                : Optional.empty();
    }

    /** Returns the probability from which on the {@link #positiveClass} is predicted, if the fit has set one. The parameter {@code thresholds} overrides it. */
    public Optional<Double> decisionThreshold() {
        return Optional.ofNullable(task().threshold());
    }

    /** Returns the length of a probability vector. */
    @Override
    public int numClasses() {
        return labels.size();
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
        return List.of(
                Schemas.vector(getRawPredictionCol(), getRawPredictionCol().isEmpty() ? -1 : numClasses()),
                Schemas.vector(getProbabilityCol(), getProbabilityCol().isEmpty() ? -1 : numClasses()),
                labels.field(getPredictionCol()));
    }

    @Override
    public Dataset<Row> transform(Dataset<?> rows) {
        return Description.of(this, run, rows.sparkSession())
                .orElseGet(() -> transformation().apply(rows, fields(), outputColumns()));
    }

    private OutputColumns outputColumns() {
        boolean raw = !getRawPredictionCol().isEmpty();
        boolean probability = !getProbabilityCol().isEmpty();
        boolean prediction = !getPredictionCol().isEmpty();
        double[] thresholds = isDefined(thresholds()) ? getThresholds() : new double[0];
        Classification task = task();
        ClassLabels known = labels; // the tasks must not capture this model
        if (thresholds.length > 0 && thresholds.length != numClasses()) {
            throw InvalidInputException.of("Invalid thresholds: " + Arrays.toString(thresholds)
                    + " (expected one for each of the " + numClasses() + " classes)");
        }
        return (model, record, given, base, values) -> {
            float[] outputs = known.arrange(given);
            int next = 0;
            if (raw) {
                values[next++] = Transformation.vector(logarithms(outputs));
            }
            if (probability) {
                values[next++] = Transformation.vector(doubles(outputs));
            }
            if (prediction) {
                int place = thresholds.length > 0 ? predicted(outputs, thresholds) : known.place(task.predict(given));
                values[next] = place < 0 ? null : known.value(place);
            }
        };
    }

    /** The class with the largest ratio of probability and threshold, as Spark ML has it. */
    private static int predicted(float[] probabilities, double[] thresholds) {

        int best = 0;
        for (int c = 1; c < probabilities.length; c++) {
            if (probabilities[c] / thresholds[c] > probabilities[best] / thresholds[best]) {
                best = c;
            }
        }
        return best;
    }

    private static double[] doubles(float[] values) {
        double[] doubles = new double[values.length];
        for (int i = 0; i < values.length; i++) {
            doubles[i] = values[i];
        }
        return doubles;
    }

    private static double[] logarithms(float[] probabilities) {
        double[] logarithms = doubles(probabilities);
        for (int c = 0; c < logarithms.length; c++) {
            logarithms[c] = Math.log(Math.max(logarithms[c], EvaluationSums.SMALLEST_PROBABILITY));
        }
        return logarithms;
    }

    /** Applies the model to one row; {@link #transform} is much faster for many. */
    @Override
    public Vector predictRaw(Vector features) {
        return Vectors.dense(logarithms(labels.arrange(transformation().outputs(features))));
    }

    /** Returns the predicted label if labels are numbers, and otherwise its place in {@link #classes}. */
    @Override
    public double predict(Vector features) {
        return labels.number(
                isDefined(thresholds())
                        ? (int) super.predict(features)
                        : labels.place(task().predict(transformation().outputs(features))));
    }

    @Override
    public Vector raw2probabilityInPlace(Vector raw) {
        double[] values = ((DenseVector) raw).values();
        for (int c = 0; c < values.length; c++) {
            values[c] = Math.exp(values[c]);
        }
        return raw;
    }

    /** Two inherited methods differ in generic types alone, which javac wants settled. */
    @Override
    @SuppressWarnings({"rawtypes", "unchecked"})
    public scala.Tuple3 findSummaryModel() {
        return super.findSummaryModel();
    }

    @Override
    public QuorumClassificationModel copy(ParamMap extra) {
        return copyValues(new QuorumClassificationModel(uid(), run), extra).setParent(parent());
    }

    /** Returns a reader of saved models and of the directories of finished runs. */
    public static MLReader<QuorumClassificationModel> read() {
        return new TrainedRunIo.Reader<>(QuorumClassificationModel.class, QuorumClassificationModel::new);
    }

    public static QuorumClassificationModel load(String path) {
        return read().load(path);
    }
}
