package org.quorumsgd.backend.python;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The one worker of this JVM that has built a large model before training, and waits to become one of its agents. */
final class ReadyWorker {
    private static final Set<UUID> CLAIMED = new HashSet<>();
    private static final int WAITING_SECONDS = 120;

    private static @Nullable Waiting waiting;

    /** @param visit tells this wait from a later one of the same worker */
    private record Waiting(UUID trial, Worker worker, Object visit) {}

    private ReadyWorker() {}

    /** Does some work if this is the trial's first task in this JVM. Others wait, because the memory may suffice for only one model. */
    static void claim(UUID trial, Runnable first) {
        synchronized (CLAIMED) {
            if (CLAIMED.add(trial)) {
                first.run();
            }
        }
    }

    /** Returns the waiting worker if it belongs to this trial. Any other is closed, to make room. */
    static synchronized Optional<Worker> take(@Nullable UUID trial) {
        Waiting found = waiting;
        waiting = null;
        if (found != null && !(found.trial.equals(trial) && found.worker.isAlive())) {
            found.worker.close();
            return Optional.empty();
        }
        return Optional.ofNullable(found).map(Waiting::worker);
    }

    /** Asks the waiting worker of a trial, if there is one. No run can take it meanwhile. */
    static synchronized <T> Optional<T> ask(UUID trial, Function<Worker, Optional<T>> question) {
        return Optional.ofNullable(waiting)
                .filter(found -> found.trial.equals(trial))
                .flatMap(found -> question.apply(found.worker));
    }

    /** Keeps a worker if that saves time, and returns whether it does. The worker builds its model anew meanwhile if it has used it. */
    static boolean keep(UUID trial, Worker worker) {
        if (!worker.ask(Boolean.class, "is_worth_keeping")) {
            return false;
        }
        worker.begin("build_ahead");
        Waiting kept = new Waiting(trial, worker, new Object());
        synchronized (ReadyWorker.class) {
            take(trial).ifPresent(Worker::close);
            waiting = kept;
        }
        CompletableFuture.delayedExecutor(WAITING_SECONDS, TimeUnit.SECONDS).execute(() -> expire(kept));
        return true;
    }

    private static synchronized void expire(Waiting kept) {
        if (kept.equals(waiting)) {
            take(kept.trial).ifPresent(Worker::close);
        }
    }
}
