package org.quorumsgd.training.plan;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.SparkConf;
import org.quorumsgd.config.AgentPlacement;
import org.quorumsgd.config.ChosenSetting;
import org.quorumsgd.config.DeadlineAction;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Notice;
import org.quorumsgd.config.Problems;
import org.quorumsgd.engine.Decommissioning;
import org.quorumsgd.platform.resources.GrantedCompute;
import org.quorumsgd.platform.resources.SparkSettings;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.store.RunDirectory;
import org.quorumsgd.store.UnbegunRun;
import org.quorumsgd.training.experiment.Experiment;
import org.quorumsgd.training.preflight.ChosenPlacement;
import org.quorumsgd.training.preflight.MemoryPreflight;

/**
 * One run that can begin: checked as far as that goes without reading the data. Nothing is written yet.
 *
 * @param output directory that the run's directory is in
 * @param id name of the run's directory
 * @param replay of the run whose order of commits is repeated, if one is
 * @param pauseAfter round after which it waits in its checkpoint; {@link #TO_THE_END} for none
 * @param placement of its agents
 * @param choices the settings that were chosen for the user, apart from the placement
 */
public record PlannedRun(
        Experiment experiment,
        org.apache.hadoop.conf.Configuration hadoop,
        String output,
        String id,
        Start start,
        Optional<Replay> replay,
        long pauseAfter,
        ChosenPlacement placement,
        List<ChosenSetting> choices) {
    static final long TO_THE_END = Long.MAX_VALUE;

    /** What the run finds in the place of its directory. */
    public enum Start {
        NEW,
        /** An attempt may have been killed before it wrote its manifest. */
        AGAIN,
        RESUMED
    }

    public boolean resumed() {
        return start == Start.RESUMED;
    }

    public PlannedRun upTo(long round) {
        return new PlannedRun(experiment, hadoop, output, id, start, replay, round, placement, choices);
    }

    /** The same after its first round. */
    public PlannedRun begun() {
        return new PlannedRun(experiment, hadoop, output, id, Start.RESUMED, replay, pauseAfter, placement, choices);
    }

    public PlannedRun placed(ChosenPlacement other) {
        return new PlannedRun(experiment, hadoop, output, id, start, replay, pauseAfter, other, choices);
    }

    /** Returns the choices, and the placement unless it is stated. */
    public List<ChosenSetting> choicesWithPlacement() {
        return experiment.configuration().value(Keys.PLACEMENT) == AgentPlacement.AUTO
                ? Stream.concat(choices.stream(), Stream.of(placement.setting()))
                        .toList()
                : choices;
    }

    public MemoryPreflight memory() {
        return MemoryPreflight.of(experiment, placement).writingTo(output, hadoop);
    }

    /** Adds a problem for whatever Spark, as it is asked for, grants too little of. */
    public void checkGranted(Problems problems) {
        memory().check(problems);
        if (experiment.workload().agentMemory().nativeBytes() > 0) {
            GrantedCompute.of(SparkSettings.current()).check(problems);
        }
        placement.check(problems);
        FreeSpace.of(experiment, hadoop, output).check(problems);
    }

    /** What a run says before it begins: warnings of its configuration, data and cluster, and what computes here. */
    public List<Notice> announcements() {
        List<Notice> lines = new ArrayList<>();
        experiment.configuration().warnings().forEach(warning -> lines.add(Notice.warning(warning)));
        warnings().forEach(warning -> lines.add(Notice.warning(warning)));
        lines.addAll(experiment.workload().enable());
        return lines;
    }

    /** What is doubtful about the data, and what Spark, as it is asked for, grants too little of or cannot do. */
    public List<String> warnings() {
        MemoryPreflight memory = memory();
        List<String> warnings = new ArrayList<>(experiment.workload().warnings());
        warnings.addAll(memory.warnings());
        FreeSpace.of(experiment, hadoop, output).warning().ifPresent(warnings::add);
        Decommissioning.warning(SparkSettings.current()).ifPresent(warnings::add);
        if (experiment.configuration().value(Keys.MODEL_PYTHON).isEmpty()) { // whose further cores prepare minibatches
            warnings.addAll(GrantedCompute.of(SparkSettings.current()).warnings());
        }
        if (memory.granted().local() && experiment.deadline().action() == DeadlineAction.SPECULATE) {
            warnings.add(
                    Keys.DEADLINE_ACTION.name() + " = speculate acts like wait, because all agents are in one JVM");
        }
        return warnings;
    }

    public boolean isDone() throws IOException {
        return resumed() && existingDirectory().manifest().status() == RunStatus.DONE;
    }

    /** Returns whether nothing is left to do, not even a final training on all rows. */
    public boolean isComplete() throws IOException {
        return resumed() && RecordedRun.of(existingDirectory()).isComplete();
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

    /** The run's directory, made where it is not there yet. */
    public RunDirectory directory() throws IOException {
        return switch (start) {
            case NEW -> RunDirectory.create(hadoop, output, id);
            case AGAIN -> UnbegunRun.orNew(hadoop, output, id);
            case RESUMED -> existingDirectory();
        };
    }

    /** The run's directory once the run has begun. */
    public RunDirectory existingDirectory() throws IOException {
        return RunDirectory.open(hadoop, output, id);
    }
}
