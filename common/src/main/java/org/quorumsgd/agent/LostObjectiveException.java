package org.quorumsgd.agent;

import java.util.function.Supplier;

/** The process in which an objective computes has ended. A newly opened objective can repeat the work, with the same result. */
public class LostObjectiveException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** How often the same work may lose its process before it is given up. */
    public static final int ATTEMPTS = 3;

    public LostObjectiveException(String message) {
        super(message);
    }

    /** Returns the first line of the message. */
    public String summary() {
        return String.valueOf(getMessage()).lines().findFirst().orElse("");
    }

    /** Returns whether the process was ended because it made no progress. */
    public boolean isHang() {
        return false;
    }

    /** Does work that opens an objective where it has none, and repeats it twice at most if the objective is lost. */
    public static <R> R retrying(Supplier<R> work) {
        for (int attempt = 1; attempt < ATTEMPTS; attempt++) {
            try {
                return work.get();
            } catch (LostObjectiveException e) {
                // The next attempt opens another.
            }
        }
        return work.get();
    }
}
