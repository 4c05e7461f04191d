package org.quorumsgd.engine;

import java.util.function.LongSupplier;

/** Says when a checkpoint is due by elapsed time. Slow writes lengthen the interval, so that they take a tenth of the time at most, and faults shorten it. */
public final class CheckpointTimer {
    private static final int WORK_PER_WRITE = 9;

    /** Copying, hashing and writing on a core that also takes steps. */
    private static final double BYTES_PER_SECOND = 50e6;

    /** Limits the estimate of the first write, so that the first checkpoint waits at most nine minutes. */
    private static final double LONGEST_EXPECTED_SECONDS = 60;

    private final double everyNanos;
    private final LongSupplier nanoTime;
    private long since;
    private long lastWriteNanos;
    private long usualWriteNanos;

    /** @param everySeconds 0 for a timer that is never due */
    public CheckpointTimer(double everySeconds) {
        this(everySeconds, System::nanoTime);
    }

    CheckpointTimer(double everySeconds, LongSupplier nanoTime) {
        this.everyNanos = everySeconds * 1e9;
        this.nanoTime = nanoTime;
        this.since = nanoTime.getAsLong();
    }

    /** Estimates the time of a write until one has been measured, so that the first keeps to that share too. */
    public void expect(double bytesOfAgent) {
        usualWriteNanos = (long) (1e9 * Math.min(LONGEST_EXPECTED_SECONDS, bytesOfAgent / BYTES_PER_SECOND));
    }

    public boolean isDue() {
        return isDue(Double.POSITIVE_INFINITY, 0);
    }

    /**
     * With faults, the interval is at most the one with which writes and lost work cost least together (Young 1974).
     *
     * @param roundSeconds until the next chance; the round whose end is nearest to that optimum writes
     */
    public boolean isDue(double secondsBetweenFaults, double roundSeconds) {
        double interval = Math.max(everyNanos, (double) WORK_PER_WRITE * usualWriteNanos);
        if (Double.isFinite(secondsBetweenFaults)) {
            interval =
                    Math.min(interval, Math.sqrt(2e9 * secondsBetweenFaults * usualWriteNanos) - 0.5e9 * roundSeconds);
        }
        return everyNanos > 0 && nanoTime.getAsLong() - since >= interval;
    }

    /** Begins a new interval. */
    public void restart() {
        since = nanoTime.getAsLong();
    }

    /** Writes a checkpoint and begins a new interval. A single slow write does not count, because it may have waited for a lost executor. */
    public void time(Runnable write) {
        long begin = nanoTime.getAsLong();
        write.run();
        restart();
        usualWriteNanos = Math.min(lastWriteNanos, since - begin);
        lastWriteNanos = since - begin;
    }

    /** Begins a new interval after a checkpoint in the background. Each of those counts, because it fails instead of waiting for a lost executor. */
    public void wrote(long nanos) {
        wrote(nanoTime.getAsLong() - nanos, nanos);
    }

    /** Does the same for one whose end is noticed only after a round. */
    public void wrote(long begin, long nanos) {
        since = begin + nanos;
        usualWriteNanos = nanos;
        lastWriteNanos = nanos;
    }
}
