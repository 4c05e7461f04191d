package org.quorumsgd.training.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.commons.math3.util.Precision;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.KeptModel;
import org.quorumsgd.config.Key;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.LongRounds;
import org.quorumsgd.config.ModelPreset;
import org.quorumsgd.config.Notice;
import org.quorumsgd.config.OptimiserName;
import org.quorumsgd.config.ScheduleName;
import org.quorumsgd.config.Setting;
import org.quorumsgd.data.image.ImageDataSet;
import org.quorumsgd.data.image.ImageShape;
import org.quorumsgd.data.image.ImageSurvey;
import org.quorumsgd.model.network.Architecture;
import org.quorumsgd.model.network.Presets;
import org.quorumsgd.platform.resources.Processor;
import org.quorumsgd.training.workload.ImageWorkload;
import org.quorumsgd.training.workload.NoiseWorkload;

/**
 * The settings that {@code init} chooses for images: the residual preset, trained for about as long as two cores need for CIFAR-10 in 25
 * minutes, or less if the data set is small. docs/images.md summarises the rules.
 *
 * @param hasGpus whether each agent has a GPU
 */
public record ImageRecipe(ImageSurvey survey, ImageShape shape, ChosenAgents chosenAgents, boolean hasGpus) {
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
    static final int LARGE_DATA_SET = 10_000;
    /** For the beginning of a chosen key, the keys that it may not go with. If one of them is stated, the choice is left out. */
    private static final Map<String, List<Key<?>>> YIELDS_TO = Map.of(
            "optimiser", List.of(Keys.OPTIMISER_NAME, Keys.ALGORITHM, Keys.CLOCK),
            "learning-rate.initial", List.of(Keys.OPTIMISER_NAME),
            "learning-rate.(warm-up|schedule|over)", List.of(Keys.LEARNING_RATE_SCHEDULE, Keys.ROUNDS),
            "coupling", List.of(Keys.ALGORITHM, Keys.CLOCK, Keys.OPTIMISER_NAME, Keys.LEARNING_RATE_INITIAL));

    static ImageRecipe of(ImageSurvey survey, ClusterFacts cluster, Processor processor) {
        ChosenAgents agents =
                ChosenAgents.forImages(cluster, survey.dataSet().train().size());
        boolean hasGpus = cluster.now().usedBy(processor).hasGpus();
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

    int agents() {
        return chosenAgents.count();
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
        return agents()
                * BUDGET
                * (hasGpus ? CORES_OF_A_GPU : 1)
                / (trainingImages() * network.size().multiplyAdds());
    }

    private int batchSize() {
        int most = hasGpus ? USUAL_BATCH : Math.max(32, USUAL_BATCH / agents());
        return Math.min(most, Math.max(8, Integer.highestOneBit((int) (trainingImages() / (10 * agents())))));
    }

    private int epochs() {
        double wanted = Math.min(
                100,
                Math.max(
                        hasGpus ? 2 * ENOUGH_EPOCHS : ENOUGH_EPOCHS,
                        FEWEST_STEPS * agents() * batchSize() / trainingImages()));
        return (int) Math.max(FEWEST_EPOCHS, Math.min(wanted, affordableEpochs()));
    }

    /** Returns the work of the whole run in images that are trained on. Evaluating an image costs a third of that. */
    double work() {
        double evaluated = epochs() * (survey.dataSet().train().size() - trainingImages())
                + survey.dataSet().test().size();
        return epochs() * trainingImages() + evaluated / 3;
    }

    /** Returns the same network and minibatches on noise, to measure their speed. */
    ImageWorkload trial() {
        Configuration configuration = ConfigurationLoader.from(
                training(Math.min(0.1, jointRate())), List.of(Setting.of(Keys.DATA_VALIDATION_FRACTION, 0.0)));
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
        if (survey.mayBeMirrored()) {
            remarks.add(
                    "Training images are mirrored at random. Set data.flip = false if left and right matter, as in text.");
        } else if (shape.channels() == 3) {
            remarks.add("Training images are not mirrored, because that changes their class.");
        }
        return remarks;
    }

    /** Returns whether the network is the residual preset, which alone the settings of training suit. */
    static boolean isResidual(Configuration stated) {
        return stated.states(Keys.MODEL_PRESET)
                ? stated.value(Keys.MODEL_PRESET) == ModelPreset.RESNET
                : !stated.states(Keys.MODEL_FILE) && !stated.states(Keys.MODEL_HIDDEN);
    }

    /** Returns the settings that go with the stated ones. Without {@link LongRounds}, QSGD pulls half of the way at the highest rate. */
    List<Setting> choices(Configuration stated) {
        boolean hasLongRounds = LongRounds.applies(stated);
        List<Setting> training = new ArrayList<>(training(hasLongRounds ? Math.min(0.1, jointRate()) : jointRate()));
        if (!hasLongRounds) {
            training.add(Setting.of(
                    Keys.COUPLING_GAIN,
                    Precision.round(0.5 / jointRate(), 2),
                    "Agents go half of the way to their mean."));
        }
        // A stated rate may be meant for the algorithm's own optimiser.
        boolean keepsOptimiser = hasLongRounds && !stated.states(Keys.LEARNING_RATE_INITIAL);
        training.removeIf(choice -> !isResidual(stated)
                || YIELDS_TO.entrySet().stream()
                        .anyMatch(rule -> choice.key().name().matches(rule.getKey() + ".*")
                                && rule.getValue().stream()
                                        .filter(key -> !(keepsOptimiser && key.equals(Keys.ALGORITHM)))
                                        .anyMatch(stated::states)));
        if (stated.states(Keys.DATA_VALIDATION_FRACTION) && stated.value(Keys.DATA_VALIDATION_FRACTION) == 0) {
            training.removeIf(choice -> choice.key().equals(Keys.SELECTION_KEEP));
        }
        training.addAll(data());
        return training;
    }

    private double jointRate() {
        return 0.1 * Math.min(4, Math.max(0.5, (double) agents() * batchSize() / USUAL_BATCH));
    }

    private List<Setting> training(double rate) {
        String length = "The minibatch and the length follow from the number of images and the time that they take.";
        String network =
                "A residual network whose depth follows the size of the images. Twice the width takes about four times as long.";
        String optimiser =
                "The usual recipe for it. How often the agents exchange follows from the length of the run; quorum check shows it.";
        String delivery =
                "The run delivers the epoch with the lowest validation loss, and skips the measurements for research.";
        return List.of(
                chosenAgents.setting(),
                Setting.of(Keys.BATCH_SIZE, batchSize(), length),
                Setting.of(Keys.EPOCHS, (double) epochs(), length),
                Setting.of(Keys.MODEL_PRESET, ModelPreset.RESNET, network),
                Setting.of(Keys.MODEL_WIDTH, Keys.MODEL_WIDTH.defaultValue(), network),
                Setting.of(Keys.MODEL_LABEL_SMOOTHING, 0.1, network),
                Setting.of(Keys.MODEL_L2, 0.001, network),
                Setting.of(Keys.OPTIMISER_NAME, OptimiserName.NESTEROV, optimiser),
                Setting.of(Keys.OPTIMISER_MOMENTUM, 0.9, optimiser),
                Setting.of(Keys.LEARNING_RATE_INITIAL, Precision.round(rate, 3), optimiser),
                Setting.of(Keys.LEARNING_RATE_WARM_UP_EPOCHS, 1.0, optimiser),
                Setting.of(Keys.LEARNING_RATE_SCHEDULE, ScheduleName.COSINE, optimiser),
                Setting.following(Keys.LEARNING_RATE_OVER_EPOCHS, Keys.EPOCHS, optimiser),
                Setting.of(Keys.SELECTION_KEEP, KeptModel.BEST, delivery),
                Setting.of(Keys.PROBE_EVERY_EPOCHS, 0.0, delivery),
                Setting.of(Keys.THEORY_LANCZOS_STEPS, 0, delivery));
    }

    /** Returns the images' size, splits and augmentation. */
    private List<Setting> data() {
        List<Setting> choices = new ArrayList<>();
        if (survey.isResizable()) {
            String size = "All images are converted to this size; the first has " + survey.height() + " x "
                    + survey.width() + " pixels.";
            choices.add(Setting.of(Keys.DATA_CHANNELS, Optional.of(shape.channels()), size));
            choices.add(Setting.of(Keys.DATA_HEIGHT, Optional.of(shape.height()), size));
            choices.add(Setting.of(Keys.DATA_WIDTH, Optional.of(shape.width()), size));
        }
        choices.add(Setting.of(
                Keys.DATA_VALIDATION_FRACTION,
                validationFraction(),
                "A small data set needs a larger share to select a model."));
        String augmentation = "Augmentation. Turn off what would change an image's class, such as mirroring text.";
        boolean isLong = epochs() >= ENOUGH_EPOCHS;
        choices.add(Setting.of(Keys.DATA_CROP_PADDING, shape.smallerSide() / (isLong ? 8 : 14), augmentation));
        choices.add(Setting.of(Keys.DATA_FLIP, survey.mayBeMirrored(), augmentation));
        choices.add(Setting.of(Keys.DATA_ERASE, isLong ? 0.25 : 0, augmentation));
        choices.add(Setting.of(Keys.DATA_JITTER, isLong ? 0.2 : 0, augmentation));
        return choices;
    }
}
