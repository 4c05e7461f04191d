package org.quorumsgd.schedule;

import java.util.OptionalDouble;
import java.util.OptionalLong;
import org.quorumsgd.rule.Round;

/**
 * Steers a factor on the agents' learning rate, so that their spread would be a tenth to a fifth of the centre's norm at the peak of the schedule. It thus
 * raises a rate that was tuned for one device, and lowers one that was tuned for the whole batch.
 *
 * <p>The factor begins at 0.5 and stays at least 0.05. For {@code spectral} it is at most sqrt(p / 2), which SGD's
 * momentum m raises by 1 / (1 - m), because the agents step without that momentum.
 *
 * <p>Without its momentum, SGD becomes unstable long before that limit, and the spread warns only when it has. Its factor therefore rises slowly
 * after the first rounds or beyond a safe value, and aims at a smaller spread.
 *
 * @param byLoss gives the lengths and the setbacks; its share of the momentum holds the share of the largest factor
 * @param isFragile whether the agents take such steps of SGD
 * @param movesRows whether the model consists of embeddings. Agents then differ by using other rows, and no filter makes up for a low rate, so
 *     the spread does not lower the factor below 1.
 */
public record RateSteering(Steering byLoss, double peakRate, double largestFactor, boolean isFragile, boolean movesRows)
        implements RoundRule {
    private static final double WIDE = 0.1;

    /** Many agents may spread further in long rounds, because their mean removes more of it. In short ones, that would understate rare events. */
    private static final double MOST_WIDENING = 2;

    private static final double FEW_AGENTS = 8;
    private static final int SHORT_ROUND = 5;
    private static final double FIRST_FACTOR = 0.5;
    private static final double LEAST_FACTOR = 0.05;
    private static final double FASTEST_GROWTH = 2;

    private static final double WIDE_IF_FRAGILE = 0.05;
    private static final double GROWTH_IF_FRAGILE = 1.1;
    private static final int FIRST_ROUNDS = 4;

    /** Twice this share of the largest factor, with the outer momentum, gives two agents about the steps of the user's recipe. */
    private static final double SAFE_SHARE = 0.15;

    /** In standard errors of the loss. It also divides the factor, which the exchange may then double. */
    private static final double SETBACK = 3;

    @Override
    public Round decide(int rounds, Pace pace) {
        Round round = byLoss.decide(rounds, pace);
        return new Round(round.steps(), round.pull(), true, factor(pace), OptionalDouble.empty());
    }

    @Override
    public boolean steersRate() {
        return true;
    }

    private double factor(Pace pace) {
        return pace.steering() == null
                ? (movesRows ? 1 : FIRST_FACTOR)
                : pace.steering().momentumShare() * largestFactor;
    }

    @Override
    public Pace afterSteps(Pace pace, int rounds, int steps, double[] losses) {
        Steering.State next = byLoss.after(Steering.State.of(pace), rounds, losses, 0, SETBACK);
        // A loss may rise by design, so only the spread takes the factor far down.
        double lowered = Math.max(factor(pace) / SETBACK, Math.min(factor(pace), FIRST_FACTOR / FASTEST_GROWTH));
        return with(pace, next, next.momentumShare() == 0 ? lowered : factor(pace));
    }

    @Override
    public Pace afterExchange(Pace pace, int steps, double spread, double centreNorm, double rate) {
        double widening = Math.min((double) steps / SHORT_ROUND, Math.sqrt(byLoss.agents() / FEW_AGENTS));
        double wide = isFragile ? WIDE_IF_FRAGILE : WIDE * Math.max(1, Math.min(MOST_WIDENING, widening));
        double room = wide * rate / peakRate * centreNorm / Math.sqrt(spread);
        boolean isCareful =
                isFragile && (pace.step() >= (long) FIRST_ROUNDS * steps || factor(pace) > SAFE_SHARE * largestFactor);
        double change = room > 0 ? Math.min(isCareful ? GROWTH_IF_FRAGILE : FASTEST_GROWTH, Math.sqrt(room)) : 1;
        double least = movesRows ? Math.min(1, FASTEST_GROWTH * factor(pace)) : 0;
        return with(pace, Steering.State.of(pace), Math.max(least, change * factor(pace)))
                .after(steps, spread);
    }

    private Pace with(Pace pace, Steering.State state, double factor) {
        double share = Math.min(1, Math.max(LEAST_FACTOR, factor) / largestFactor);
        return pace.with(new Steering.State(state.length(), state.bestLoss(), state.bestVariance(), share));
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
