package org.quorumsgd.session;

import com.fasterxml.jackson.core.JsonProcessingException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.apache.spark.SparkConf;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Key;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Problems;
import org.quorumsgd.experiment.Experiment;
import org.quorumsgd.files.HeldRun;
import org.quorumsgd.files.RunDirectory;
import org.quorumsgd.files.Scratch;
import org.quorumsgd.files.UnbegunRun;
import org.quorumsgd.preflight.ChosenPlacement;
import org.quorumsgd.preflight.GrantedCompute;
import org.quorumsgd.preflight.MemoryPreflight;
import org.quorumsgd.preflight.SparkSettings;
import org.quorumsgd.run.Manifest;
import org.quorumsgd.run.RunStatus;

/**
 * One run that can begin: checked as far as that goes without reading the data. Nothing is written yet.
 *
 * @param output directory that the run's directory is in
 * @param id name of the run's directory
 * @param resumed whether that directory is there already and the run goes on in it
 * @param replay of the run whose order of commits is repeated, if one is
 * @param pauseAfter round after which it waits in its checkpoint; {@link #TO_THE_END} for none
 * @param placement of its agents
 */
public record PlannedRun(
        Experiment experiment,
        org.apache.hadoop.conf.Configuration hadoop,
        String output,
        String id,
        boolean resumed,
        Optional<Replay> replay,
        long pauseAfter,
        ChosenPlacement placement) {
    static final long TO_THE_END = Long.MAX_VALUE;

    /**
     * Finds everything that can be wrong with configuration, data, model and run directory before any work.
     *
     * @param resume whether a run that is there may go on
     * @param replay directory of a run whose order of commits is to be repeated
     * @param problems found before
     * @throws InvalidInputException with all of them
     */
    public static PlannedRun check(
            Configuration configuration,
            org.apache.hadoop.conf.Configuration hadoop,
            String output,
            String id,
            boolean resume,
            Optional<String> replay,
            Problems problems)
            throws IOException {
        Optional<Replay> replayed =
                replay.isEmpty() ? Optional.empty() : Replay.read(hadoop, replay.get(), configuration, problems);
        boolean resumed = checkDirectory(configuration, hadoop, output, id, resume, problems);
        Configuration effective = resumed
                ? ResumePoint.asBegun(RunDirectory.open(hadoop, output, id).manifest(), configuration)
                : replayed.isPresent() && problems.isEmpty()
                        ? ResumePoint.asBegun(replayed.get().manifest(), configuration)
                        : configuration;
        Experiment experiment = problems.attempt(() -> checkExperiment(effective, hadoop, problems));
        if (experiment != null && !resumed) {
            experiment.workload().doubts().forEach(problems::add);
        }
        problems.throwIfAny();
        if (experiment == null) {
            throw new IllegalStateException("no experiment and no problem");
        }
        if (replayed.isPresent()) {
            replayed.get()
                    .checkLength(
                            Math.min(
                                    experiment.plannedRounds(),
                                    configuration.value(Keys.STOP_AFTER_ROUND).orElse(Integer.MAX_VALUE)),
                            problems);
            experiment = experiment.asRecordedIn(replayed.get().manifest());
        }
        if (resumed) {
            Manifest manifest = RunDirectory.open(hadoop, output, id).manifest();
            checkReplay(manifest.replays(), replayed, problems);
            checkLength(manifest, experiment, problems);
            experiment = experiment.asRecordedIn(manifest);
        }
        problems.throwIfAny();
        ChosenPlacement placement = ChosenPlacement.of(experiment, SparkSettings.current());
        return new PlannedRun(experiment, hadoop, output, id, resumed, replayed, TO_THE_END, placement);
    }

    /** Returns the configuration that an existing run has recorded. */
    public static Configuration recorded(org.apache.hadoop.conf.Configuration hadoop, String output, String id)
            throws IOException {
        return ResumePoint.configuration(RunDirectory.open(hadoop, output, id).manifest());
    }

    /** A run that has come to its end has dropped its checkpoints: nothing is left to go on from. */
    private static void checkLength(Manifest manifest, Experiment experiment, Problems problems)
            throws JsonProcessingException {
        Configuration before = ResumePoint.configuration(manifest);
        for (Key<? extends Optional<?>> limit : List.of(Keys.TIME_LIMIT_SECONDS, Keys.STOP_AFTER_ROUND)) {
            if (manifest.status() == RunStatus.DONE
                    && before.value(limit).isPresent()
                    && !before.text(limit).equals(experiment.configuration().text(limit))) {
                problems.invalid(
                        limit.name(),
                        experiment.configuration().text(limit),
                        before.text(limit) + ", with which run " + manifest.runId()
                                + " has ended; a longer one is a new run");
            }
        }
        long done = experiment.length().planned(before);
        if (manifest.status() == RunStatus.DONE && experiment.plannedRounds() > done) {
            problems.invalid(
                    "number of rounds",
                    experiment.plannedRounds(),
                    "at most " + done + ", after which run " + manifest.runId()
                            + " has ended; a longer one is a new run");
        }
    }

    /** A run that was begun as a replay goes on as one, and of the same run. */
    private static void checkReplay(@Nullable String before, Optional<Replay> replay, Problems problems) {
        String now = replay.map(Replay::run).orElse("none");
        String expected = before == null ? "none" : before;
        if (!now.equals(expected)) {
            problems.invalid(Replay.OPTION, now, expected + ", as in the run to resume");
        }
    }

    private static boolean checkDirectory(
            Configuration configuration,
            org.apache.hadoop.conf.Configuration hadoop,
            String output,
            String id,
            boolean resume,
            Problems problems)
            throws IOException {
        boolean resumed = resume && RunDirectory.exists(hadoop, output, id);
        if (resumed) {
            ResumePoint.check(RunDirectory.open(hadoop, output, id).manifest(), configuration, problems);
        } else {
            if (resume) {
                UnbegunRun.clear(hadoop, output, id);
            }
            RunDirectory.check(hadoop, output, id, problems);
        }
        return resumed;
    }

    private static Experiment checkExperiment(
            Configuration configuration, org.apache.hadoop.conf.Configuration hadoop, Problems problems) {
        Experiment experiment = Experiment.prepare(configuration, hadoop);
        checkGranted(experiment, problems);
        return experiment;
    }

    /** Adds a problem for whatever Spark, as it is asked for, grants too little of. */
    public static void checkGranted(Experiment experiment, Problems problems) {
        SparkConf asked = SparkSettings.current();
        MemoryPreflight.of(experiment).check(problems);
        if (experiment.workload().agentMemory().nativeBytes() > 0) {
            GrantedCompute.of(asked).check(problems);
        }
        ChosenPlacement.of(experiment.configuration(), asked).check(problems);
    }

    public PlannedRun upTo(long round) {
        return new PlannedRun(experiment, hadoop, output, id, resumed, replay, round, placement);
    }

    /** The same after its first round. */
    public PlannedRun begun() {
        return new PlannedRun(experiment, hadoop, output, id, true, replay, pauseAfter, placement);
    }

    /** The same as one of many. */
    public PlannedRun ofBatch() throws IOException {
        boolean shared = !new Path(output).getFileSystem(hadoop).getScheme().equals("file");
        ChosenPlacement among = ChosenPlacement.ofBatch(experiment, SparkSettings.current(), shared);
        return new PlannedRun(experiment, hadoop, output, id, resumed, replay, pauseAfter, among);
    }

    public boolean isDone() throws IOException {
        return resumed && existingDirectory().manifest().status() == RunStatus.DONE;
    }

    /** Returns whether nothing is left to do, not even a final training on all rows. */
    public boolean isComplete() throws IOException {
        return resumed && isComplete(hadoop, output, id);
    }

    /** Returns the same for any run that has begun. */
    public static boolean isComplete(org.apache.hadoop.conf.Configuration hadoop, String output, String id)
            throws IOException {
        RunDirectory run = RunDirectory.open(hadoop, output, id);
        return run.manifest().status() == RunStatus.DONE
                && !FinalTraining.isDue(hadoop, run)
                && !new HeldRun(run).isHeld();
    }

    /** Whether its directory is there, as the driver sees it. */
    public boolean hasBegun() throws IOException {
        return RunDirectory.exists(hadoop, output, id);
    }

    /** Whether the whole run is one task. One that repeats another needs the order of its commits at hand. */
    public boolean isOneTask() {
        return replay.isEmpty() && placement.place() == ChosenPlacement.Place.ONE_TASK;
    }

    /** How many like this are begun at a time in a Spark application of these settings. */
    public int atATime(SparkConf conf) {
        return placement.runsAtATime(experiment, conf);
    }

    /** For what this run alone needs while it goes on. */
    public Scratch scratch() throws IOException {
        return Scratch.of(hadoop, output, id);
    }

    /** The run's directory, made where it is not there yet. */
    RunDirectory directory() throws IOException {
        return resumed ? existingDirectory() : RunDirectory.create(hadoop, output, id);
    }

    /** The run's directory once the run has begun. */
    public RunDirectory existingDirectory() throws IOException {
        return RunDirectory.open(hadoop, output, id);
    }
}
