package org.quorumsgd.training.session;

import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.run.TimeParts;

/** Divides a run's wall time into {@link TimeParts}. At each moment it charges one part, so they add up. For one thread. */
final class RunClock {
    enum Part {
        START,
        ROUNDS,
        EVALUATION,
        CHECKPOINTS,
        DELIVERY
    }

    private final Map<Part, Double> seconds = new EnumMap<>(Part.class);
    private Part current = Part.START;
    private long since = System.nanoTime();
    private double stepSeconds;
    private double waitingSeconds;
    private Runnable delayedSteps = () -> {};
    private double awaitedSeconds;
    private double earlierSeconds;

    RunClock(Instant began) {
        seconds.put(
                Part.START, Math.max(0, Duration.between(began, Instant.now()).toNanos() * 1e-9));
    }

    /** Takes the time of the rounds before a resumption. */
    void continues(double wallSeconds) {
        earlierSeconds = wallSeconds;
    }

    /** Charges another part from now on, and returns the seconds since the last change. */
    double enter(Part part) {
        long now = System.nanoTime();
        double passed = (now - since) * 1e-9;
        seconds.merge(current, passed, Double::sum);
        current = part;
        since = now;
        return passed;
    }

    /** Takes what waits for the delayed steps of the last round, which are no part of an evaluation or checkpoint that follows. */
    void stepsGoOnUntil(Runnable awaited) {
        delayedSteps = awaited;
    }

    /** Charges some work between two rounds to its part. */
    <T extends @Nullable Object> T during(Part part, Supplier<T> work) {
        Part before = current;
        enter(before);
        if (before == Part.ROUNDS) {
            delayedSteps.run();
            delayedSteps = () -> {};
            awaitedSeconds += enter(before);
        }
        enter(part);
        try {
            return work.get();
        } finally {
            enter(before);
        }
    }

    /** Returns the time of those waits since the last round. It belongs to this one, which reports the delayed steps. */
    double beginRound() {
        delayedSteps = () -> {};
        double taken = awaitedSeconds;
        awaitedSeconds = 0;
        return taken;
    }

    void completed(MeasuredRound round) {
        double computed = round.roundSeconds() - (Double.isNaN(round.overheadSeconds()) ? 0 : round.overheadSeconds());
        double waiting = computed * OwnMetrics.waitingShare(round);
        stepSeconds += computed - waiting;
        waitingSeconds += waiting;
    }

    double seconds(Part part) {
        return seconds.getOrDefault(part, 0.0);
    }

    TimeParts read() {
        double steps = stepSeconds + awaitedSeconds;
        enter(current);
        return new TimeParts(
                seconds.values().stream().mapToDouble(Double::doubleValue).sum(),
                seconds(Part.START),
                steps,
                waitingSeconds,
                Math.max(0, seconds(Part.ROUNDS) - steps - waitingSeconds),
                seconds(Part.EVALUATION),
                seconds(Part.CHECKPOINTS),
                seconds(Part.DELIVERY),
                earlierSeconds > 0 ? (Double) earlierSeconds : null);
    }
}
