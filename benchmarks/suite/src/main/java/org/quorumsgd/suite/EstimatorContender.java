package org.quorumsgd.suite;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.ml.Pipeline;
import org.apache.spark.ml.PipelineStage;
import org.apache.spark.ml.Predictor;
import org.apache.spark.ml.classification.GBTClassifier;
import org.apache.spark.ml.classification.LogisticRegression;
import org.apache.spark.ml.classification.MultilayerPerceptronClassifier;
import org.apache.spark.ml.evaluation.MulticlassClassificationEvaluator;
import org.apache.spark.ml.feature.OneHotEncoder;
import org.apache.spark.ml.feature.StandardScaler;
import org.apache.spark.ml.feature.StringIndexer;
import org.apache.spark.ml.feature.VectorAssembler;
import org.apache.spark.ml.linalg.SQLDataTypes;
import org.apache.spark.ml.linalg.Vector;
import org.apache.spark.ml.linalg.Vectors;
import org.apache.spark.ml.param.ParamMap;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Choice;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Key;
import org.quorumsgd.config.Keys;
import org.quorumsgd.contender.Contender;
import org.quorumsgd.data.AgentExamples;
import org.quorumsgd.data.Examples;
import org.quorumsgd.features.Input;
import org.quorumsgd.features.InputBatch;
import org.quorumsgd.learning.LearningProblem;
import org.quorumsgd.ml.QuorumClassifier;

/**
 * An estimator on images or on the {@link IncomeTable}, whose features Spark ML has prepared once and keeps in memory. The amount is the question:
 * {@link #JUDGE} tells the percentage of test rows that the last model gets wrong, any other trains and tells the seconds; Quorum for so many
 * epochs, others so many times.
 */
public final class EstimatorContender implements Contender {
    static final int JUDGE = 0;

    private static final int ROWS = 48_842;
    private static final String FEATURES = "features";
    private static final String LABEL = "label";
    private static final int[] HIDDEN = {64, 32};

    private final JavaSparkContext context;
    private final Predictor<Vector, ?, ?> estimator;
    private final Dataset<Row> training;
    private final Dataset<Row> test;
    private org.apache.spark.ml.@Nullable Model<?> model;

    /** @param configuration of Quorum; the others are as they come, the perceptron with the same layers */
    public EstimatorContender(ContenderKind kind, Configuration configuration) {
        context = JobContender.openContext(kind.name());
        SparkSession session = SparkSession.builder().sparkContext(context.sc()).getOrCreate();
        Dataset<Row> people = IncomeTable.of(session, ROWS).cache();
        Dataset<Row> prepared = pipeline().fit(people).transform(people).select(FEATURES, LABEL);
        Dataset<Row>[] parts = prepared.randomSplit(new double[] {0.8, 0.2}, 1);
        training = parts[0].cache();
        test = parts[1].cache();
        training.count();
        int features = test.first().<Vector>getAs(FEATURES).size();
        people.unpersist();
        estimator = switch (kind) {
            case PERCEPTRON ->
                new MultilayerPerceptronClassifier().setLayers(new int[] {features, HIDDEN[0], HIDDEN[1], 2});
            case LOGISTIC_REGRESSION -> new LogisticRegression();
            case BOOSTED_TREES -> new GBTClassifier();
            case QUORUM -> tuned(quorum(configuration), training);
            default -> throw new IllegalArgumentException(kind.name());
        };
    }

    /** Spark ML's perceptron with the layers of a configuration, on the images that its agents have. */
    public EstimatorContender(Configuration configuration) {
        context = JobContender.openContext("perceptron");
        LearningProblem problem = OracleContender.of(configuration).problem();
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

    /** With the minibatch and learning rate that err least on a fifth of the training rows, trained on the rest. */
    private static QuorumClassifier tuned(QuorumClassifier quorum, Dataset<Row> training) {
        Dataset<Row>[] parts = training.randomSplit(new double[] {0.8, 0.2}, 2);
        NavigableMap<Double, QuorumClassifier> byError = new TreeMap<>();
        for (int batch : List.of(64, 128, 256, 512)) {
            for (double rate : List.of(0.03, 0.1)) {
                QuorumClassifier candidate = quorum.copy(ParamMap.empty())
                        .option(Keys.BATCH_SIZE.name(), batch)
                        .option(Keys.LEARNING_RATE_INITIAL.name(), rate);
                byError.putIfAbsent(percentWrong(candidate.fit(parts[0]).transform(parts[1])), candidate);
            }
        }
        return byError.firstEntry().getValue();
    }

    private static double percentWrong(Dataset<Row> predicted) {
        return 100
                * (1
                        - new MulticlassClassificationEvaluator()
                                .setMetricName("accuracy")
                                .evaluate(predicted));
    }

    private static QuorumClassifier quorum(Configuration configuration) {
        QuorumClassifier quorum =
                new QuorumClassifier().option(Keys.MODEL_HIDDEN.name(), List.of(HIDDEN[0], HIDDEN[1]));
        for (Key<?> key : Keys.all()) {
            Object value = configuration.value(key);
            if (quorum.hasParam(key.name()) && !value.equals(key.defaultValue())) {
                quorum.option(key.name(), value instanceof Choice choice ? choice.label() : value);
            }
        }
        return quorum;
    }

    /** What is missing is a category of its own, and numbers have deviation 1. */
    private static Pipeline pipeline() {
        List<String> indexed =
                IncomeTable.TEXTS.stream().map(name -> name + "_index").toList();
        List<String> hot = IncomeTable.TEXTS.stream().map(name -> name + "_hot").toList();
        List<String> all = new ArrayList<>(IncomeTable.NUMBERS);
        all.addAll(hot);
        return new Pipeline().setStages(new PipelineStage[] {
            new StringIndexer().setInputCol(IncomeTable.LABEL).setOutputCol(LABEL),
            new StringIndexer()
                    .setInputCols(words(IncomeTable.TEXTS))
                    .setOutputCols(words(indexed))
                    .setHandleInvalid("keep"),
            new OneHotEncoder().setInputCols(words(indexed)).setOutputCols(words(hot)),
            new VectorAssembler().setInputCols(words(all)).setOutputCol("assembled"),
            new StandardScaler().setInputCol("assembled").setOutputCol(FEATURES).setWithMean(true)
        });
    }

    private static String[] words(List<String> words) {
        return words.toArray(String[]::new);
    }

    @Override
    public String description() {
        String chosen = Stream.of(Keys.BATCH_SIZE.name(), Keys.LEARNING_RATE_INITIAL.name())
                .filter(estimator::hasParam)
                .map(key -> "; " + key + " = " + estimator.getOrDefault(estimator.getParam(key)))
                .collect(Collectors.joining());
        return estimator.getClass().getSimpleName() + " on " + training.count() + " rows; " + context.master() + chosen;
    }

    @Override
    public double run(int amount) {
        if (amount == JUDGE && model != null) {
            return percentWrong(model.transform(test));
        }
        if (estimator instanceof QuorumClassifier quorum) {
            quorum.option(Keys.EPOCHS.name(), (double) amount);
        }
        int fits = estimator instanceof QuorumClassifier ? 1 : amount;
        long begin = System.nanoTime();
        for (int i = 0; i < fits; i++) {
            model = (org.apache.spark.ml.Model<?>) estimator.fit(training);
        }
        return (System.nanoTime() - begin) * 1e-9 / fits;
    }

    @Override
    public void close() {
        context.close();
    }
}
