package org.quorumsgd.rule;

import java.io.Serializable;
import org.quorumsgd.quorum.QuorumState;

/** One move of the quorum variable. It is sent to the executors, so it must not refer to its {@link Round}. */
@FunctionalInterface
public interface Update extends Serializable {
    /** Returns the next state of these coordinates, with the same vectors as {@link CouplingRule#start} has. It must not write to the slice. */
    QuorumState next(Slice slice);
}
