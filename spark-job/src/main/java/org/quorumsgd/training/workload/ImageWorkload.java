package org.quorumsgd.training.workload;

import java.io.Serializable;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import org.apache.spark.api.java.JavaSparkContext;
import org.quorumsgd.backend.ModelInput;
import org.quorumsgd.backend.saved.ModelWriter;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.LongRounds;
import org.quorumsgd.config.Notice;
import org.quorumsgd.config.Problems;
import org.quorumsgd.data.image.AgentImages;
import org.quorumsgd.data.image.Augmentation;
import org.quorumsgd.data.image.DataPlan;
import org.quorumsgd.data.image.DataSettings;
import org.quorumsgd.data.image.DealtImages;
import org.quorumsgd.data.image.ImageDataSet;
import org.quorumsgd.data.image.ImageDataSets;
import org.quorumsgd.data.image.ImageShape;
import org.quorumsgd.data.image.ImageSplit;
import org.quorumsgd.data.image.Normalisation;
import org.quorumsgd.model.learning.LearningProblem;
import org.quorumsgd.model.task.Classification;
import org.quorumsgd.model.task.CrossEntropy;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.platform.io.HadoopFiles;
import org.quorumsgd.run.SplitRule;
import org.quorumsgd.selection.SelectionFigure;

/** A network on labelled images. */
public record ImageWorkload(Configuration configuration, AgentImages images, DataPlan plan, ChosenNetwork network)
        implements Workload, Serializable {
    private static final int SHOWN_CLASSES = 20;

    /** Larger data sets ask for no heap, because they move to the local disk wherever the heap is too small for them. */
    private static final long ON_HEAP = 128L << 20;

    /** @throws InvalidInputException with every problem of data and model */
    public static ImageWorkload prepare(Configuration configuration, org.apache.hadoop.conf.Configuration hadoop) {
        ImageDataSet opened = ImageDataSets.openOnce(DataSettings.of(configuration), hadoop);
        Optional<SplitRule> earlier = EarlierRun.of(configuration, hadoop).flatMap(EarlierRun::split);
        ImageDataSet dataSet = new ImageSplit(configuration, earlier, HadoopFiles.of(hadoop)).applied(opened);
        int used = Math.min(
                dataSet.train().size(),
                configuration.value(Keys.DATA_TRAIN_LIMIT).orElse(Integer.MAX_VALUE));
        long training = Math.round(used * (1 - configuration.value(Keys.DATA_VALIDATION_FRACTION)));
        Configuration coupled =
                configuration.stated().forNetwork(new LongRounds(training, true), OptionalDouble.empty());
        return of(coupled, AgentImages.of(dataSet, coupled), hadoop);
    }

    /** @throws InvalidInputException with every problem of the model and of the dealing of images to agents */
    static ImageWorkload of(
            Configuration configuration, AgentImages images, org.apache.hadoop.conf.Configuration hadoop) {
        Problems problems = new Problems();
        DataPlan plan = problems.attempt(images::plan);
        if (plan != null && plan.validationSize() == 0 && configuration.evaluatesAgents()) {
            problems.invalid(
                    Keys.DATA_VALIDATION_FRACTION.name(),
                    configuration.value(Keys.DATA_VALIDATION_FRACTION),
                    "more, so that at least one of " + plan.trainingSize() + " images is left to evaluate agents on");
        }
        ImageShape shape = images.dataSet().shape();
        ChosenNetwork network = problems.attempt(
                () -> ChosenNetwork.of(configuration, List.of(shape.input()), loss(configuration, images), hadoop)
                        .started(images.dataSet().train().labels().all(), hadoop));
        problems.attempt(() -> Augmentation.of(configuration, shape));
        problems.throwIfAny();
        return new ImageWorkload(
                configuration,
                images,
                Objects.requireNonNull(plan, "plan"),
                Objects.requireNonNull(network, "network"));
    }

    private static NetworkLoss loss(Configuration configuration, AgentImages images) {
        // Three classes have the same metrics as more, and the network has not yet rejected an absurd number of them.
        int classes = Math.min(3, images.dataSet().classes());
        SelectionFigure.check(
                configuration.value(Keys.SELECTION_METRIC),
                Classification.of("label", Collections.nCopies(classes, "")));
        return new CrossEntropy(images.dataSet().classes(), false, configuration.value(Keys.MODEL_LABEL_SMOOTHING));
    }

    @Override
    public int parameters() {
        return network.parameters();
    }

    @Override
    public long examplesPerEpoch() {
        return plan.trainingSize();
    }

    @Override
    public Optional<SplitRule> split() {
        return images.dataSet().rule();
    }

    @Override
    public boolean hasValidationData() {
        return plan.validationSize() > 0;
    }

    @Override
    public boolean hasTestData() {
        return plan.testSize() > 0;
    }

    @Override
    public String description() {
        return String.format(
                Locale.ROOT,
                "%s on %s: %,d parameters, %,d training, %,d validation and %,d test images",
                configuration.value(Keys.MODEL_PRESET).label(),
                images.dataSet().name(),
                parameters(),
                plan.trainingSize(),
                plan.validationSize(),
                plan.testSize());
    }

    @Override
    public Map<String, String> preflight() {
        Map<String, String> rows = new LinkedHashMap<>();
        rows.put(
                "images per agent",
                String.format(
                        Locale.ROOT,
                        "%,d training images, %s",
                        plan.trainingRows(0).length,
                        ByteSizes.text(bytesPerAgent())));
        List<String> classes = images.dataSet().train().labels().all();
        rows.put(
                "classes",
                classes.size() + ": " + String.join(", ", classes.subList(0, Math.min(SHOWN_CLASSES, classes.size())))
                        + (classes.size() > SHOWN_CLASSES ? ", ..." : ""));
        return rows;
    }

    @Override
    public List<String> warnings() {
        return images.dataSet().warnings();
    }

    @Override
    public List<String> doubts() {
        return images.dataSet()
                .doubts(
                        images.split(),
                        configuration.value(Keys.DATA_PIXEL_ORDER).isPresent());
    }

    @Override
    public void verify() {
        images.dataSet().verify();
    }

    @Override
    public MemoryEstimate agentMemory() {
        if (images.dataSet().train().pixelBytes() <= ON_HEAP) {
            return MemoryEstimate.of(parameters(), bytesPerAgent(), network.nativeBytes());
        }
        MemoryEstimate alone = MemoryEstimate.of(parameters(), 0, network.nativeBytes());
        return new MemoryEstimate(alone.heapBytes(), alone.restingBytes(), alone.nativeBytes(), bytesPerAgent());
    }

    private long bytesPerAgent() {
        long held = (long) plan.trainingRows(0).length + plan.validationRows(0).length + plan.testRows(0).length;
        return held
                * images.dataSet().train().pixelType().bytes()
                * images.dataSet().shape().pixels();
    }

    @Override
    public double multiplyAdds() {
        return network.multiplyAdds();
    }

    @Override
    public String device() {
        return network.device();
    }

    @Override
    public List<Notice> enable() {
        return network.enable();
    }

    @Override
    public LoadedWorkload load(JavaSparkContext context, String scratch) {
        return loaded(DataScan.run(context, images));
    }

    @Override
    public LoadedWorkload loadHere() {
        return loaded(DataScan.here(images));
    }

    private LoadedWorkload loaded(DataScan scan) {
        Map<String, String> sha256 = new LinkedHashMap<>(scan.sha256());
        sha256.putAll(network.sha256());
        ModelInput input = new ModelInput.Pixels(
                scan.normalisation(), images.dataSet().shape().pixels());
        Map<String, ModelWriter> files = new LinkedHashMap<>(
                network.files(input, images.dataSet().train().labels().all()));
        split().map(SplitRule::toJson)
                .ifPresent(json -> files.put(SplitRule.FILE, (out, parameters, statistics) -> out.write(json)));
        return new LoadedWorkload(problem(scan.normalisation()), sha256, files, Optional.empty());
    }

    /** What the agents train on, once the training split's statistics are known. */
    public LearningProblem problem(Normalisation normalisation) {
        Augmentation augmentation =
                Augmentation.of(configuration, images.dataSet().shape());
        return new LearningProblem(
                network.network(),
                new DealtImages(images, normalisation, augmentation),
                loss(configuration, images),
                configuration.value(Keys.EVALUATION_BATCH_SIZE),
                configuration.value(Keys.PROBE_BATCH_SIZE));
    }
}
