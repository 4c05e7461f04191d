package org.quorumsgd.engine;

import java.util.concurrent.CancellationException;

/** A wait that was interrupted. */
final class Interrupted {
    private Interrupted() {}

    /** What to throw; the thread stays interrupted. */
    static CancellationException cancelled(String message, InterruptedException cause) {
        Thread.currentThread().interrupt();
        return (CancellationException) new CancellationException(message).initCause(cause);
    }
}
