package org.quorumsgd.init;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.apache.spark.SparkConf;
import org.quorumsgd.config.Behaviour;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Notice;
import org.quorumsgd.data.image.ImageDataSet;
import org.quorumsgd.data.image.ImageShape;
import org.quorumsgd.data.image.ImageSurvey;
import org.quorumsgd.network.Architecture;
import org.quorumsgd.network.Presets;
import org.quorumsgd.preflight.ClusterSize;
import org.quorumsgd.preflight.DynamicAllocation;
import org.quorumsgd.preflight.GrantedCompute;
import org.quorumsgd.preflight.Processor;
import org.quorumsgd.workload.ImageWorkload;
import org.quorumsgd.workload.NoiseWorkload;

/**
 * The settings that {@code init} chooses for images: the residual preset, trained for about as long as two cores need for CIFAR-10 in 25
 * minutes, or less if the data set is small. docs/images.md explains the rules.
 *
 * @param hasGpus whether each agent has a GPU
 */
public record ImageRecipe(ImageSurvey survey, ImageShape shape, int agents, boolean hasGpus) {
    /** The multiply-adds of the forward passes that one agent may spend on training. */
    private static final double BUDGET = 9e12;

    /** A modest GPU is assumed to do so many times the work of a core. This has not been measured. */
    private static final int CORES_OF_A_GPU = 50;

    private static final int FEWEST_EPOCHS = 5;

    /** More epochs than this gain little. From so many on, a network would memorize its images without stronger augmentation. */
    private static final int ENOUGH_EPOCHS = 30;

    /** A small data set gets more epochs, to reach so many steps. */
    private static final int FEWEST_STEPS = 300;

    private static final int USUAL_BATCH = 128;
    private static final int LARGE_DATA_SET = 10_000;
    private static final int MOST_LOCAL_AGENTS = 8;

    /** A cluster grows by one executor for so many training images. */
    private static final int IMAGES_PER_AGENT = 5_000;

    /** Beyond this number, the learning rate no longer grows with the joint minibatch. */
    private static final int MOST_REQUESTED_AGENTS = 16;

    /** Chooses one agent for each core of a machine, or for each executor of a cluster, unless the data set is small. */
    public static ImageRecipe of(ImageSurvey survey, SparkConf spark, Behaviour behaviour, Processor processor) {
        boolean isLocal = spark.get("spark.master", "local").matches("local(\\[.*)?");
        int wanted = isLocal
                ? Math.min(MOST_LOCAL_AGENTS, Runtime.getRuntime().availableProcessors())
                : ClusterSize.askedExecutors(spark);
        if (behaviour.isAtLeast(Behaviour.V4) && DynamicAllocation.isEnabled(spark)) {
            int useful =
                    Math.min(MOST_REQUESTED_AGENTS, survey.dataSet().train().size() / IMAGES_PER_AGENT);
            wanted = Math.max(wanted, Math.min(useful, DynamicAllocation.plannedExecutors(spark)));
        }
        int agents = survey.dataSet().train().size() < LARGE_DATA_SET ? 2 : Math.max(2, wanted);
        boolean hasGpus = behaviour.isAtLeast(Behaviour.V4)
                && processor == Processor.GPU
                && GrantedCompute.of(spark).gpus() > 0;
        return (hasGpus ? IntStream.of(128, 64) : IntStream.of(64))
                .mapToObj(side -> new ImageRecipe(survey, shape(survey, side), agents, hasGpus))
                .filter(recipe -> recipe.affordableEpochs() >= ENOUGH_EPOCHS)
                .findFirst()
                .orElse(new ImageRecipe(survey, shape(survey, 32), agents, hasGpus));
    }

    /** Larger pictures become squares of this side, or strips of the same area if they are more than twice as wide as high. */
    private static ImageShape shape(ImageSurvey survey, int side) {
        if (!survey.isResizable() || (long) survey.height() * survey.width() <= side * side) {
            return new ImageShape(survey.channels(), survey.height(), survey.width());
        }
        double ratio = (double) survey.width() / survey.height();
        int stretch = ratio > 2 || ratio < 0.5 ? 2 : 1;
        return ratio > 1
                ? new ImageShape(survey.channels(), side / stretch, side * stretch)
                : new ImageShape(survey.channels(), side * stretch, side / stretch);
    }

    private double validationFraction() {
        return survey.dataSet().train().size() < LARGE_DATA_SET ? 0.2 : 0.1;
    }

    private double trainingImages() {
        return survey.dataSet().train().size() * (1 - validationFraction());
    }

    private double affordableEpochs() {
        Architecture network = Presets.resnet(
                List.of(shape.input()),
                Keys.MODEL_WIDTH.defaultValue(),
                0,
                survey.dataSet().classes());
        return agents
                * BUDGET
                * (hasGpus ? CORES_OF_A_GPU : 1)
                / (trainingImages() * network.size().multiplyAdds());
    }

    private int batchSize() {
        int most = hasGpus ? USUAL_BATCH : Math.max(32, USUAL_BATCH / agents);
        return Math.min(most, Math.max(8, Integer.highestOneBit((int) (trainingImages() / (10 * agents)))));
    }

    private int epochs() {
        double wanted = Math.min(
                100,
                Math.max(
                        hasGpus ? 2 * ENOUGH_EPOCHS : ENOUGH_EPOCHS,
                        FEWEST_STEPS * agents * batchSize() / trainingImages()));
        return (int) Math.max(FEWEST_EPOCHS, Math.min(wanted, affordableEpochs()));
    }

    /** Mirroring turns one digit or letter into another, and those are mostly grey. */
    private boolean flips() {
        return shape.channels() == 3;
    }

    /** Returns the work of the whole run in images that are trained on. Evaluating an image costs a third of that. */
    public double work() {
        double evaluated = epochs() * (survey.dataSet().train().size() - trainingImages())
                + survey.dataSet().test().size();
        return epochs() * trainingImages() + evaluated / 3;
    }

    /** Returns the same network and minibatches on noise, to measure their speed. */
    public ImageWorkload trial() {
        Configuration configuration =
                ConfigurationLoader.fromText(training() + "data.validation-fraction = 0", "quorum init", List.of());
        return NoiseWorkload.images(configuration, shape, survey.dataSet().classes());
    }

    /** Returns the first line of the configuration and of the terminal. */
    String summary() {
        ImageDataSet dataSet = survey.dataSet();
        return String.format(
                Locale.ROOT,
                "Learns %d classes from %,d images; %,d others are for the test.",
                dataSet.classes(),
                dataSet.train().size(),
                dataSet.test().size());
    }

    /** Returns what the terminal should show. */
    List<String> remarks() {
        List<String> remarks = new ArrayList<>(List.of(summary()));
        survey.dataSet()
                .warnings()
                .forEach(warning -> remarks.add(Notice.warning(warning + ".").toString()));
        remarks.add("Network: resnet on images of " + shape + ", for " + epochs() + " epochs.");
        if (flips()) {
            remarks.add(
                    "Training images are mirrored at random. Set data.flip = false if left and right matter, as in text.");
        }
        return remarks;
    }

    /** Returns the keys of agents, network and optimiser. They leave the coupling to {@link LongRounds}. */
    public String training() {
        return training(Math.min(0.1, jointRate()));
    }

    /** Returns the same keys for QSGD at every step, where at the highest rate an agent goes half of the way to the agents' mean. */
    public String trainingInStep() {
        return training(jointRate()) + String.format(Locale.ROOT, "coupling.gain = %.2f\n", 0.5 / jointRate());
    }

    private double jointRate() {
        return 0.1 * Math.min(4, Math.max(0.5, (double) agents * batchSize() / USUAL_BATCH));
    }

    private String training(double rate) {
        return String.format(Locale.ROOT, """
                agents = %d
                batch-size = %d
                epochs = %d

                # A residual network whose depth follows the size of the images. Twice the width takes about four times as long.
                model { preset = resnet, width = %d, label-smoothing = 0.1, l2 = 0.001 }
                optimiser { name = nesterov, momentum = 0.9 }
                learning-rate.initial = %.3f
                learning-rate { warm-up-epochs = 1, schedule = cosine, over-epochs = ${epochs} }
                # How often the agents exchange follows from the length of the run; quorum check shows it.
                # The run delivers the epoch with the lowest validation loss, and skips the measurements for research.
                selection.keep = best
                probe.every-epochs = 0
                theory.lanczos-steps = 0
                """, agents, batchSize(), epochs(), Keys.MODEL_WIDTH.defaultValue(), rate);
    }

    /** Returns the keys of the images' size, splits and augmentation. */
    public String data() {
        List<String> lines = new ArrayList<>();
        if (survey.isResizable()) {
            lines.add(String.format(
                    Locale.ROOT,
                    "# All images are converted to this size; the first has %d x %d pixels.",
                    survey.height(),
                    survey.width()));
            lines.add("data { channels = " + shape.channels() + ", height = " + shape.height() + ", width = "
                    + shape.width() + " }");
        }
        lines.add("data.validation-fraction = " + validationFraction());
        lines.add("# Augmentation. Turn off what would change an image's class, such as mirroring text.");
        boolean isLong = epochs() >= ENOUGH_EPOCHS;
        lines.add("data { crop-padding = " + shape.smallerSide() / (isLong ? 8 : 14) + ", flip = " + flips()
                + ", erase = " + (isLong ? 0.25 : 0) + ", jitter = " + (isLong ? 0.2 : 0) + " }");
        return String.join("\n", lines) + "\n";
    }
}
