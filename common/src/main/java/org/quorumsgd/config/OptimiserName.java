package org.quorumsgd.config;

/** The local update of an agent. */
public enum OptimiserName implements Choice {
    SGD,
    HEAVY_BALL,
    NESTEROV,
    ADAM,
    ADAMW,
    /** The {@code torch.optim} optimiser that {@code model.python} provides. */
    PYTHON;

    /** Whether an agent's velocity is its last step, so that velocities can be coupled and steps have an edge on a quadratic. */
    public boolean hasMomentum() {
        return this == HEAVY_BALL || this == NESTEROV;
    }

    public boolean isAdam() {
        return this == ADAM || this == ADAMW;
    }
}
