package org.quorumsgd.suite;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.ml.classification.MultilayerPerceptronClassificationModel;
import org.apache.spark.ml.classification.MultilayerPerceptronClassifier;
import org.apache.spark.ml.evaluation.MulticlassClassificationEvaluator;
import org.apache.spark.ml.linalg.SQLDataTypes;
import org.apache.spark.ml.linalg.Vectors;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.contender.Contender;
import org.quorumsgd.data.AgentExamples;
import org.quorumsgd.data.Examples;
import org.quorumsgd.features.Input;
import org.quorumsgd.features.InputBatch;
import org.quorumsgd.learning.LearningProblem;
import org.quorumsgd.session.SingleThreadRun;

/**
 * Spark ML's perceptron with the layers of a configuration, on the images that its agents have. The amount {@link #JUDGE} asks for the percentage of
 * test rows that the last model gets wrong. Any other trains so many times, and returns the seconds of one fit.
 */
final class PerceptronContender implements Contender {
    static final int JUDGE = 0;

    private static final String FEATURES = "features";
    private static final String LABEL = "label";

    private final JavaSparkContext context;
    private final MultilayerPerceptronClassifier estimator;
    private final Dataset<Row> training;
    private final Dataset<Row> test;
    private @Nullable MultilayerPerceptronClassificationModel model;

    PerceptronContender(Configuration configuration) {
        context = JobContender.openContext("perceptron");
        LearningProblem problem = SingleThreadRun.of(configuration).problem();
        List<AgentExamples> agents = IntStream.range(0, configuration.value(Keys.AGENTS))
                .mapToObj(agent -> problem.examples().read(agent, problem.probeBatchSize()))
                .toList();
        int pixels = Input.dense(problem.examples().inputs()).size();
        training = rows(context, agents.stream().map(AgentExamples::trainingShare), pixels);
        test = rows(context, agents.stream().map(AgentExamples::test), pixels);
        estimator = new MultilayerPerceptronClassifier()
                .setLayers(Stream.of(
                                List.of(pixels),
                                configuration.value(Keys.MODEL_HIDDEN),
                                List.of(problem.loss().outputs()))
                        .flatMap(List::stream)
                        .mapToInt(Integer::intValue)
                        .toArray());
    }

    private static Dataset<Row> rows(JavaSparkContext context, Stream<Examples> shares, int pixels) {
        float[] image = new float[pixels];
        List<Row> rows = shares.flatMap(share -> IntStream.range(0, share.size())
                        .mapToObj(i -> {
                            share.write(new int[] {i}, new InputBatch(image, Map.of()), new float[1]);
                            return RowFactory.create(
                                    Vectors.dense(IntStream.range(0, pixels)
                                            .mapToDouble(j -> image[j])
                                            .toArray()),
                                    (double) share.target(i));
                        }))
                .toList();
        StructType columns =
                new StructType().add(FEATURES, SQLDataTypes.VectorType()).add(LABEL, DataTypes.DoubleType);
        return SparkSession.builder()
                .sparkContext(context.sc())
                .getOrCreate()
                .createDataFrame(rows, columns)
                .localCheckpoint();
    }

    private static double percentWrong(Dataset<Row> predicted) {
        return 100
                * (1
                        - new MulticlassClassificationEvaluator()
                                .setMetricName("accuracy")
                                .evaluate(predicted));
    }

    @Override
    public String description() {
        return estimator.getClass().getSimpleName() + " on " + training.count() + " rows; " + context.master();
    }

    @Override
    public double run(int amount) {
        if (amount == JUDGE && model != null) {
            return percentWrong(model.transform(test));
        }
        long begin = System.nanoTime();
        for (int i = 0; i < amount; i++) {
            model = estimator.fit(training);
        }
        return (System.nanoTime() - begin) * 1e-9 / amount;
    }

    @Override
    public void close() {
        context.close();
    }
}
