package org.quorumsgd.engine;

import org.jspecify.annotations.Nullable;

/** Passes on the failure of another thread. */
public final class Failures {
    private Failures() {}

    /** Returns the cause as an exception to throw; an error is thrown at once. */
    public static RuntimeException unchecked(@Nullable Throwable cause) {
        return PrefetchingObjective.unchecked(cause);
    }
}
