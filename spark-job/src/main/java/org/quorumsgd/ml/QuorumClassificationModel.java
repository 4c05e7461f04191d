package org.quorumsgd.ml;

import java.util.Arrays;
import java.util.List;
import org.apache.spark.ml.classification.ProbabilisticClassificationModel;
import org.apache.spark.ml.linalg.DenseVector;
import org.apache.spark.ml.linalg.Vector;
import org.apache.spark.ml.linalg.Vectors;
import org.apache.spark.ml.param.ParamMap;
import org.apache.spark.ml.util.MLReader;
import org.apache.spark.ml.util.MLWritable;
import org.apache.spark.ml.util.MLWriter;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.run.Summary;
import org.quorumsgd.score.OutputColumns;

/** A classifier that {@link QuorumClassifier} has trained. Its raw predictions are logarithms of probabilities. */
public final class QuorumClassificationModel extends ProbabilisticClassificationModel<Vector, QuorumClassificationModel>
        implements MLWritable {
    private static final long serialVersionUID = 1L;

    private @Nullable String uid; // no initializer: Spark's constructors ask for it before this class's fields are made
    private final TrainedRun run;

    QuorumClassificationModel(String uid, TrainedRun run) {
        this(StageUid.give(uid), run);
    }

    private QuorumClassificationModel(StageUid.Waiting uid, TrainedRun run) {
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

    /** How the training went: errors, losses, spread, the hash of the parameters. */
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

    /** One more than the largest label that was trained on. */
    @Override
    public int numClasses() {
        return Arrays.stream(places()).max().orElse(0) + 1;
    }

    /** The label of each output: one that no training row had has no output. */
    private int[] places() {
        return run.model().classes().stream().mapToInt(Integer::parseInt).toArray();
    }

    private static float[] byClass(float[] outputs, int[] places) {
        if (places[places.length - 1] == outputs.length - 1) {
            return outputs;
        }
        float[] all = new float[places[places.length - 1] + 1];
        for (int i = 0; i < outputs.length; i++) {
            all[places[i]] = outputs[i];
        }
        return all;
    }

    @Override
    public int numFeatures() {
        return Transformation.numFeatures(run.model());
    }

    @Override
    public Dataset<Row> transform(Dataset<?> rows) {
        StructType schema = transformSchema(rows.schema());
        boolean raw = !getRawPredictionCol().isEmpty();
        boolean probability = !getProbabilityCol().isEmpty();
        boolean prediction = !getPredictionCol().isEmpty();
        double[] thresholds = isDefined(thresholds()) ? getThresholds() : new double[0];
        int[] places = places();
        if (thresholds.length > 0 && thresholds.length != numClasses()) {
            throw InvalidInputException.of("Invalid thresholds: " + Arrays.toString(thresholds)
                    + " (expected one for each of the " + numClasses() + " classes)");
        }
        OutputColumns columns = (model, given, values) -> {
            float[] outputs = byClass(given, places);
            int next = 0;
            if (raw) {
                values[next++] = Transformation.vector(logarithms(outputs));
            }
            if (probability) {
                values[next++] = Transformation.vector(doubles(outputs));
            }
            if (prediction) {
                values[next] = (double) predicted(outputs, thresholds);
            }
        };
        List<String> names = List.of(getRawPredictionCol(), getProbabilityCol(), getPredictionCol());
        return Transformation.of(rows, run.model(), getFeaturesCol(), schema, names, columns);
    }

    /** The class with the largest ratio of probability and threshold, as Spark ML has it. */
    private static int predicted(float[] probabilities, double[] thresholds) {
        if (thresholds.length == 0) {
            return EvaluationSums.mostProbable(probabilities);
        }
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

    /** Of one row; a table goes through {@link #transform}, many rows at a time. */
    @Override
    public Vector predictRaw(Vector features) {
        return Vectors.dense(logarithms(byClass(Transformation.outputs(run.model(), features), places())));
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

    @Override
    public MLWriter write() {
        return new TrainedRunIo.Writer(this, run);
    }

    /** Reads what {@link #write} has written. */
    public static MLReader<QuorumClassificationModel> read() {
        return new TrainedRunIo.Reader<>(QuorumClassificationModel.class, QuorumClassificationModel::new);
    }

    public static QuorumClassificationModel load(String path) {
        return read().load(path);
    }
}
