package org.quorumsgd.peers;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.Supplier;
import java.util.zip.GZIPInputStream;
import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaSparkContext;
import org.deeplearning4j.nn.conf.ComputationGraphConfiguration;
import org.deeplearning4j.nn.conf.NeuralNetConfiguration;
import org.deeplearning4j.nn.conf.layers.BatchNormalization;
import org.deeplearning4j.nn.conf.layers.DenseLayer;
import org.deeplearning4j.nn.conf.layers.EmbeddingLayer;
import org.deeplearning4j.nn.conf.layers.Layer;
import org.deeplearning4j.nn.conf.layers.OutputLayer;
import org.deeplearning4j.nn.graph.ComputationGraph;
import org.deeplearning4j.spark.impl.graph.SparkComputationGraph;
import org.nd4j.evaluation.classification.Evaluation;
import org.nd4j.linalg.activations.Activation;
import org.nd4j.linalg.api.ndarray.INDArray;
import org.nd4j.linalg.dataset.DataSet;
import org.nd4j.linalg.factory.Nd4j;
import org.nd4j.linalg.learning.config.Adam;
import org.nd4j.linalg.learning.config.IUpdater;
import org.nd4j.linalg.learning.config.Nesterovs;
import org.quorumsgd.config.Algorithm;
import org.quorumsgd.dl4j.spark.QuorumTrainingMaster;

/** Compares the training master's test loss with that of Deeplearning4j's own {@code fit} on the batch of all agents, at usual and untuned rates. */
public final class MasterLosses {
    private static final int BATCH = 32;
    private static final int EPOCHS = 3;
    private static final int PIXELS = 784;
    private static final int IDS = 300;

    private record Case(String name, Supplier<ComputationGraphConfiguration> network, DataSet training, DataSet test) {}

    private MasterLosses() {}

    /** Takes the directory of Fashion-MNIST, a seed and numbers of agents. */
    public static void main(String[] args) throws IOException {
        long seed = Long.parseLong(args[1]);
        DataSet images = images(Path.of(args[0]), 0, 8192);
        DataSet newImages = images(Path.of(args[0]), 8192, 10_000);
        Random random = new Random(seed);
        List<Case> cases = List.of(
                new Case("batch norm, Adam", () -> perceptron(new Adam(), true, seed), images, newImages),
                new Case("perceptron, Adam", () -> perceptron(new Adam(), false, seed), images, newImages),
                new Case(
                        "perceptron, Nesterovs", () -> perceptron(new Nesterovs(0.05), false, seed), images, newImages),
                new Case(
                        "1 % clicks, ids, Adam",
                        () -> ofClicks(seed), clicks(random, 32_768), clicks(random, 200_000)));
        SparkConf settings = new SparkConf().set("spark.ui.enabled", "false");
        try (JavaSparkContext context = new JavaSparkContext("local[2]", "losses", settings)) {
            for (String agents : List.of(args).subList(2, args.length)) {
                cases.forEach(each -> compare(context, each, Integer.parseInt(agents)));
            }
        }
    }

    private static void compare(JavaSparkContext context, Case given, int agents) {
        ComputationGraph plain = new ComputationGraph(given.network.get());
        plain.init();
        for (int epoch = 0; epoch < EPOCHS; epoch++) {
            given.training.batchBy(agents * BATCH).forEach(plain::fit);
        }
        print(given, agents, "plain", plain);
        for (Algorithm algorithm : List.of(Algorithm.QSGD, Algorithm.SPECTRAL)) {
            QuorumTrainingMaster master = new QuorumTrainingMaster.Builder()
                    .algorithm(algorithm)
                    .agents(agents)
                    .batchSizePerWorker(BATCH)
                    .epochsPerFit(EPOCHS)
                    .build();
            List<DataSet> minibatches = new ArrayList<>();
            given.training.batchBy(1024).forEach(each -> minibatches.add(each.copy()));
            SparkComputationGraph network = new SparkComputationGraph(context, given.network.get(), master);
            print(given, agents, algorithm.name(), network.fit(context.parallelize(minibatches, 2)));
            master.deleteTempFiles(context);
        }
    }

    private static void print(Case given, int agents, String subject, ComputationGraph network) {
        Evaluation classes = new Evaluation();
        INDArray predicted = network.outputSingle(given.test.getFeatures());
        classes.eval(given.test.getLabels(), predicted);
        System.out.printf(
                Locale.ROOT,
                "%-22s %2d agents  %-8s  loss %.4f  accuracy %.3f  class 1 over its share %.2f%n",
                given.name,
                agents,
                subject,
                network.score(given.test),
                classes.accuracy(),
                predicted.mean(0).getDouble(1) / given.test.getLabels().mean(0).getDouble(1));
    }

    private static ComputationGraphConfiguration perceptron(IUpdater updater, boolean hasBatchNorm, long seed) {
        Layer middle = hasBatchNorm
                ? new BatchNormalization.Builder().nIn(128).nOut(128).build()
                : dense(128, 128);
        return graph(updater, seed)
                .addLayer("first", dense(PIXELS, 128), "in")
                .addLayer("middle", middle, "first")
                .addLayer("out", output(128, 10), "middle")
                .build();
    }

    private static ComputationGraphConfiguration ofClicks(long seed) {
        return graph(new Adam(0.01), seed)
                .addLayer(
                        "embedding",
                        new EmbeddingLayer.Builder().nIn(IDS).nOut(4).build(),
                        "in")
                .addLayer("hidden", dense(4, 32), "embedding")
                .addLayer("out", output(32, 2), "hidden")
                .build();
    }

    private static ComputationGraphConfiguration.GraphBuilder graph(IUpdater updater, long seed) {
        return new NeuralNetConfiguration.Builder()
                .seed(seed)
                .updater(updater)
                .activation(Activation.IDENTITY)
                .graphBuilder()
                .addInputs("in")
                .setOutputs("out");
    }

    private static Layer dense(int inputs, int outputs) {
        return new DenseLayer.Builder()
                .nIn(inputs)
                .nOut(outputs)
                .activation(Activation.RELU)
                .build();
    }

    private static Layer output(int inputs, int classes) {
        return new OutputLayer.Builder()
                .nIn(inputs)
                .nOut(classes)
                .activation(Activation.SOFTMAX)
                .build();
    }

    private static DataSet clicks(Random random, int count) {
        float[][] features = new float[count][];
        float[][] labels = new float[count][2];
        for (int row = 0; row < count; row++) {
            int id = (int) Math.pow(IDS, random.nextDouble());
            double logit = 1.5 * Math.sin(7 * id) - 5.3;
            features[row] = new float[] {id};
            labels[row][random.nextDouble() < 1 / (1 + Math.exp(-logit)) ? 1 : 0] = 1;
        }
        return new DataSet(Nd4j.createFromArray(features), Nd4j.createFromArray(labels));
    }

    private static DataSet images(Path directory, int first, int count) throws IOException {
        byte[] pixels = unpacked(directory.resolve("train-images-idx3-ubyte.gz"));
        byte[] classes = unpacked(directory.resolve("train-labels-idx1-ubyte.gz"));
        float[][] features = new float[count][PIXELS];
        float[][] labels = new float[count][10];
        for (int row = 0; row < count; row++) {
            labels[row][classes[8 + first + row]] = 1;
            for (int pixel = 0; pixel < PIXELS; pixel++) {
                features[row][pixel] = Byte.toUnsignedInt(pixels[16 + (first + row) * PIXELS + pixel]) / 255f;
            }
        }
        return new DataSet(Nd4j.createFromArray(features), Nd4j.createFromArray(labels));
    }

    private static byte[] unpacked(Path file) throws IOException {
        try (InputStream in = new GZIPInputStream(Files.newInputStream(file))) {
            return in.readAllBytes();
        }
    }
}
