package org.quorumsgd.python;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The scoring workers that wait in this JVM for the next partition, because starting one takes seconds. */
final class IdleWorkers {
    private static final int IDLE_SECONDS = 20;
    private static final List<Idle> IDLE = new ArrayList<>();

    /** @param visit tells this wait from a later one of the same worker */
    private record Idle(UUID model, Worker worker, Object visit) {}

    private IdleWorkers() {}

    static synchronized Optional<Worker> take(UUID model) {
        Optional<Idle> found = IDLE.stream()
                .filter(idle -> idle.model.equals(model) && idle.worker.isAlive())
                .findFirst();
        found.ifPresent(IDLE::remove);
        return found.map(Idle::worker);
    }

    static synchronized void giveBack(UUID model, Worker worker) {
        Idle idle = new Idle(model, worker, new Object());
        IDLE.add(idle);
        CompletableFuture.delayedExecutor(IDLE_SECONDS, TimeUnit.SECONDS).execute(() -> expire(idle));
    }

    private static synchronized void expire(Idle idle) {
        if (IDLE.remove(idle)) {
            idle.worker.close();
        }
    }
}
