package org.quorumsgd.sharding;

import java.util.List;

/** What a sharded run keeps across its restarts: where its agents live, and their workers and rows there. Closing it frees those. */
public final class Residents implements AutoCloseable {
    private final boolean mayRestart;
    private List<String> homes = List.of();
    private Runnable release = () -> {};
    private int hangs;

    /** @param mayRestart if not, the ensemble frees everything itself */
    public Residents(boolean mayRestart) {
        this.mayRestart = mayRestart;
    }

    List<String> homes() {
        return homes;
    }

    /** Returns how many workers of the run were ended because they made no progress. */
    int hangs() {
        return hangs;
    }

    public void countHang() {
        hangs++;
    }

    /** Takes over from an ensemble that is closed. */
    void keep(List<String> executors, Runnable releasing) {
        homes = executors;
        release = releasing;
        if (!mayRestart) {
            close();
        }
    }

    @Override
    public void close() {
        Runnable once = release;
        release = () -> {};
        once.run();
    }
}
