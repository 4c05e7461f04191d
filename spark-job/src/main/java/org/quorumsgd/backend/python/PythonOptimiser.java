package org.quorumsgd.backend.python;

import org.quorumsgd.optimise.Memory;
import org.quorumsgd.optimise.Optimiser;
import org.quorumsgd.vector.Vector;

/** Lets the model's own {@code torch.optim} optimiser take the steps. Its state is in the worker, and in {@link AgentState#optimiserState}. */
public record PythonOptimiser() implements Optimiser {
    @Override
    public boolean keepsVelocity() {
        return false;
    }

    @Override
    public void step(Vector position, Memory memory, Vector gradient, double learningRate) {
        WorkerVector resident = (WorkerVector) position;
        resident.home().step(resident, gradient, learningRate);
    }
}
