package org.quorumsgd.session;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.engine.CheckpointTimer;
import org.quorumsgd.ensemble.RoundRecord;
import org.quorumsgd.ensemble.TrainingLoop;
import org.quorumsgd.files.Checkpoints;
import org.quorumsgd.selection.Selection;
import org.quorumsgd.sharding.ShardsLostException;
import org.quorumsgd.vector.VectorStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the checkpoints of a run: agents that keep their states where they live, the rest here. */
final class CheckpointWriter {
    private static final Logger LOG = LoggerFactory.getLogger(CheckpointWriter.class);

    private final Checkpoints checkpoints;
    private final Exchange exchange;
    private final TrainingLoop loop;
    private final int everyRounds;
    private final CheckpointTimer timer;
    private final Departures departures;
    /** The executors that have announced their end since the last checkpoint. */
    private final List<String> leaving = new ArrayList<>();

    private int lastSaved;

    CheckpointWriter(Checkpoints checkpoints, Exchange exchange, Configuration configuration, Home home) {
        this.checkpoints = checkpoints;
        this.exchange = exchange;
        this.loop = exchange.loop();
        this.everyRounds = configuration.value(Keys.CHECKPOINT_EVERY_ROUNDS);
        this.timer = new CheckpointTimer(configuration.value(Keys.CHECKPOINT_EVERY_SECONDS));
        this.departures = new Departures(home::isLeaving);
        this.lastSaved = loop.rounds();
    }

    /**
     * Writes one after this round if enough rounds or seconds have passed, or if an executor is leaving.
     *
     * @throws ShardsLostException if that executor holds slices: to restart now costs no work
     */
    void saveIfDue(RoundRecord round, RunTables tables, Selection selection) {
        List<String> announced = departures.after(
                round.reports().stream().map(report -> report.place().executor()));
        leaving.addAll(announced);
        if (loop.rounds() % everyRounds == 0 || timer.isDue() || !announced.isEmpty()) {
            timer.time(() -> trySave(tables, selection));
        }
        if (!leaving.isEmpty() && isCurrent()) {
            String executors = String.join(", ", leaving);
            leaving.clear();
            LOG.warn("Wrote a checkpoint after round {}, because executors are leaving: {}", lastSaved, executors);
            if (exchange.store() != VectorStore.HEAP) {
                throw new ShardsLostException("Executors with slices are leaving: " + executors);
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
            LOG.warn(
                    "No checkpoint after round {}, but the run continues; --resume would start after round {}. {}",
                    loop.rounds(),
                    lastSaved,
                    e.getMessage());
        }
    }

    /** @throws IOException when it cannot be written; nothing of it is left then */
    void save(RunTables tables, Selection selection) throws IOException {
        if (lastSaved > 0 && lastSaved == loop.rounds()) {
            return; // to replace it would leave none for a moment
        }
        try {
            String begun = checkpoints.begin(loop.rounds());
            Map<String, String> vectors = exchange.saveAgents(begun);
            checkpoints.commit(begun, loop.step(), loop.state(), selection, vectors, tables.save(loop.rounds()));
            lastSaved = loop.rounds();
        } catch (IOException e) {
            checkpoints.discard(loop.rounds());
            throw e;
        }
    }
}
