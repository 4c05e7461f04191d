package org.quorumsgd.schedule;

import java.util.OptionalDouble;
import java.util.OptionalLong;

/**
 * Steers agents that a gain pulls: QSGD, EASGD and SD-QSGD. Their pull does not fade with the learning rate, and a factor on that rate takes the place
 * of the outer momentum. A large spread shortens the rounds and lowers the factor.
 *
 * <p>The factor begins to rise after 50 steps, or a tenth of a shorter run, and a setback clears it. If the agents'
 * root mean square distance from their centre exceeds {@code wide} times its norm, the next round's length and the
 * factor fall in proportion. To keep the limit of rounds, the remaining ones may still take the whole period.
 *
 * @param byLoss gives the lengths; its share of the momentum is the share of the factor
 * @param couplingRate the learning rate for which the gain is given
 * @param largestFactor at least 1
 * @param wide the distance from the centre, as a share of its norm, beyond which the agents are too far apart
 */
public record GainSteering(Steering byLoss, double couplingRate, double largestFactor, double wide)
        implements RoundRule {
    /** What the largest outer momentum gives. */
    public static final double LARGEST_FACTOR = 4;

    /** For agents that an exchange brings together. */
    public static final double WIDE = 0.07;

    /** The spread shortens no round below this, and from this length on the factor may rise. */
    private static final double SHORTEST = 3;

    /** Nor does it shorten one below this share of the period, which bounds the time that it costs. */
    private static final double LEAST_SHARE = 0.2;

    /** In standard errors of the loss. The spread catches most trouble earlier. */
    private static final double SETBACK = 3;

    /** At first the agents agree, so their mean step is not too short, and a longer one kills ReLUs. */
    private static final long EARLY_STEPS = 50;

    private static final long STEPS_PER_ROUND = 5;

    /** Even a run with a short period begins with shorter rounds. */
    private static final long SPARE_ROUNDS = 4;

    /** Returns the rule with at most one exchange in five steps, unless its period is shorter. */
    public static Steering limited(Steering byLoss) {
        return byLoss.within(
                Math.max(byLoss.steps() / STEPS_PER_ROUND, byLoss.steps() / byLoss.longest() + SPARE_ROUNDS));
    }

    @Override
    public Round decide(int rounds, Pace pace) {
        Round round = byLoss.decide(rounds, pace);
        return new Round(round.steps(), round.pull(), true, factor(pace), OptionalDouble.of(couplingRate));
    }

    @Override
    public boolean steersRate() {
        return true;
    }

    private double factor(Pace pace) {
        return 1 + byLoss.momentumShare(pace) * (largestFactor - 1);
    }

    @Override
    public Pace afterSteps(Pace pace, int rounds, int steps, double[] losses) {
        boolean isEarly = pace.step() + steps < Math.min(EARLY_STEPS, byLoss.steps() / 10);
        return pace.with(byLoss.after(
                Steering.State.of(pace),
                rounds,
                losses,
                isEarly ? Double.POSITIVE_INFINITY : Math.min(SHORTEST, byLoss.settledLength()),
                SETBACK));
    }

    @Override
    public Pace afterExchange(Pace pace, int steps, double spread, double centreNorm) {
        double distance = Math.sqrt(spread) / centreNorm;
        if (!(distance > 0)) {
            return pace.after(steps, spread);
        }
        Steering.State state = Steering.State.of(pace);
        double length = Math.max(steps * wide / distance, Math.max(SHORTEST, LEAST_SHARE * byLoss.longest()));
        double share = state.momentumShare();
        if (distance > wide) {
            double lowered = factor(pace) * wide / distance;
            share = lowered > 1 ? (lowered - 1) / (largestFactor - 1) : 0;
        }
        return pace.with(new Steering.State(
                        Math.min(state.length(), length), state.bestLoss(), state.bestVariance(), share))
                .after(steps, spread);
    }

    @Override
    public double remaining(long step) {
        return byLoss.remaining(step);
    }

    @Override
    public OptionalLong plannedRounds(int rounds, Pace pace) {
        return byLoss.plannedRounds(rounds, pace);
    }
}
