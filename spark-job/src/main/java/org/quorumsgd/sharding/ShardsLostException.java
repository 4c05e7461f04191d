package org.quorumsgd.sharding;

/** An executor that held slices of a run is gone. Nobody has a copy: the run has to go back to a checkpoint. */
public final class ShardsLostException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ShardsLostException(String message) {
        super(message);
    }
}
