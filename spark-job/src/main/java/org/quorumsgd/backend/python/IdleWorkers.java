package org.quorumsgd.backend.python;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** The workers of this JVM that hold a fitted model and wait for their next task, because loading a model takes seconds. */
final class IdleWorkers {
    /** They outlast the pause of a stream that is triggered once a minute. */
    private static final int IDLE_SECONDS = 90;

    /** A loop over many models must not fill the memory with them. */
    private static final int OTHER_MODELS = 3;

    /** The last one to come back is the first. */
    private static final List<Idle> WAITING = new ArrayList<>();

    /** @param visit tells this wait from a later one of the same worker */
    private record Idle(Object model, Worker worker, Object visit) {}

    private IdleWorkers() {}

    /** Returns a worker that holds the model, or else makes room for a new one. */
    static synchronized Optional<Worker> take(Object model) {
        close(idle -> !idle.worker.isAlive());
        Optional<Idle> found =
                WAITING.stream().filter(idle -> idle.model.equals(model)).findFirst();
        found.ifPresentOrElse(WAITING::remove, () -> {
            List<Object> kept = WAITING.stream()
                    .map(Idle::model)
                    .distinct()
                    .limit(OTHER_MODELS)
                    .toList();
            close(idle -> !kept.contains(idle.model));
        });
        return found.map(idle -> idle.worker.wake());
    }

    static synchronized void giveBack(Object model, Worker worker) {
        worker.rest();
        Idle idle = new Idle(model, worker, new Object());
        WAITING.add(0, idle);
        CompletableFuture.delayedExecutor(IDLE_SECONDS, TimeUnit.SECONDS).execute(() -> close(idle::equals));
    }

    /** Frees their memory for a training, whose plan does not count them. */
    static void closeAll() {
        close(idle -> true);
    }

    private static synchronized void close(Predicate<Idle> which) {
        WAITING.stream().filter(which).forEach(idle -> idle.worker.close());
        WAITING.removeIf(idle -> idle.worker.isClosed());
    }
}
