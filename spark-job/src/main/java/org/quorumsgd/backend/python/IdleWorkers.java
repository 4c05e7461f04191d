package org.quorumsgd.backend.python;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Workers that wait in this JVM for their next task, because loading a model takes seconds. */
final class IdleWorkers {
    private static final int IDLE_SECONDS = 20;

    private final List<Idle> waiting = new ArrayList<>();

    /** @param visit tells this wait from a later one of the same worker */
    private record Idle(Object purpose, Worker worker, Object visit) {}

    synchronized Optional<Worker> take(Object purpose) {
        Optional<Idle> found = waiting.stream()
                .filter(idle -> idle.purpose.equals(purpose) && idle.worker.isAlive())
                .findFirst();
        found.ifPresent(waiting::remove);
        return found.map(idle -> idle.worker.wake());
    }

    synchronized void giveBack(Object purpose, Worker worker) {
        worker.rest();
        Idle idle = new Idle(purpose, worker, new Object());
        waiting.add(idle);
        CompletableFuture.delayedExecutor(IDLE_SECONDS, TimeUnit.SECONDS).execute(() -> expire(idle));
    }

    private synchronized void expire(Idle idle) {
        if (waiting.remove(idle)) {
            idle.worker.close();
        }
    }
}
