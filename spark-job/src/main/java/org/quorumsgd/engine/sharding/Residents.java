package org.quorumsgd.engine.sharding;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.apache.spark.api.java.JavaSparkContext;
import org.quorumsgd.engine.ExecutorWait;

/** What a sharded run keeps across its restarts: where its agents live, and their workers and rows there. Closing it frees those. */
public final class Residents implements AutoCloseable {
    private static final double LONGEST_WAIT_SECONDS = 120;

    private final boolean mayRestart;
    private final BooleanSupplier isStopped;
    private List<String> homes = List.of();
    private volatile Set<String> occupied = Set.of();
    private volatile boolean insists;
    private Runnable release = () -> {};
    private int hangs;
    private int slots;
    private double roundSeconds;

    /** @param mayRestart if not, the ensemble frees everything itself */
    public Residents(boolean mayRestart) {
        this(mayRestart, () -> false);
    }

    /** @param isStopped whether the user has asked the run to stop, which ends a wait for executors */
    public Residents(boolean mayRestart, BooleanSupplier isStopped) {
        this.mayRestart = mayRestart;
        this.isStopped = isStopped;
    }

    public boolean isStopped() {
        return isStopped.getAsBoolean();
    }

    List<String> homes() {
        return homes;
    }

    public boolean hasRestarted() {
        return !homes.isEmpty();
    }

    /** Lets every agent wait for the executor that it is meant for, because no other has room. */
    public void insistOnHomes() {
        insists = true;
    }

    /** Returns whether a task waits for an executor. One of the {@link #homes} on which no agent has computed yet may be busy for hours. */
    boolean await(String executor) {
        return insists || occupied.contains(executor);
    }

    void seenOn(Set<String> executors) {
        occupied = executors;
    }

    /** Returns how many workers of the run were ended because they made no progress. */
    int hangs() {
        return hangs;
    }

    public void countHang() {
        hangs++;
    }

    /** Notes a round, and the slots that it has used. */
    void completed(int slotsOfRound, double seconds) {
        slots = slotsOfRound;
        roundSeconds = seconds;
    }

    /** Waits for the replacements of lost executors for the time of one round, which is what each round would lose without them. */
    void awaitSlots(JavaSparkContext context, IntSupplier present) {
        if (present.getAsInt() < slots) {
            ExecutorWait wait = new ExecutorWait(context, isStopped);
            Duration round = Duration.ofMillis(Math.round(1e3 * Math.min(roundSeconds, LONGEST_WAIT_SECONDS)));
            wait.until(
                    () -> present.getAsInt() >= slots,
                    wait.timeout().filter(stated -> stated.compareTo(round) < 0).orElse(round));
        }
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
