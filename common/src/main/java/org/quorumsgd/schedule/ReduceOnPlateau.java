package org.quorumsgd.schedule;

import java.io.Serializable;

/**
 * The rule of PyTorch's {@code ReduceLROnPlateau}, whose parameters these are. After more than {@code patience} values in a row that do not improve
 * on the best one, the rate eta becomes max(factor eta, minRate), unless that changes it by at most {@code eps}. NaN is no improvement.
 *
 * <p>In its state, {@code reference} is the best value. {@code stalled} counts the values without improvement or, if it is negative, those that
 * remain of the cooldown, in which none are counted.
 *
 * @param rate the first eta, above 0
 * @param threshold what an improvement must exceed; a share of the best value if it {@code isRelative}
 */
public record ReduceOnPlateau(
        double rate,
        boolean maximizes,
        double factor,
        int patience,
        double threshold,
        boolean isRelative,
        int cooldown,
        double minRate,
        double eps)
        implements Serializable {
    /** Returns the state after one more value. */
    public Plateau.State next(Plateau.State state, double value) {
        boolean improves = improves(value, state.reference());
        double best = improves ? value : state.reference();
        int stalled = improves && state.stalled() >= 0 ? 0 : state.stalled() + 1;
        return stalled > patience
                ? new Plateau.State(best, -cooldown, state.divisions() + 1)
                : new Plateau.State(best, stalled, state.divisions());
    }

    private boolean improves(double value, double reference) {
        double sign = maximizes ? -1 : 1;
        double best = Double.isNaN(reference) ? Double.POSITIVE_INFINITY : sign * reference;
        return sign * value < (isRelative ? best * (1 - sign * threshold) : best - threshold);
    }

    /** Returns the rate in a state as a multiple of the first one. */
    public double multiple(Plateau.State state) {
        double current = rate;
        for (int i = 0; i < state.divisions(); i++) {
            double reduced = Math.max(current * factor, minRate);
            current = current - reduced > eps ? reduced : current;
        }
        return current / rate;
    }
}
