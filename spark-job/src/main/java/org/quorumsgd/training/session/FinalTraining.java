package org.quorumsgd.training.session;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorumsgd.backend.saved.SavedRun;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.KeptModel;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.ModelPreset;
import org.quorumsgd.config.PeriodRule;
import org.quorumsgd.config.Secrets;
import org.quorumsgd.config.Setting;
import org.quorumsgd.config.SplitBy;
import org.quorumsgd.config.TrainingLoss;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.task.Task;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.run.DeliveredModel;
import org.quorumsgd.run.Manifest;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.run.SplitRule;
import org.quorumsgd.run.Summary;
import org.quorumsgd.store.FinalModelFiles;
import org.quorumsgd.store.HeldRun;
import org.quorumsgd.store.RunDirectory;
import org.quorumsgd.training.plan.PlannedRun;
import org.quorumsgd.training.plan.Planner;
import org.quorumsgd.training.plan.RecordedRun;
import org.quorumsgd.training.plan.Request;
import org.quorumsgd.training.workload.Workload;

/**
 * The training on all rows that {@code selection.refit} asks for. It is an ordinary run inside the first one's directory, and resumes like any.
 *
 * <p>It has no validation rows, so it takes its length and calibration from the run before it. After a split by time, those of the first model
 * reflect a drift that the final one learns. A tuning run then comes between them, which validates on a random part of all rows.
 */
final class FinalTraining {
    /** Does one run to its end. */
    @FunctionalInterface
    interface Launch {
        ExitCode of(PlannedRun run) throws IOException;
    }

    private final PlannedRun first;
    private final Configuration configuration;
    private final RunDirectory directory;

    /** @param first a run that is done */
    FinalTraining(PlannedRun first) throws IOException {
        this.first = first;
        this.configuration = first.experiment().configuration();
        this.directory = first.existingDirectory();
    }

    /** Returns whether a run that is done still lacks its final training. */
    static boolean isDue(PlannedRun done) throws IOException {
        return done.experiment().configuration().value(Keys.SELECTION_REFIT)
                && RecordedRun.of(done.existingDirectory()).lacksFinalTraining();
    }

    /** Returns whether the model in a directory is only a step on the way to the one that its run delivers, or still awaits the gate. */
    static boolean isIntermediate(RunDirectory run) throws IOException {
        Manifest manifest = run.manifest();
        return isInner(run)
                || (manifest.status() == RunStatus.DONE
                        && (new HeldRun(run).isHeld() || RecordedRun.of(run).lacksFinalTraining()));
    }

    /** Returns the id of a run among all of its application, several of which may have a final training. */
    static String uniqueId(RunDirectory run, String id) throws IOException {
        return isInner(run) ? run.path().getParent().getName() + "." + id : id;
    }

    static boolean isInner(RunDirectory run) throws IOException {
        return run.files().isInRunAs(DeliveredModel.TUNING, DeliveredModel.FINAL);
    }

    /** Does what is missing. */
    ExitCode complete(Launch launch, RunLauncher.Approval approval, RunConsole console) throws IOException {
        if (needsTuning() && !isDone(DeliveredModel.TUNING)) {
            console.println(
                    "Tuning on a random split of all rows, for the length and calibration of the final training.");
            ExitCode end = launch.of(tuning());
            if (end != ExitCode.DONE) {
                return end;
            }
        }
        if (!isDone(DeliveredModel.FINAL)) {
            console.println(
                    "Final training on all rows. Its model scores new data, and has no validation or test figures.");
            ExitCode end = launch.of(onAllRows(needsTuning() ? inner(DeliveredModel.TUNING) : directory));
            if (end != ExitCode.DONE) {
                return end;
            }
        }
        if (!approval.isGivenToFinalModel()) {
            return ExitCode.FAILED;
        }
        FinalModelFiles.deliver(directory.files());
        ReportWriter.tryWrite(directory.files()); // again, for the warnings of the inner runs
        EndedRuns.track(directory);
        console.println("The run now has the final model. The figures above describe the first one, in "
                + DeliveredModel.FIRST + "/.");
        return ExitCode.DONE;
    }

    private boolean needsTuning() throws IOException {
        if (hasBegun(DeliveredModel.TUNING) || hasBegun(DeliveredModel.FINAL)) {
            return hasBegun(DeliveredModel.TUNING);
        }
        Workload workload = first.experiment().workload();
        boolean calibrates = configuration.value(Keys.MODEL_LOSS) == TrainingLoss.QUANTILE
                || configuration.value(Keys.SELECTION_THRESHOLD_METRIC).isPresent();
        SplitRule rule = workload.split().orElseThrow();
        // Validation rows that the rule has not drawn come from a split column, and are often the newest ones.
        boolean mayDrift = rule.by() == SplitBy.TIME || (rule.by() != SplitBy.ENTITY && rule.validationFraction() == 0);
        return workload.hasValidationData() && mayDrift && (configuration.selectsByValidation() || calibrates);
    }

    /** Without an identifier it hashes only what is learnt, so that a row stays on its side from night to night. */
    private PlannedRun tuning() throws IOException {
        SplitBy by = configuration.value(Keys.DATA_ID_COLUMN).isPresent() ? SplitBy.RANDOM : SplitBy.FEATURES;
        // A small table needs a larger share to calibrate on.
        double share = first.experiment().workload().examplesPerEpoch() < 5000 ? 0.2 : 0.1;
        List<Setting> keys = new ArrayList<>(List.of(
                Setting.of(Keys.DATA_SPLIT_BY, Optional.of(by)),
                Setting.of(
                        Keys.STOP_AFTER_ROUND,
                        Optional.ofNullable(delivered(directory).stopAfterRound())
                                .map(Math::toIntExact)),
                Setting.of(Keys.DATA_TEST_FRACTION, 0.0),
                Setting.of(Keys.DATA_VALIDATION_FRACTION, share)));
        configuration.value(Keys.DATA_SPLIT_COLUMN).ifPresent(column -> {
            keys.add(Setting.of(Keys.DATA_SPLIT_COLUMN, Optional.empty()));
            keys.add(Setting.of(
                    Keys.DATA_FEATURES,
                    Stream.concat(configuration.value(Keys.DATA_FEATURES).stream(), Stream.of("!" + column))
                            .toList()));
        });
        Optional<String> from = configuration.value(Keys.START_FROM);
        if (from.isPresent()) {
            // Any other earlier model has seen the validation rows.
            keys.add(Setting.of(
                    Keys.START_FROM,
                    SavedRun.openUnfinished(from.get(), first.hadoop(), List.of())
                            .inner(DeliveredModel.TUNING, List.of())
                            .map(earlier -> earlier.directory().path().toString())));
        }
        return plan(DeliveredModel.TUNING, keys);
    }

    /** Plans it with the first run's settings and schedules, up to the epoch of the model that the validated run delivered. */
    private PlannedRun onAllRows(RunDirectory validated) throws IOException {
        DeliveredModel delivered = delivered(validated);
        List<Setting> keys = new ArrayList<>(List.of(
                Setting.of(Keys.DATA_SPLIT_BY, Optional.of(SplitBy.NONE)),
                Setting.of(Keys.EPOCHS, delivered.epoch()),
                Setting.of(Keys.STOP_AFTER_ROUND, Optional.empty()),
                Setting.of(Keys.SELECTION_GROUPS, Objects.requireNonNullElse(delivered.groups(), List.of())),
                Setting.of(Keys.ROUNDS, Optional.empty()),
                Setting.of(Keys.SELECTION_KEEP, KeptModel.LAST),
                Setting.of(Keys.SELECTION_MODELS, 1),
                Setting.of(Keys.SELECTION_PATIENCE, Optional.empty()),
                Setting.of(Keys.SELECTION_THRESHOLD_METRIC, Optional.empty()),
                Setting.of(Keys.EVALUATION_EACH_AGENT, false)));

        if (List.of(PeriodRule.QUADRATIC, PeriodRule.SPREAD)
                .contains(configuration.value(Keys.COUPLING_PERIOD_RULE))) { // early rounds are shorter than the mean
            long period = first.experiment().length().steps(delivered.epoch()) / delivered.round();
            keys.add(Setting.of(Keys.COUPLING_PERIOD, Math.toIntExact(Math.max(1, period))));
        }
        SavedRun saved = SavedRun.openUnfinished(validated.path().toString(), first.hadoop(), List.of())
                .firstRun(List.of());
        if (configuration.value(Keys.DATA_ENTITY_COLUMN).isEmpty()) {
            saved.split()
                    .filter(rule -> rule.by() == SplitBy.ENTITY)
                    .ifPresent(rule -> keys.addAll(ofEntity(rule.columns().get(0), saved)));
        }
        task(validated).flatMap(Task::calibrationSetting).ifPresent(keys::add);
        return plan(DeliveredModel.FINAL, keys);
    }

    /** States an id that the split has found. Without a split its values would give the labels away, so it stays a feature only as a number. */
    private List<Setting> ofEntity(String id, SavedRun validated) {
        List<Column> columns = Objects.requireNonNull(validated.preparation()).columns();
        List<String> features = new ArrayList<>(configuration.value(Keys.DATA_FEATURES));
        List<String> kinds = new ArrayList<>(configuration.value(Keys.DATA_COLUMN_KINDS));
        for (Column column :
                columns.stream().filter(each -> each.name().equals(id)).toList()) {
            boolean isNumber =
                    column.kind() == Column.Kind.NUMBER && configuration.value(Keys.MODEL_PRESET) == ModelPreset.TABLE;
            features.add(column.isCategory() && columns.size() > 1 ? "!" + id : id);
            kinds.removeIf(entry -> entry.startsWith(id + "=") && columns.size() > 1);
            if (isNumber && columns.size() > 1) {
                kinds.add(id + "=number");
            }
        }
        return List.of(
                Setting.of(Keys.DATA_ENTITY_COLUMN, Optional.of(id)),
                Setting.of(Keys.DATA_FEATURES, features),
                Setting.of(Keys.DATA_COLUMN_KINDS, kinds));
    }

    private static DeliveredModel delivered(RunDirectory run) throws IOException {
        return run.summary().map(Summary::delivered).orElseThrow();
    }

    private Optional<Task> task(RunDirectory run) throws IOException {
        SavedRun saved = SavedRun.openUnfinished(run.path().toString(), first.hadoop(), List.of())
                .firstRun(List.of());
        return Optional.ofNullable(saved.preparation()).map(Preprocessing::task);
    }

    private PlannedRun plan(String name, List<Setting> keys) throws IOException {
        task(directory)
                .flatMap(Task::chosenClass)
                .ifPresent(own -> keys.add(Setting.of(Keys.DATA_POSITIVE_CLASS, Optional.of(own))));
        // The first run's last round decides, so that all can be repeated.
        keys.add(Setting.of(Keys.TIME_LIMIT_SECONDS, Optional.empty()));
        keys.add(Setting.of(Keys.SELECTION_REFIT, false));
        if (hasBegun(name)) { // It keeps what it has recorded, apart from the secrets, which a manifest lacks.
            Configuration begun = RecordedRun.configuration(inner(name).manifest());
            Setting.allOf(begun).stream()
                    .filter(setting -> begun.decidesResult(setting.key())
                            && !setting.text().contains(Secrets.MASK))
                    .forEach(keys::add);
        }
        Configuration inner = ConfigurationLoader.from(Setting.allOf(configuration), keys);
        return Planner.withoutGpuCheck(first.hadoop())
                .plan(Request.of(inner, directory.path().toString(), name).resuming());
    }

    private boolean hasBegun(String name) throws IOException {
        return RunDirectory.exists(first.hadoop(), directory.path().toString(), name);
    }

    private boolean isDone(String name) throws IOException {
        return RecordedRun.isDone(directory, name);
    }

    private RunDirectory inner(String name) throws IOException {
        return RunDirectory.open(first.hadoop(), directory.path().toString(), name);
    }
}
