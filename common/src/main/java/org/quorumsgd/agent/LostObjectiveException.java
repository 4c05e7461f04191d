package org.quorumsgd.agent;

import java.util.function.Supplier;

/** The process in which an objective computes has ended. A newly opened objective can repeat the work, with the same result. */
public final class LostObjectiveException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final int ATTEMPTS = 3;

    public LostObjectiveException(String message) {
        super(message);
    }

    /** Does work that opens an objective where it has none, and repeats it twice at most if the objective is lost. */
    public static <R> R retrying(Supplier<R> work) {
        for (int attempt = 1; attempt < ATTEMPTS; attempt++) {
            try {
                return work.get();
            } catch (LostObjectiveException e) {
                // The objective has logged its end, and the next attempt opens another.
            }
        }
        return work.get();
    }
}
