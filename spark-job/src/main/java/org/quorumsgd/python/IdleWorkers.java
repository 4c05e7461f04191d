package org.quorumsgd.python;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Python processes that wait in this JVM for their next use, because starting one takes seconds. */
final class IdleWorkers<T> {
    private static final int IDLE_SECONDS = 20;

    private final List<Idle<T>> waiting = new ArrayList<>();
    private final Predicate<T> isAlive;
    private final Consumer<T> end;

    /** @param visit tells this wait from a later one of the same worker */
    private record Idle<T>(Object purpose, T worker, Object visit) {}

    IdleWorkers(Predicate<T> isAlive, Consumer<T> end) {
        this.isAlive = isAlive;
        this.end = end;
    }

    synchronized Optional<T> take(Object purpose) {
        Optional<Idle<T>> found = waiting.stream()
                .filter(idle -> idle.purpose.equals(purpose) && isAlive.test(idle.worker))
                .findFirst();
        found.ifPresent(waiting::remove);
        return found.map(Idle::worker);
    }

    synchronized void giveBack(Object purpose, T worker) {
        Idle<T> idle = new Idle<>(purpose, worker, new Object());
        waiting.add(idle);
        CompletableFuture.delayedExecutor(IDLE_SECONDS, TimeUnit.SECONDS).execute(() -> expire(idle));
    }

    private synchronized void expire(Idle<T> idle) {
        if (waiting.remove(idle)) {
            end.accept(idle.worker);
        }
    }
}
