package org.quorumsgd.schedule;

import java.util.OptionalDouble;

/**
 * Divides a run's steps among a given number of rounds. A step has the weight eta^k, where eta is the largest learning rate from that step on, and the
 * remaining rounds share the remaining weight equally. The agents' spread may correct that share.
 *
 * <p>The rule {@code quadratic} has k = 2. The rule {@code spread} has k = 1/2, and two corrections:
 *
 * <pre>
 *   share x (spread per weight so far / that of the last round)^0.3,   the factor within 1/3 and 3
 *   pull  = (mean spread so far / last spread)^0.3,                    within 0.9 and 1.2
 * </pre>
 */
public final class Pacing implements RoundRule {
    private static final int MOST_CELLS = 1 << 16;
    private static final double SENSITIVITY = 0.3;
    private static final double MOST_CORRECTION = 3;
    private static final double LEAST_PULL = 0.9;

    /** An outer step with Nesterov momentum can become unstable from about 4/3 on. */
    private static final double MOST_PULL = 1.2;

    /** A round that the spread steers stays below the deadline for late agents. */
    private static final long MOST_PERIODS = 6;

    private final long rounds;
    private final long steps;
    private final long longest;
    private final double sensitivity;

    /** The weight of all steps before each of equally long cells. */
    private final double[] weights;

    private Pacing(Schedule rate, long rounds, int meanPeriod, double power, double sensitivity) {
        this.rounds = rounds;
        this.steps = rounds * meanPeriod;
        this.longest = Math.min(Integer.MAX_VALUE, sensitivity > 0 ? MOST_PERIODS * meanPeriod : steps);
        this.sensitivity = sensitivity;
        int cells = (int) Math.min(steps, MOST_CELLS);
        weights = new double[cells + 1];
        double largest = Float.MIN_NORMAL;
        for (int cell = cells; cell > 0; cell--) {
            largest = Math.max(largest, rate.at((long) ((cell - 1.0) * steps / cells)));
            weights[cell] = StrictMath.pow(largest, power);
        }
        for (int cell = 1; cell <= cells; cell++) {
            weights[cell] += weights[cell - 1];
        }
    }

    /** Returns the quadratic synchronization rule (Gu et al. 2024), with the constant that gives so many rounds. */
    public static Pacing quadratic(Schedule rate, long rounds, int meanPeriod) {
        return new Pacing(rate, rounds, meanPeriod, 2, 0);
    }

    /** Returns the rule by which a large spread shortens the next round and weakens its pull. */
    public static Pacing bySpread(Schedule rate, long rounds, int meanPeriod) {
        return new Pacing(rate, rounds, meanPeriod, 0.5, SENSITIVITY);
    }

    @Override
    public Round decide(int done, Pace pace) {
        return new Round(steps(done, pace), OptionalDouble.of(pull(done, pace)), false);
    }

    /** Returns the local steps of the round that follows so many others. It leaves at least one for each later round. */
    public int steps(int done, Pace pace) {
        long left = rounds - done;
        long rest = steps - pace.step();
        int most = (int) Math.max(1, Math.min(longest, rest - (left - 1)));
        double before = weightBefore((double) pace.step());
        double usual = pace.spreadSum() * (1 - weightBefore((double) pace.step() - pace.lastSteps()) / before);
        double end = before
                + (weights[weights.length - 1] - before)
                        / left
                        * correction(usual, pace, 1 / MOST_CORRECTION, MOST_CORRECTION);
        int length = (int) Math.max(1, Math.min(most, rest - (left - 1) * longest));
        while (length < most && weightBefore(pace.step() + length + 0.5) < end) {
            length++;
        }
        return length;
    }

    /** Returns the factor with which the agents' move in that round pulls the quorum variable. */
    public double pull(int done, Pace pace) {
        return correction(pace.spreadSum() / done, pace, LEAST_PULL, MOST_PULL);
    }

    /** Without a spread, as before the first round or with one agent, nothing is corrected. */
    private double correction(double usualSpread, Pace pace, double least, double most) {
        double ratio = usualSpread / pace.lastSpread();
        return Double.isFinite(ratio) ? Math.max(least, Math.min(most, StrictMath.pow(ratio, sensitivity))) : 1;
    }

    private double weightBefore(double step) {
        double at = step * (weights.length - 1) / steps;
        int cell = Math.min((int) at, weights.length - 2);
        return weights[cell] + (at - cell) * (weights[cell + 1] - weights[cell]);
    }
}
