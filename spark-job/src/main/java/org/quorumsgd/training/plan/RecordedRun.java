package org.quorumsgd.training.plan;

import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.quorumsgd.backend.saved.RecordedTable;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.Key;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Problems;
import org.quorumsgd.config.PythonArguments;
import org.quorumsgd.config.Quirk;
import org.quorumsgd.config.Secrets;
import org.quorumsgd.platform.driver.Versions;
import org.quorumsgd.report.RunFiles;
import org.quorumsgd.run.DeliveredModel;
import org.quorumsgd.run.Manifest;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.store.FinalModelFiles;
import org.quorumsgd.store.HadoopDirectory;
import org.quorumsgd.store.HeldRun;
import org.quorumsgd.store.RunDirectory;
import org.quorumsgd.training.experiment.Experiment;

/** What an existing run has recorded, and what a run that resumes or replays it must therefore keep. */
public record RecordedRun(RunDirectory directory, Manifest manifest) {
    public static final String SAME = "as in the run to resume";

    /** Reads the run that a request resumes, if that has begun. */
    static Optional<RecordedRun> resumedBy(Request request, org.apache.hadoop.conf.Configuration hadoop)
            throws IOException {
        return request.resumes() && RunDirectory.exists(hadoop, request.output(), request.id())
                ? Optional.of(of(RunDirectory.open(hadoop, request.output(), request.id())))
                : Optional.empty();
    }

    public static RecordedRun of(RunDirectory directory) throws IOException {
        return new RecordedRun(directory, directory.manifest());
    }

    public Configuration configuration() {
        return configuration(manifest);
    }

    /** Returns whether nothing is left to do, not even a final training on all rows. */
    public boolean isComplete() throws IOException {
        return manifest.status() == RunStatus.DONE && !lacksFinalTraining() && !new HeldRun(directory).isHeld();
    }

    public boolean lacksFinalTraining() throws IOException {
        return configuration().value(Keys.SELECTION_REFIT)
                && !FinalModelFiles.areDelivered(directory.files())
                && !(manifest.quirks().contains(Quirk.FINAL_MODEL_APART) && isDone(directory, DeliveredModel.FINAL));
    }

    /** Returns whether a run inside another is done. */
    public static boolean isDone(RunDirectory outer, String name) throws IOException {
        String file = name + "/" + RunFiles.MANIFEST;
        return outer.files().has(file)
                && Manifest.fromJson(file, outer.files().read(file)).status() == RunStatus.DONE;
    }

    /** Returns the release that began a run, unless it is this one. */
    public static Optional<String> otherRelease(Manifest manifest) {
        return Optional.ofNullable(manifest.begunWith())
                .or(() -> Optional.of(manifest.release()).filter(release -> !release.equals(thisRelease())));
    }

    public static String thisRelease() {
        return Manifest.release(Versions.quorum(), Versions.commit());
    }

    /** Returns what a run has decided about its table, if it has come so far. A final training has moved these files. */
    public Optional<RecordedTable> table() throws IOException {
        return Optional.of(files()).filter(RecordedTable::exist);
    }

    /** Returns where it has done so, or will. */
    RecordedTable files() throws IOException {
        HadoopDirectory first = directory.files().subdirectory(DeliveredModel.FIRST);
        return new RecordedTable(
                first.has(RunFiles.MANIFEST) ? first : directory.files(), configuration(), manifest.quirks());
    }

    /** Adds a problem for each key whose value would give another result than the run had. */
    public static void check(Manifest manifest, Configuration given, String same, Problems problems) {
        Configuration before = configuration(manifest);
        Configuration configuration = asBegun(manifest, given);
        Set<Key<?>> keys = new LinkedHashSet<>(before.keys());
        keys.addAll(configuration.keys());
        for (Key<?> key : keys) {
            Object was = key.equals(Keys.ALGORITHM) ? before.algorithm() : before.value(key);
            Object is = key.equals(Keys.ALGORITHM) ? configuration.algorithm() : configuration.value(key);
            if (before.decidesResult(key)
                    && !was.equals(is)
                    && !masked(key, was).equals(masked(key, is))) {
                problems.invalid(key.name(), configuration.text(key), before.text(key) + ", " + same);
            }
        }
    }

    /** A manifest has no secrets, so they cannot be compared. */
    private static String masked(Key<?> key, Object value) {
        if (!(value instanceof List<?> list)) {
            return Secrets.masked(value.toString());
        }
        List<String> texts = list.stream().map(Object::toString).toList();
        return Secrets.masked(Map.of("", key.equals(Keys.PYTHON_ARGUMENTS) ? PythonArguments.masked(texts) : texts))
                .toString();
    }

    /**
     * Returns the configuration with which a run goes on, in which nothing is chosen anew. A finished run must not pass for one without a setting
     * that it had, so it gets the defaults too, unless they may have changed since.
     */
    public static Configuration asBegun(Manifest manifest, Configuration given) {
        return given.stated()
                .resuming(
                        configuration(manifest),
                        manifest.status() == RunStatus.DONE
                                && otherRelease(manifest).isEmpty());
    }

    /** What the run of the manifest was begun with. */
    public static Configuration configuration(Manifest manifest) {
        return ConfigurationLoader.fromRecord(manifest.configuration(), "manifest.json", List.of());
    }

    /** Adds a problem for whatever a prepared experiment would change in this run. */
    void checkContinuation(Experiment experiment, Optional<Replay> replay, Problems problems) throws IOException {
        checkReplay(replay, problems);
        checkLength(experiment, problems);
        experiment.workload().checkVersions(manifest);
        RecordedData data = new RecordedData(manifest, SAME);
        if (problems.isEmpty() && manifest.status() != RunStatus.DONE && data.needsNoLoading(experiment.workload())) {
            data.require(experiment.workload().tableSha256());
        }
        experiment.workload().checkFunctions(directory);
    }

    /** A run that has come to its end has dropped its checkpoints: nothing is left to go on from. */
    private void checkLength(Experiment experiment, Problems problems) {
        Configuration before = configuration();
        for (Key<? extends Optional<?>> limit : List.of(Keys.TIME_LIMIT_SECONDS, Keys.STOP_AFTER_ROUND)) {
            if (manifest.status() == RunStatus.DONE
                    && !before.text(limit).equals(experiment.configuration().text(limit))) {
                problems.invalid(
                        limit.name(),
                        experiment.configuration().text(limit),
                        before.text(limit) + ", with which run " + manifest.runId()
                                + " has ended; another one is a new run");
            }
        }
        long done = experiment.length().planned(before);
        if (manifest.status() == RunStatus.DONE && experiment.plannedRounds() < done) {
            problems.invalid(
                    "number of rounds",
                    experiment.plannedRounds(),
                    done + ", with which run " + manifest.runId() + " has ended; a shorter one is a new run");
        }
        if (manifest.status() == RunStatus.DONE && experiment.plannedRounds() > done) {
            problems.invalid(
                    "number of rounds",
                    experiment.plannedRounds(),
                    "at most " + done + ", after which run " + manifest.runId()
                            + " has ended; a longer one is a new run");
        }
    }

    /** A run that was begun as a replay goes on as one, and of the same run. */
    private void checkReplay(Optional<Replay> replay, Problems problems) {
        String now = replay.map(Replay::run).orElse("none");
        String expected = Objects.requireNonNullElse(manifest.replays(), "none");
        if (!now.equals(expected)) {
            problems.invalid(Replay.OPTION, now, expected + ", as in the run to resume");
        }
    }
}
