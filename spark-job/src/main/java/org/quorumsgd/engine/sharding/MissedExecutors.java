package org.quorumsgd.engine.sharding;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

/**
 * The tasks of all runs in this driver that have started on a wrong executor. Beside a free core and without {@code spark.locality.wait}, Spark's
 * scheduler never sees them wait, so other runs would never yield to them.
 */
final class MissedExecutors {
    private static final Duration LONGEST_COURTESY = Duration.ofMillis(1500);
    private static final Duration POLL = Duration.ofMillis(10);
    private static final Set<Mailbox> WAITING = ConcurrentHashMap.newKeySet();

    private MissedExecutors() {}

    static void add(Mailbox mailbox) {
        WAITING.add(mailbox);
    }

    static void remove(Mailbox mailbox) {
        WAITING.remove(mailbox);
    }

    static boolean isWanted(String executor) {
        return WAITING.stream().anyMatch(mailbox -> mailbox.executor.equals(executor));
    }

    /** Gives those that want an executor the time to be submitted again. */
    static void letOthersFirst(String executor) {
        long begin = System.nanoTime();
        while (isWanted(executor)
                && System.nanoTime() - begin < LONGEST_COURTESY.toNanos()
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(POLL.toNanos());
        }
    }
}
