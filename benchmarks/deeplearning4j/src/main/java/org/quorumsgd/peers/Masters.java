package org.quorumsgd.peers;

import java.util.List;
import java.util.stream.IntStream;
import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.api.java.JavaSparkContext;
import org.deeplearning4j.nn.conf.NeuralNetConfiguration;
import org.deeplearning4j.nn.conf.layers.DenseLayer;
import org.deeplearning4j.nn.conf.layers.OutputLayer;
import org.deeplearning4j.spark.api.TrainingMaster;
import org.deeplearning4j.spark.impl.multilayer.SparkDl4jMultiLayer;
import org.deeplearning4j.spark.impl.paramavg.ParameterAveragingTrainingMaster;
import org.nd4j.linalg.activations.Activation;
import org.nd4j.linalg.dataset.DataSet;
import org.nd4j.linalg.factory.Nd4j;
import org.nd4j.linalg.learning.config.Nesterovs;
import org.quorumsgd.dl4j.spark.QuorumTrainingMaster;

/** One epoch of a perceptron under either training master, with equal minibatches and exchanges, for {@code benchmarks/calls}. */
public final class Masters {
    private static final int WORKERS = 2;
    private static final int BATCH = 50;
    private static final int PERIOD = 5;
    private static final int INPUTS = 64;
    private static final int CLASSES = 10;

    private Masters() {}

    /** Takes {@code quorum} or {@code averaging}, and the number of examples. Prints the seconds of the fit. */
    public static void main(String[] args) {
        TrainingMaster<?, ?> master = args[0].equals("quorum")
                ? new QuorumTrainingMaster.Builder()
                        .agents(WORKERS)
                        .gain(1)
                        .tau(PERIOD)
                        .batchSizePerWorker(BATCH)
                        .build()
                : new ParameterAveragingTrainingMaster.Builder(WORKERS, BATCH)
                        .batchSizePerWorker(BATCH)
                        .averagingFrequency(PERIOD)
                        .build();
        SparkConf settings = new SparkConf().set("spark.ui.enabled", "false");
        try (JavaSparkContext context = new JavaSparkContext("local[" + WORKERS + "]", "masters", settings)) {
            List<DataSet> minibatches = IntStream.range(0, Integer.parseInt(args[1]) / BATCH)
                    .mapToObj(index -> minibatch())
                    .toList();
            JavaRDD<DataSet> data = context.parallelize(minibatches, WORKERS);
            SparkDl4jMultiLayer network = new SparkDl4jMultiLayer(
                    context,
                    new NeuralNetConfiguration.Builder()
                            .updater(new Nesterovs(0.01, 0.9))
                            .activation(Activation.RELU)
                            .list(
                                    new DenseLayer.Builder()
                                            .nIn(INPUTS)
                                            .nOut(256)
                                            .build(),
                                    new OutputLayer.Builder()
                                            .nIn(256)
                                            .nOut(CLASSES)
                                            .activation(Activation.SOFTMAX)
                                            .build())
                            .build(),
                    master);
            long begin = System.nanoTime();
            network.fit(data);
            System.out.println((System.nanoTime() - begin) * 1e-9);
            master.deleteTempFiles(context);
        }
    }

    private static DataSet minibatch() {
        float[][] labels = new float[BATCH][CLASSES];
        IntStream.range(0, BATCH).forEach(row -> labels[row][row % CLASSES] = 1);
        return new DataSet(Nd4j.rand(BATCH, INPUTS), Nd4j.createFromArray(labels));
    }
}
