package org.quorumsgd.ml;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.spark.ml.PredictorParams;
import org.apache.spark.ml.param.shared.HasThresholds;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Key;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.ModelPreset;
import org.quorumsgd.config.Setting;
import org.quorumsgd.config.TrainingLoss;
import org.quorumsgd.predict.StageThresholds;
import org.quorumsgd.training.plan.Draft;
import org.quorumsgd.training.plan.FitRequest;
import org.quorumsgd.training.plan.Planner;

/** The {@link Fit} of a classifier or a regressor. */
final class EstimatorFit {
    private final PredictorParams estimator;
    private final boolean classes;
    private final FitColumns columns;
    private final Fit fit;
    private final String view;

    private EstimatorFit(PredictorParams estimator, Dataset<?> rows, boolean classes) {
        this.estimator = estimator;
        this.classes = classes;
        this.columns = FitColumns.of(estimator, rows.schema());
        boolean isLogged =
                !System.getenv().getOrDefault("MLFLOW_TRACKING_URI", "").isBlank()
                        && !Boolean.FALSE.equals(estimator.getOrDefault(estimator.getParam(Keys.OUTPUT_MLFLOW.name())));
        if ((isLogged || text(Keys.OUTPUT_DIR).isPresent())
                && estimator instanceof HasThresholds own
                && own.isSet(own.thresholds())) {
            throw StageThresholds.refusal(Arrays.toString(own.getThresholds()) + " with "
                    + (isLogged ? Keys.OUTPUT_MLFLOW : Keys.OUTPUT_DIR).name());
        }
        this.fit = new Fit(rows.sparkSession(), Fit.newId(estimator.uid()), text(Keys.OUTPUT_DIR), false);
        this.view = fit.id.replaceAll("\\W", "_");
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
        return new EstimatorFit(estimator, rows, classes).train(rows);
    }

    private TrainedRun train(Dataset<?> rows) {
        checkLoss();
        Optional<ImageFit> images = ImageFit.of(estimator, columns, rows.schema(), classes);
        if (ContributionParams.column(estimator).isPresent() && (images.isPresent() || !savesBackground())) {
            throw InvalidInputException.of("Invalid " + ContributionParams.COL + ": "
                    + KeyParams.text(estimator, ContributionParams.COL).orElseThrow()
                    + " (expected none without model.preset = table and its background rows)");
        }
        // This reports invalid parameters before any job runs.
        Configuration given = images.isPresent() ? request().ofImages() : table().ofTable();
        TrainedRun run = fit.run(
                images.map(each -> each.select(rows)).orElseGet(() -> columns.select(rows, classes)),
                view,
                given,
                (planner, table) ->
                        draft(planner, table, images).request(fit.output().toString(), fit.id),
                TrainedRun::read);
        return images.isPresent() ? run.withLabelType(columns.labelType(rows.schema())) : run;
    }

    private boolean savesBackground() {
        Configuration given = table().ofTable();
        return given.value(Keys.MODEL_PRESET) == ModelPreset.TABLE && given.value(Keys.DATA_BACKGROUND_ROWS) > 0;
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
        return new FitRequest(ConfigurationLoader.settings(KeyParams.assignments(estimator)), classes)
                .with(
                        initialRun()
                                .map(run -> Setting.of(
                                        Keys.START_FROM,
                                        Optional.of(fit.initial().toString())))
                                .stream()
                                .toList());
    }

    private FitRequest table() {
        return request().with(columns.settings()).with(List.of(Setting.of(Keys.DATA_TABLE, Optional.of(view))));
    }

    private Optional<TrainedRun> initialRun() {
        return KeyParams.value(estimator, KeyParams.INITIAL_MODEL).map(model -> {
            if (text(Keys.START_FROM).isPresent()) {
                throw InvalidInputException.of("Invalid " + Keys.START_FROM.name() + ": "
                        + text(Keys.START_FROM).get() + " (expected none, because " + KeyParams.INITIAL_MODEL
                        + " is set)");
            }
            if (model instanceof QuorumModel fitted) {
                return fitted.run();
            }
            throw InvalidInputException.of(
                    "Invalid " + KeyParams.INITIAL_MODEL + ": " + model + " (expected a model that Quorum has fitted)");
        });
    }

    private Draft draft(Planner planner, Dataset<Row> rows, Optional<ImageFit> images) throws IOException {
        Optional<TrainedRun> initial = initialRun();
        if (initial.isPresent()) {
            initial.get().write(fit.temporary(fit.initial()), fit.hadoop);
        }
        if (images.isEmpty()) {
            return planner.draftTable(table(), rows);
        }
        String directory = fit.temporary(new Path(fit.shared(), fit.id + "-images"));
        return planner.draftImages(
                request(),
                images.get().write(rows, directory + "/rows"),
                rows.sparkSession().sparkContext().getConf());
    }

    private Optional<String> text(Key<?> key) {
        return KeyParams.text(estimator, key.name());
    }
}
