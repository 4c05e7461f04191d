package org.quorumsgd.report.page;

import java.util.Locale;

/** Watches the share of a run's wall time that its exchanges take, by the median of the last logged rounds. Not thread-safe. */
public final class ExchangeShare {
    private static final double HIGH = 1.0 / 3;
    private static final double NO_LONGER_HIGH = 0.2;

    /** The share that the advised period would give. */
    private static final double WANTED = 0.1;

    /** Until then the JVMs are still compiling. */
    private static final double WARM_UP_SECONDS = 20;

    private final Typical share = new Typical();
    private long lastRound;
    private double lastSeconds = Double.NaN;
    private boolean isHigh;

    /** Takes the next logged round. Returns a sentence with the cure while the share is high, and otherwise an empty text. */
    public String after(long round, double wallSeconds, double overheadSeconds) {
        share.add(Math.min(0.99, overheadSeconds * (round - lastRound) / (wallSeconds - lastSeconds)));
        lastRound = round;
        lastSeconds = wallSeconds;
        double recent = share.recent();
        isHigh = wallSeconds >= WARM_UP_SECONDS && recent > (isHigh ? NO_LONGER_HIGH : HIGH);
        return isHigh
                ? String.format(
                        Locale.ROOT,
                        "exchanges take %.0f %% of the time; a coupling.period %.0f times as long would make that a tenth",
                        100 * recent,
                        recent / (1 - recent) * (1 - WANTED) / WANTED)
                : "";
    }
}
