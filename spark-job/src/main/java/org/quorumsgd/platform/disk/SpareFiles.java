package org.quorumsgd.platform.disk;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Files that wait for their next vector. Overwriting a file's cached pages is much faster than allocating new ones. */
public final class SpareFiles {
    private static final int IDLE_SECONDS = 30;
    private static final Deque<Spare> WAITING = new ArrayDeque<>();

    /** @param visit tells this wait from a later one of the same file */
    private record Spare(int length, TemporaryFile file, Object visit) {}

    private SpareFiles() {}

    /** Returns a file for so many floats, with any content. */
    static synchronized TemporaryFile take(int length) {
        Optional<Spare> found =
                WAITING.stream().filter(spare -> spare.length == length).findFirst();
        found.ifPresent(WAITING::remove);
        return found.map(Spare::file).orElseGet(TemporaryFile::create);
    }

    static synchronized void giveBack(int length, TemporaryFile file) {
        Spare spare = new Spare(length, file, new Object());
        WAITING.push(spare);
        CompletableFuture.delayedExecutor(IDLE_SECONDS, TimeUnit.SECONDS, Runnable::run)
                .execute(() -> {
                    if (expires(spare)) {
                        file.close();
                    }
                });
    }

    /** Gives their room back to the disk. */
    public static synchronized void closeAll() {
        WAITING.forEach(spare -> spare.file.close());
        WAITING.clear();
    }

    private static synchronized boolean expires(Spare spare) {
        return WAITING.remove(spare);
    }
}
