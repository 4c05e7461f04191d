package org.quorumsgd.engine.sharding;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.LostObjectiveException;

/** The run has to restart from its newest checkpoint: the only copy of some slices or of an agent's state is gone, or its agents are to move. */
public final class ShardsLostException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean isPlanned;

    public ShardsLostException(String message) {
        this(message, null, false);
    }

    private ShardsLostException(String message, @Nullable Throwable cause, boolean isPlanned) {
        super(message, cause);
        this.isPlanned = isPlanned;
    }

    /** For a run that has just written a checkpoint, so that its agents can move. */
    public static ShardsLostException planned(String why) {
        return new ShardsLostException(why, null, true);
    }

    public boolean isPlanned() {
        return isPlanned;
    }

    /** For a state that was lost with its worker. */
    public ShardsLostException(LostObjectiveException worker) {
        this(worker.summary(), worker, false);
    }

    /** Returns how the worker has failed, if that is the cause. */
    public Optional<LostObjectiveException> ofWorker() {
        return getCause() instanceof LostObjectiveException worker ? Optional.of(worker) : Optional.empty();
    }
}
