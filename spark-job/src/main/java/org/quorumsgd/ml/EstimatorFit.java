package org.quorumsgd.ml;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.spark.ml.PredictorParams;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.quorumsgd.config.Behaviour;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Key;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.ModelPreset;
import org.quorumsgd.config.TrainingLoss;
import org.quorumsgd.driver.ExitCode;
import org.quorumsgd.plan.Draft;
import org.quorumsgd.plan.FitRequest;
import org.quorumsgd.plan.PlannedRun;
import org.quorumsgd.plan.Planner;
import org.quorumsgd.session.GuestTraining;

/** One fit of an estimator. It trains as {@code quorum train} does, on a view of the rows that only this fit sees. */
final class EstimatorFit {
    private final PredictorParams estimator;
    private final boolean classes;
    private final FitColumns columns;
    private final String id;
    private final String view;
    private final org.apache.hadoop.conf.Configuration hadoop;
    private final Path temporary;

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
            fit.table().ofTable(); // reports invalid parameters before any job runs
        }
        Dataset<Row> selected =
                images.map(each -> each.select(rows)).orElseGet(() -> fit.columns.select(rows, classes));
        BackgroundFit.announce(fit.id);
        return GuestTraining.run(rows.sparkSession(), BackgroundFit.notes(), training -> {
            training.requireShared(
                    fit.text(Keys.OUTPUT_DIR).map(Path::new).orElse(fit.temporary.getParent()), fit.hadoop);
            Planner planner = training.planner(fit.hadoop);
            planner.processor(
                    images.isPresent() ? fit.request().ofImages() : fit.table().ofTable());
            Dataset<Row> table = training.register(selected, fit.view);
            return images.isPresent()
                    ? fit.train(training, planner, images.get(), table)
                            .withLabelType(fit.columns.labelType(rows.schema()))
                    : fit.train(training, planner, () -> planner.draftTable(fit.table(), table));
        });
    }

    private boolean savesBackground() {
        Configuration given = table().ofTable();
        return given.value(Keys.MODEL_PRESET) == ModelPreset.TABLE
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

    private FitRequest request() {
        return new FitRequest(estimator.uid(), KeyParams.assignments(estimator), classes)
                .with(initialRun().map(run -> Keys.START_FROM.name() + "=" + initialPath()).stream()
                        .toList());
    }

    private FitRequest table() {
        return request().with(columns.assignments()).with(List.of(Keys.DATA_TABLE.name() + "=" + view));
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

    private TrainedRun train(GuestTraining training, Planner planner, ImageFit images, Dataset<Row> rows)
            throws IOException {
        Path shared = text(Keys.OUTPUT_DIR).map(Path::new).orElse(temporary.getParent());
        Path directory = new Path(shared, id + "-images");
        try {
            List<String> source = images.write(rows, directory.toString());
            return train(
                    training,
                    planner,
                    () -> planner.draftImages(
                            request(),
                            source,
                            rows.sparkSession().sparkContext().getConf()));
        } finally {
            directory.getFileSystem(hadoop).delete(directory, true);
        }
    }

    /** @param drafting is called once the initial model, which it may read, has been written */
    private TrainedRun train(GuestTraining training, Planner planner, Supplier<Draft> drafting) throws IOException {
        try {
            Optional<TrainedRun> initial = initialRun();
            if (initial.isPresent()) {
                initial.get().write(initialPath().toString(), hadoop);
            }
            Draft draft = drafting.get();
            Path output = text(Keys.OUTPUT_DIR).isPresent()
                    ? new Path(draft.configuration().value(Keys.OUTPUT_DIR))
                    : temporary;
            complete(training, planner.plan(draft.request(output.toString(), id)));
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
