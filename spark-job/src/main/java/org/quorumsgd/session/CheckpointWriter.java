package org.quorumsgd.session;

import java.io.IOException;
import java.util.Map;
import org.quorumsgd.ensemble.TrainingLoop;
import org.quorumsgd.files.Checkpoints;
import org.quorumsgd.selection.Selection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the checkpoints of a run: agents that keep their states where they live, the rest here. */
final class CheckpointWriter {
    private static final Logger LOG = LoggerFactory.getLogger(CheckpointWriter.class);

    private final Checkpoints checkpoints;
    private final Exchange exchange;
    private final TrainingLoop loop;
    private int lastSaved;

    CheckpointWriter(Checkpoints checkpoints, Exchange exchange) {
        this.checkpoints = checkpoints;
        this.exchange = exchange;
        this.loop = exchange.loop();
        this.lastSaved = loop.rounds();
    }

    /** Writes one; where that fails the run goes on with the one before, and the log names what could not be written. */
    void trySave(RunTables tables, Selection selection) {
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
            String begun = checkpoints.begin();
            Map<String, String> vectors = exchange.saveAgents(begun);
            checkpoints.commit(begun, loop.step(), loop.state(), selection, vectors, tables.save(loop.rounds()));
            lastSaved = loop.rounds();
        } catch (IOException e) {
            checkpoints.discard();
            throw e;
        }
    }
}
