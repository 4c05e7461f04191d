package org.quorumsgd.backend.python;

import java.util.Optional;
import org.quorumsgd.platform.disk.FileVector;
import org.quorumsgd.vector.StoredVector;

/**
 * The initial parameters as {@code model()} has built them. An executor takes them from its {@link ReadyWorker} if that has built the same, and
 * otherwise from the driver.
 *
 * @param digest the trial's answer to {@code initial_digest}
 */
record BuiltValues(Trial trial, long digest, StoredVector ofDriver) implements StoredVector, FileVector.Source {
    @Override
    public int length() {
        return ofDriver.length();
    }

    @Override
    public float[] slice(int slice) {
        return ofDriver.slice(slice);
    }

    @Override
    public float[] hostValues() {
        return ofDriver.hostValues();
    }

    @Override
    public FileVector inFile() {
        return ReadyWorker.ask(trial.id(), this::from).orElseGet(() -> FileVector.of(ofDriver));
    }

    private Optional<FileVector> from(Worker worker) {
        var tensors = trial.model().layout().parameters();
        try {
            return worker.ask(Long.class, "initial_digest", tensors) == digest
                    ? Optional.of(worker.fill(length(), "write_initial", tensors))
                    : Optional.empty();
        } catch (RuntimeException e) { // The agent starts another worker, which meets any mistake of the model again.
            worker.close();
            return Optional.empty();
        }
    }
}
