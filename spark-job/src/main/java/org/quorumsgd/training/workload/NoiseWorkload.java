package org.quorumsgd.training.workload;

import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.ProblemName;
import org.quorumsgd.data.image.AgentImages;
import org.quorumsgd.data.image.ImageDataSet;
import org.quorumsgd.data.image.ImageShape;
import org.quorumsgd.data.image.NoiseImages;
import org.quorumsgd.dl4j.NetworkChoice;
import org.quorumsgd.model.task.CrossEntropy;
import org.quorumsgd.random.RandomStreams;

/** What is trained on where only speed counts: images of noise in the shape of CIFAR-10, or a quadratic. */
public final class NoiseWorkload {
    public static final ImageShape SHAPE = new ImageShape(3, 32, 32);
    public static final int CLASSES = 10;
    private static final int BATCHES_AN_AGENT = 4;
    private static final int TEST_IMAGES = 100;

    private NoiseWorkload() {}

    public static Workload of(Configuration configuration) {
        return configuration.value(Keys.PROBLEM) == ProblemName.QUADRATIC
                ? new QuadraticWorkload(configuration)
                : images(configuration);
    }

    public static ImageWorkload images(Configuration configuration) {
        return images(configuration, SHAPE, CLASSES);
    }

    /** Returns the configuration's network on noise of another shape. */
    public static ImageWorkload images(Configuration configuration, ImageShape shape, int classes) {
        RandomStreams streams = new RandomStreams(configuration.value(Keys.SEED));
        int images = BATCHES_AN_AGENT * configuration.value(Keys.AGENTS) * configuration.value(Keys.BATCH_SIZE);
        ImageDataSet noise = new ImageDataSet(
                "noise",
                new NoiseImages(shape, classes, images, streams),
                new NoiseImages(shape, classes, TEST_IMAGES, streams));
        return ImageWorkload.of(
                configuration, AgentImages.of(noise, configuration), new org.apache.hadoop.conf.Configuration());
    }

    /** Returns the configuration's network as Deeplearning4j's JSON. */
    public static String networkJson(Configuration configuration) {
        return NetworkChoice.json(
                configuration, SHAPE.input(), new CrossEntropy(CLASSES), new org.apache.hadoop.conf.Configuration());
    }
}
