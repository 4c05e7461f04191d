package org.quorumsgd.training.session;

import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.Optional;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.engine.sharding.ShardsLostException;
import org.quorumsgd.platform.disk.TemporaryFile;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.platform.driver.Interruption;
import org.quorumsgd.report.Directory;
import org.quorumsgd.run.RoundsTable;
import org.quorumsgd.run.Row;
import org.quorumsgd.run.TableReader;
import org.quorumsgd.store.Checkpoints;
import org.quorumsgd.store.RunDirectory;
import org.quorumsgd.training.plan.PlannedRun;
import org.quorumsgd.training.workload.LoadedWorkload;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Trains a run whose data have been looked at, and returns to its newest checkpoint whenever {@link Restarts} says so.
 */
record RunAttempts(Home home, LoadedWorkload loaded, Interruption interruption, RunConsole console) {
    private static final Logger LOG = LoggerFactory.getLogger(RunAttempts.class);

    /**
     * Does the run, up to its last file.
     *
     * @param lostTask why Spark repeats the task in which the run has begun, if it does
     */
    ExitCode launch(PlannedRun run, Instant start, Optional<String> lostTask) throws IOException {
        run.replay().ifPresent(replay -> replay.checkData(run.experiment().workload(), loaded));
        try (Restarts restarts = new Restarts(interruption::requested)) {
            if (lostTask.isPresent()) {
                Row last = lastRound(run.existingDirectory().files());
                restarts.afterLostTask(
                        lostTask.get(), (int) last.whole(RoundsTable.ROUND), last.number(RoundsTable.WALL_SECONDS));
            }
            PlannedRun attempt = run;
            for (Instant since = start; ; since = Instant.now()) {
                RunDirectory directory = attempt.directory();
                try {
                    // An earlier attempt of the task may have finished the run after Spark gave it up.
                    return attempt.isDone() ? ExitCode.DONE : train(attempt, directory, since, restarts);
                } catch (ShardsLostException lost) {
                    if (!restarts.isDue()) {
                        throw lost;
                    }
                    LOG.warn("{} restarts from its newest checkpoint. {}", run.id(), lost.getMessage());
                    attempt = run.begun();
                }
            }
        }
    }

    /** Returns the last row that a killed run has left, or round 0: an object store shows nothing of a file that was never closed. */
    private static Row lastRound(Directory run) {
        Row last = RoundsTable.SCHEMA.row().set(RoundsTable.ROUND, 0);
        String file = RoundsTable.SCHEMA.name() + ".csv";
        try (InputStream in = run.open(file)) {
            TableReader rows = new TableReader(file, in, RoundsTable.SCHEMA);
            for (Row row = rows.next(); row != null; row = rows.next()) {
                last = row;
            }
        } catch (IOException | InvalidInputException e) {
            LOG.debug("Some lost rounds of {} are not known", run, e);
        }
        return last;
    }

    private ExitCode train(PlannedRun run, RunDirectory directory, Instant start, Restarts restarts)
            throws IOException {
        Configuration configuration = run.experiment().configuration();
        Checkpoints checkpoints = directory.checkpoints(
                run.resumed() ? directory.manifest().start() : start, configuration.value(Keys.CHECKPOINT_KEEP));
        ResumePoint from = run.resumed()
                ? ResumePoint.of(Continuation.of(run, loaded), checkpoints, home, start, restarts)
                : ResumePoint.beginning(start);
        try {
            return new TrainingSession(home, run, loaded, directory, checkpoints, from, console, restarts)
                    .run(interruption);
        } catch (Exception e) { // Spark's exceptions are checked but not declared
            TemporaryFile.throwIfUnwritable(e);
            throw e;
        }
    }
}
