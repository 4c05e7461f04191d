package org.quorumsgd.backend.python;

import java.io.Serializable;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.platform.resources.Machine;

/**
 * What a PyTorch model takes in its worker.
 *
 * @param parameters the trained ones
 * @param optimiserFloats the length of its own optimiser's state
 * @param privateFrozenBytes as far as they are no mapped file, which the workers of a machine share
 * @param onHost whether it computes on the CPU
 * @param workerBytes the resident memory during a step
 */
public record ModelSize(
        long parameters,
        boolean hasOptimiser,
        long optimiserFloats,
        double frozenBytes,
        double privateFrozenBytes,
        boolean onHost,
        double workerBytes)
        implements Serializable {
    /** Refuses a model that has only been built, before the trial allocates its gradient and its optimiser's state. It runs on an executor. */
    @FunctionalInterface
    public interface Admission extends Serializable {
        void check(ModelSize atLeast, Machine machine);
    }

    /** Returns the size that the trial has measured. */
    ModelSize measuredBy(Trial.Findings findings) {
        return new ModelSize(
                parameters,
                hasOptimiser,
                findings.optimiserFloats(),
                frozenBytes,
                privateFrozenBytes,
                onHost,
                findings.workerBytes());
    }

    /** Returns the length of its own optimiser's state in a run, at most. A coupled momentum needs the position after the last exchange. */
    public long optimiserFloatsIn(Configuration configuration) {
        return optimiserFloats + (configuration.pullsAllTheWay() ? parameters : 0);
    }
}
