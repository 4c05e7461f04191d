package org.quorumsgd.ml;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.spark.SparkContext;
import org.apache.spark.ml.PredictorParams;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.quorumsgd.config.Backend;
import org.quorumsgd.config.Behaviour;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.KeptModel;
import org.quorumsgd.config.Key;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.ModelPreset;
import org.quorumsgd.config.Problems;
import org.quorumsgd.config.TrainingLoss;
import org.quorumsgd.driver.ExitCode;
import org.quorumsgd.preflight.ChosenAgents;
import org.quorumsgd.preflight.ClusterSize;
import org.quorumsgd.preflight.DynamicAllocation;
import org.quorumsgd.preflight.Processor;
import org.quorumsgd.reading.TaskErrors;
import org.quorumsgd.session.GpuCheck;
import org.quorumsgd.session.GuestTraining;
import org.quorumsgd.session.PlannedRun;
import org.quorumsgd.workload.Workload;

/** One fit of an estimator. It trains as {@code quorum train} does, on a view of the rows that only this fit sees. */
final class EstimatorFit {
    /** A table with fewer rows has none to spare for validation, and too few to select a model by. */
    private static final int FEWEST_TO_SPLIT = 20;

    private final PredictorParams estimator;
    private final boolean classes;
    private final FitColumns columns;
    private final String id;
    private final String view;
    private final org.apache.hadoop.conf.Configuration hadoop;
    private final Path temporary;
    private final Consumer<String> notes = BackgroundFit.notes();

    private EstimatorFit(PredictorParams estimator, Dataset<?> rows, boolean classes) {
        this.estimator = estimator;
        this.classes = classes;
        this.columns = FitColumns.of(estimator, rows.schema());
        this.id = estimator.uid() + "-" + UUID.randomUUID().toString().substring(0, 8);
        this.view = id.replaceAll("\\W", "_");
        // What a command caches for its runs is keyed by its Hadoop configuration, so each fit has its own.
        this.hadoop = new org.apache.hadoop.conf.Configuration(
                rows.sparkSession().sparkContext().hadoopConfiguration());
        this.temporary = new Path(hadoop.get("hadoop.tmp.dir"), "quorum-" + id);
    }

    /**
     * Trains and returns the finished run.
     *
     * @param classes whether the label's values are classes
     */
    static TrainedRun of(PredictorParams estimator, Dataset<?> rows, boolean classes) {
        if (rows.isStreaming()) {
            throw InvalidInputException.of(
                    "Invalid DataFrame to fit: a stream (expected a batch; a fitted model transforms streams)");
        }
        EstimatorFit fit = new EstimatorFit(estimator, rows, classes);
        fit.checkLoss();
        Optional<ImageFit> images = ImageFit.of(estimator, fit.columns, rows.schema(), classes);
        if (ContributionParams.column(estimator).isPresent() && (images.isPresent() || !fit.savesBackground())) {
            throw InvalidInputException.of("Invalid " + ContributionParams.COL + ": "
                    + KeyParams.text(estimator, ContributionParams.COL).orElseThrow()
                    + " (expected none without model.preset = table and its background rows)");
        }
        if (images.isEmpty()) {
            fit.configuration(false); // reports invalid parameters before any job runs
        }
        Dataset<Row> selected =
                images.map(each -> each.select(rows)).orElseGet(() -> fit.columns.select(rows, classes));
        BackgroundFit.announce(fit.id);
        return GuestTraining.run(rows.sparkSession(), fit.notes, training -> {
            training.requireShared(
                    fit.text(Keys.OUTPUT_DIR).map(Path::new).orElse(fit.temporary.getParent()), fit.hadoop);
            GpuCheck gpus = training.gpuCheck(fit.hadoop);
            Processor processor = gpus.processor(images.map(ImageFit::model).orElseGet(() -> fit.configuration(false)));
            Dataset<Row> table = training.register(selected, fit.view);
            if (images.isPresent()) {
                fit.noteAssumedExecutors(
                        images.get().model(), rows.sparkSession().sparkContext());
                return fit.train(training, images.get(), table, gpus)
                        .withLabelType(fit.columns.labelType(rows.schema()));
            }
            boolean tiny = fit.usesTablePreset()
                    && TaskErrors.unwrapped(() -> table.select().takeAsList(FEWEST_TO_SPLIT))
                                    .size()
                            < FEWEST_TO_SPLIT;
            return fit.train(
                    training,
                    () -> gpus.forNewRun(
                            fit.withAgents(tiny, rows.sparkSession().sparkContext(), processor)));
        });
    }

    private void noteAssumedExecutors(Configuration given, SparkContext context) {
        if (text(Keys.AGENTS).isEmpty() && given.behaviour().isAtLeast(Behaviour.V4)) {
            DynamicAllocation.assumption(context.getConf()).ifPresent(notes);
        }
    }

    private boolean savesBackground() {
        Configuration given = configuration(false);
        return usesTablePreset()
                && given.behaviour().isAtLeast(Behaviour.V3)
                && given.value(Keys.DATA_BACKGROUND_ROWS) > 0;
    }

    private void checkLoss() {
        List<String> fitting = Stream.of(TrainingLoss.values())
                .filter(loss -> loss.isOfClasses() == classes)
                .map(TrainingLoss::label)
                .toList();
        text(Keys.MODEL_LOSS).filter(loss -> !fitting.contains(loss)).ifPresent(loss -> {
            throw InvalidInputException.of("Invalid " + Keys.MODEL_LOSS.name() + ": " + loss + " (expected "
                    + String.join(" or ", fitting)
                    + (classes ? "; QuorumRegressor predicts numbers)" : "; QuorumClassifier predicts classes)"));
        });
    }

    /** Chooses the number of agents, unless the estimator sets it, or sets something that was meant for the general default. */
    private Configuration withAgents(boolean tiny, SparkContext context, Processor processor) {
        Configuration given = configuration(tiny);
        if (text(Keys.AGENTS).isPresent()
                || !given.behaviour().isAtLeast(Behaviour.V3)
                || !given.chosenKeys().contains(Keys.ALGORITHM)) {
            return given;
        }
        Workload table = Workload.prepare(given, hadoop); // the run reuses its statistics pass
        ClusterSize cluster = given.behaviour().isAtLeast(Behaviour.V4)
                ? ClusterSize.planned(context).usedBy(processor).besideVocabularies(table.vocabularyBytes())
                : ClusterSize.of(context);
        ChosenAgents agents = text(Keys.GROUPS).isPresent()
                ? ChosenAgents.of(cluster, table.examplesPerEpoch(), table.parameters(), given.value(Keys.GROUPS))
                : ChosenAgents.of(cluster, table.examplesPerEpoch(), table.parameters());
        try {
            Configuration chosen = configuration(tiny, Keys.AGENTS.name() + "=" + agents.count());
            Workload.prepare(chosen, hadoop);
            noteAssumedExecutors(given, context);
            notes.accept(agents.text());
            return chosen;
        } catch (InvalidInputException e) { // such as a list with a value for each agent
            return given;
        }
    }

    private Configuration configuration(boolean tiny, String... chosen) {
        List<String> keys = new ArrayList<>(List.of(
                Keys.DATA_FORMAT.name() + "=table",
                Keys.DATA_TABLE.name() + "=" + view,
                Keys.DATA_TEST_FRACTION.name() + "=0"));
        keys.addAll(columns.assignments());
        if (usesTablePreset()) {
            keys.add(Keys.MODEL_PRESET.name() + "=" + ModelPreset.TABLE.label());
        }
        if (tiny) {
            keys.add(Keys.SELECTION_KEEP.name() + "=" + KeptModel.LAST.label());
        }
        if (tiny || !usesTablePreset() || columns.validation().isPresent()) {
            keys.add(Keys.DATA_VALIDATION_FRACTION.name() + "=0");
        }
        if (!classes) {
            keys.add(Keys.MODEL_LOSS.name() + "=" + TrainingLoss.SQUARED.label());
        }
        if (initialRun().isPresent()) {
            keys.add(Keys.START_FROM.name() + "=" + initialPath());
        }
        keys.addAll(List.of(chosen));
        keys.addAll(KeyParams.assignments(estimator));
        return ConfigurationLoader.fromText("", estimator.uid(), keys);
    }

    /** The table preset is the default, unless the estimator names another network, its layers, or a backend that lacks the preset. */
    private boolean usesTablePreset() {
        return text(Keys.MODEL_PRESET)
                .map(ModelPreset.TABLE.label()::equals)
                .orElseGet(() -> text(Keys.MODEL_HIDDEN).isEmpty()
                        && text(Keys.MODEL_FILE).isEmpty()
                        && !text(Keys.MODEL_BACKEND).equals(Optional.of(Backend.DL4J.label())));
    }

    private Optional<TrainedRun> initialRun() {
        return KeyParams.value(estimator, KeyParams.INITIAL_MODEL).map(model -> {
            if (text(Keys.START_FROM).isPresent()) {
                throw InvalidInputException.of("Invalid " + Keys.START_FROM.name() + ": "
                        + text(Keys.START_FROM).get() + " (expected none, because " + KeyParams.INITIAL_MODEL
                        + " is set)");
            }
            if (model instanceof QuorumClassificationModel classifier) {
                return classifier.run();
            }
            if (model instanceof QuorumRegressionModel regressor) {
                return regressor.run();
            }
            throw InvalidInputException.of(
                    "Invalid " + KeyParams.INITIAL_MODEL + ": " + model + " (expected a model that Quorum has fitted)");
        });
    }

    private Path initialPath() {
        return new Path(temporary, "initial");
    }

    private TrainedRun train(GuestTraining training, ImageFit images, Dataset<Row> rows, GpuCheck gpus)
            throws IOException {
        Path shared = text(Keys.OUTPUT_DIR).map(Path::new).orElse(temporary.getParent());
        Path directory = new Path(shared, id + "-images");
        try {
            List<String> start = initialRun().map(run -> Keys.START_FROM.name() + "=" + initialPath()).stream()
                    .toList();
            Configuration written =
                    images.write(rows, directory.toString(), hadoop, start, gpus.processor(images.model()));
            return train(training, () -> gpus.forNewRun(written));
        } finally {
            directory.getFileSystem(hadoop).delete(directory, true);
        }
    }

    /** @param plan is called once the initial model, which it may read, has been written */
    private TrainedRun train(GuestTraining training, Supplier<Configuration> plan) throws IOException {
        try {
            Optional<TrainedRun> initial = initialRun();
            if (initial.isPresent()) {
                initial.get().write(initialPath().toString(), hadoop);
            }
            Configuration configuration = plan.get();
            Path output =
                    text(Keys.OUTPUT_DIR).isPresent() ? new Path(configuration.value(Keys.OUTPUT_DIR)) : temporary;
            PlannedRun run = PlannedRun.check(
                    configuration, hadoop, output.toString(), id, false, Optional.empty(), new Problems());
            complete(training, run);
            return TrainedRun.read(new Path(output, id).toString(), hadoop);
        } finally {
            if (text(Keys.OUTPUT_DIR).isEmpty()
                    || KeyParams.value(estimator, KeyParams.INITIAL_MODEL).isPresent()) {
                temporary.getFileSystem(hadoop).delete(temporary, true);
            }
        }
    }

    /** Trains to the end of the run, or throws. */
    static void complete(GuestTraining training, PlannedRun run) throws IOException {
        ExitCode end = training.launch(run);
        if (end == ExitCode.INTERRUPTED) {
            throw new CancellationException();
        }
        if (end != ExitCode.DONE) {
            throw new IllegalStateException("Training has " + end.name().toLowerCase(Locale.ROOT) + ": "
                    + Objects.requireNonNullElse(
                            run.existingDirectory().manifest().failure(), "in the final training"));
        }
    }

    private Optional<String> text(Key<?> key) {
        return KeyParams.text(estimator, key.name());
    }
}
