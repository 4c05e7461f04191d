package org.quorumsgd.schedule;

import java.util.Objects;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.stream.DoubleStream;

/**
 * Steers the length of the rounds and the outer momentum by the agents' training losses: {@code coupling.period-rule =
 * steered}. It reads computed values only, so the same run always takes the same rounds.
 *
 * <p>Rounds begin with 2 steps. After a round with the lowest loss so far, the length h becomes 1.25 h + 0.5, and a
 * setback halves it. The outer momentum is 0 until h reaches H / 2, and then rises to its full value in seven rounds.
 *
 * @param steps the local steps of the whole run, which the last round completes exactly
 * @param longest H, the most steps of a round
 * @param agents p; a single agent has nobody to drift from, so its rounds have H steps
 * @param mostRounds a round is shorter than H only while the run can still end within so many
 */
public record Steering(long steps, int longest, int agents, long mostRounds) implements RoundRule {
    private static final double SHORTEST = 2;
    private static final double GROWTH = 1.25;
    /** A loss that exceeds the best one by so many standard errors is a setback. */
    private static final double SETBACK = 2;
    /** After a setback the best loss moves this far towards the current one, so that one lucky round is forgotten. */
    private static final double DRIFT = 0.2;

    private static final double MOMENTUM_RISE = 0.15;

    /** A run may always have so many rounds. */
    private static final long FREE_ROUNDS = 100;
    /** A longer one has at most one in so many steps, unless H is smaller. */
    private static final long STEPS_PER_ROUND = 10;

    /**
     * What the rule remembers. It is part of a checkpoint.
     *
     * @param length h, which the next round has if the limits allow
     * @param bestLoss the lowest mean training loss of a round; not used before the first
     * @param bestVariance its squared standard error
     * @param momentumShare of the configured outer momentum, in [0, 1]
     */
    public record State(double length, double bestLoss, double bestVariance, double momentumShare) {
        public static final State START = new State(SHORTEST, 0, 0, 0);

        static State of(Pace pace) {
            return Objects.requireNonNullElse(pace.steering(), START);
        }
    }

    /** Makes the rule with the usual limit of rounds. */
    public Steering(long steps, int longest, int agents) {
        this(steps, longest, agents, Math.max(FREE_ROUNDS, steps / STEPS_PER_ROUND));
    }

    /** Returns the rule with at most this limit of rounds. With 0, every round has H steps. */
    public Steering within(long rounds) {
        return new Steering(steps, longest, agents, Math.min(rounds, mostRounds));
    }

    /** Returns the rule with at most twice the rounds that H needs. On a plateau, noise passes for setbacks, and would use up any limit. */
    public Steering withFewRounds() {
        return within(Math.max(FREE_ROUNDS, 2 * steps / longest));
    }

    @Override
    public Round decide(int rounds, Pace pace) {
        return new Round(next(rounds, pace.step(), State.of(pace)), OptionalDouble.of(1), true);
    }

    @Override
    public Pace afterSteps(Pace pace, int rounds, int localSteps, double[] losses) {
        return pace.with(after(State.of(pace), rounds, losses));
    }

    @Override
    public double momentumShare(Pace pace) {
        return State.of(pace).momentumShare;
    }

    @Override
    public double remaining(long step) {
        return Math.max(0, 1 - (double) step / steps);
    }

    @Override
    public OptionalLong plannedRounds(int rounds, Pace pace) {
        return OptionalLong.of(rounds(rounds, pace.step(), State.of(pace)));
    }

    /** Returns the local steps of the round that follows so many rounds and steps. */
    public int next(long rounds, long step, State state) {
        long rest = Math.max(1, steps - step);
        long laterRounds = mostRounds - rounds - 1;
        long length = agents == 1 ? longest : Math.max((long) state.length, rest - laterRounds * longest);
        return (int) Math.min(Math.min(length, longest), rest);
    }

    /** Returns the rounds that the run will have in all if every further one improves, which is the fewest that it can have. */
    public long rounds(long rounds, long step, State state) {
        long all = rounds;
        long done = step;
        for (double length = state.length; done < steps && length < longest; length = grown(length)) {
            done += next(all++, done, new State(length, 0, 0, 0));
        }
        return all + (Math.max(0, steps - done) + longest - 1) / longest;
    }

    /**
     * Adds a round. One that improves lengthens the next, and a setback halves it and clears the momentum.
     *
     * @param rounds those before it
     * @param losses each agent's mean training loss in it, finite and in agent order
     */
    public State after(State state, long rounds, double[] losses) {
        return after(state, rounds, losses, settledLength(), SETBACK);
    }

    double settledLength() {
        return mostRounds == 0 ? 0 : longest / 2.0;
    }

    /**
     * @param settled the length from which the momentum rises
     * @param setback in standard errors
     */
    State after(State state, long rounds, double[] losses, double settled, double setback) {
        double loss = sum(DoubleStream.of(losses)) / agents;
        double variance = sum(DoubleStream.of(losses).map(each -> (each - loss) * (each - loss)))
                / Math.max(1, agents - 1)
                / agents;

        if (rounds > 0 && loss > state.bestLoss + setback * Math.sqrt(variance + state.bestVariance)) {
            return new State(
                    Math.max(SHORTEST, state.length / 2),
                    state.bestLoss + DRIFT * (loss - state.bestLoss),
                    state.bestVariance,
                    0);
        }
        double share = state.length >= settled ? Math.min(1, state.momentumShare + MOMENTUM_RISE) : state.momentumShare;
        return rounds == 0 || loss < state.bestLoss
                ? new State(grown(state.length), loss, variance, share)
                : new State(state.length, state.bestLoss, state.bestVariance, share);
    }

    private double grown(double length) {
        return Math.min(longest, GROWTH * length + 0.5);
    }

    private static double sum(DoubleStream values) {
        return values.reduce(0, Double::sum);
    }
}
