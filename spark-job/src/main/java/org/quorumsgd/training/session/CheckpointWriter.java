package org.quorumsgd.training.session;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.engine.CheckpointTimer;
import org.quorumsgd.engine.sharding.ShardsLostException;
import org.quorumsgd.ensemble.RoundRecord;
import org.quorumsgd.ensemble.TrainingLoop;
import org.quorumsgd.selection.Explosion;
import org.quorumsgd.selection.Selection;
import org.quorumsgd.store.Checkpoints;
import org.quorumsgd.training.experiment.Experiment;
import org.quorumsgd.training.workload.WorkerNeeds;
import org.quorumsgd.vector.VectorStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the checkpoints of a run: agents that keep their states where they live, the rest here. */
final class CheckpointWriter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CheckpointWriter.class);

    private final Checkpoints checkpoints;
    private final Exchange exchange;
    private final TrainingLoop loop;
    private final int everyRounds;
    private final double floorSeconds;
    private final CheckpointTimer timer;
    private final Restarts restarts;
    private final Explosion explosion;
    private final boolean followsFaults;
    private final Departures departures;
    /** The executors that have announced their end since the last checkpoint. */
    private final List<String> leaving = new ArrayList<>();

    private final RunClock clock;
    private final boolean writesInBackground;
    private @Nullable BackgroundCheckpoint pending;
    private int lastSaved;

    /** @param hasResumed such a run may fail again soon, so its first checkpoint is not postponed */
    CheckpointWriter(
            Checkpoints checkpoints,
            Exchange exchange,
            Experiment experiment,
            Home home,
            RunClock clock,
            Restarts restarts,
            Explosion explosion,
            boolean hasResumed) {
        Configuration configuration = experiment.configuration();
        this.clock = clock;
        this.writesInBackground = exchange.store() != VectorStore.HEAP
                && experiment
                        .workload()
                        .workers()
                        .filter(WorkerNeeds::prefersFiles)
                        .isPresent();
        this.checkpoints = checkpoints;
        this.exchange = exchange;
        this.loop = exchange.loop();
        this.floorSeconds = configuration.value(Keys.DEADLINE_FLOOR_SECONDS);
        this.everyRounds = configuration.value(Keys.CHECKPOINT_EVERY_ROUNDS);
        this.timer = restarts.timer(new CheckpointTimer(configuration.value(Keys.CHECKPOINT_EVERY_SECONDS)));
        this.restarts = restarts;
        this.explosion = explosion;
        this.followsFaults = !configuration.states(Keys.CHECKPOINT_EVERY_SECONDS);
        this.departures = new Departures(home::isLeaving);
        this.lastSaved = loop.rounds();
        timer.restart();
        restarts.trainsFrom(lastSaved);
        if (writesInBackground && !hasResumed && followsFaults) {

            timer.expect(experiment.workload().workers().orElseThrow().checkpointBytes());
        }
    }

    /**
     * Writes one after this round if enough rounds or seconds have passed, or if an executor is leaving.
     *
     * @throws ShardsLostException if that executor holds slices: to restart now costs no work
     */
    void saveIfDue(MeasuredRound measured, RunTables tables, Selection selection) {
        RoundRecord round = measured.record();
        List<String> announced = departures.after(
                round.reports().stream().map(report -> report.place().executor()));
        leaving.addAll(announced);
        if (pending != null && pending.isDone()) {
            awaitPending();
        }
        boolean isDue =
                followsFaults ? timer.isDue(restarts.secondsBetweenFaults(), measured.roundSeconds()) : timer.isDue();
        if (loop.rounds() % everyRounds == 0 || (pending == null && isDue) || !announced.isEmpty()) {
            clock.during(RunClock.Part.CHECKPOINTS, () -> {
                if (writesInBackground && leaving.isEmpty()) {
                    begin(tables, selection);
                } else {
                    timer.time(() -> trySave(tables, selection));
                }
                return true;
            });
        }
        if (!leaving.isEmpty() && isCurrent()) {
            String executors = String.join(", ", leaving);
            leaving.clear();
            LOG.warn("Wrote a checkpoint after round {}, because executors are leaving: {}", lastSaved, executors);
            if (exchange.store() != VectorStore.HEAP) {
                throw ShardsLostException.planned("Executors are decommissioned: " + executors);
            }
        }
    }

    /** Returns whether the last round is saved, so that a restart would lose no work. */
    boolean isCurrent() {
        return lastSaved == loop.rounds();
    }

    /** Writes one; where that fails the run goes on with the one before, and the log names what could not be written. */
    private void trySave(RunTables tables, Selection selection) {
        try {
            save(tables, selection);
        } catch (IOException e) {
            warn(loop.rounds(), e);
        }
    }

    private void warn(int rounds, IOException failure) {
        LOG.warn(
                "No checkpoint after round {}, but the run continues; --resume would start after round {}. {}",
                rounds,
                lastSaved,
                failure.getMessage());
    }

    private void begin(RunTables tables, Selection selection) {
        awaitPending();
        try {
            pending = new BackgroundCheckpoint(
                    checkpoints, exchange, tables, selection, explosion.numbers(), floorSeconds);
        } catch (IOException e) {
            discard(loop.rounds(), 0, e);
        }
    }

    private void awaitPending() {
        BackgroundCheckpoint written = pending;
        pending = null;
        if (written != null) {
            try {
                timer.wrote(written.begin, written.await());
                lastSaved = written.rounds();
                restarts.saved(lastSaved, written.begin);
            } catch (IOException e) {
                discard(written.rounds(), written.nanos(), e);
            }
        }
    }

    /** @param nanos that the attempt took; a long one postpones the next, and none counts as free */
    private void discard(int rounds, long nanos, IOException failure) {
        checkpoints.discard(rounds);
        timer.wrote(Math.max(nanos, TimeUnit.SECONDS.toNanos(1)));
        warn(rounds, failure);
    }

    /** Completes a checkpoint that is being written, also after a failure of the run. */
    @Override
    public void close() {
        awaitPending();
    }

    /** @throws IOException when it cannot be written; nothing of it is left then */
    void save(RunTables tables, Selection selection) throws IOException {
        awaitPending();
        if (lastSaved > 0 && lastSaved == loop.rounds()) {
            return; // to replace it would leave none for a moment
        }
        try {
            String begun = checkpoints.begin(loop.rounds());
            Map<String, String> vectors = exchange.saveAgents(begun, checkpoints.fence());
            checkpoints.commit(
                    begun,
                    loop.step(),
                    loop.state(),
                    selection,
                    explosion.numbers(),
                    vectors,
                    tables.save(loop.rounds()));
            lastSaved = loop.rounds();
            restarts.saved(lastSaved, System.nanoTime());
        } catch (IOException e) {
            checkpoints.discard(loop.rounds());
            throw e;
        }
    }
}
