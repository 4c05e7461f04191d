package org.quorumsgd.agent;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.coupling.ElasticPull;
import org.quorumsgd.optimise.GradientClip;
import org.quorumsgd.optimise.Memory;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Ranges;
import org.quorumsgd.vector.Vector;

/**
 * One agent's share of a round: an exchange with the common signal and tau local steps.
 *
 * <pre>
 *   x  = q                                                   first, where the plan says so
 *   g  = gradient at the optimiser's point for (x, v),       all from the values
 *        clipped by its norm
 *   e  = alpha (q - x),  w = alpha_2 (vbar - v)              at the beginning of the round
 *   x  = x - eta lambda x on weights                         with decay, whose pull sees the decayed x
 *   v' = (the optimiser's new velocity for g) + w
 *   x' = x + e + (the optimiser's displacement for g) + w
 *   then tau - 1 steps of the optimiser alone
 * </pre>
 *
 * With a delay, the agent sends x before its last steps. Its report and its running statistics are those of that moment, and the next round
 * adds the later progress to q ({@link ErrorFeedback}).
 *
 * <p>Order of operations as in Zhang et al. 2015, Alg. 1 and 2: gradient and pull see the same old x; velocities couple as in
 * Boffi &amp; Slotine 2020, eqs. 33-34. A steered round pulls first, because the old x is far from where the step is taken.
 * A pure function of its arguments.
 */
public final class AgentRound {
    /**
     * The agent after its steps.
     *
     * @param lossSum the sum of the steps' losses; after a divergence, the last one alone
     * @param gradientNormSum the same for the norms of their gradients
     */
    private record Stepped(
            AgentState state,
            double lossSum,
            double gradientNormSum,
            @Nullable Divergence divergence) {}

    private AgentRound() {}

    /**
     * Runs the round.
     *
     * @param state the agent before the round; left as it is
     * @param sent what the driver sent; left as it is
     */
    public static RoundResult run(
            AgentState state, RoundPlan plan, CommonSignal sent, AgentRules rules, Objective objective) {
        if (plan.delay() == 0) {
            return undelayed(state, plan, sent, rules, objective, Leaving.ALL);
        }
        RoundResult result =
                afterSending(untilSent(state, plan, sent, rules, objective), plan, rules, objective, Leaving.ALL);
        return result.divergence() == null ? result : result.endingAt(state, 0);
    }

    /** Runs the round until its report is complete. Only the position is sure to leave the objective's memory. */
    public static RoundResult untilSent(
            AgentState state, RoundPlan plan, CommonSignal sent, AgentRules rules, Objective objective) {
        return undelayed(state, plan.untilSent(), sent, rules, objective, Leaving.POSITION);
    }

    /** Takes the steps that follow {@link #untilSent}, if there are any. They need nothing of the other agents. */
    public static RoundResult afterSending(
            RoundResult told, RoundPlan plan, AgentRules rules, Objective objective, Leaving leaving) {
        if (plan.delay() == 0 || told.divergence() != null) {
            return told;
        }
        AgentState sent = told.state();
        AgentRules silent = new AgentRules(rules.optimiser(), rules.learningRate(), rules.clip(), rules.decay());
        RoundResult rest =
                undelayed(sent, plan.afterSending(), CommonSignal.of(HeapVector.zeros(0)), silent, objective, leaving);
        return rest.divergence() == null ? told.endingAt(rest.state().knownAs(sent), rest.deviceBytes()) : rest;
    }

    private static RoundResult undelayed(
            AgentState state,
            RoundPlan plan,
            CommonSignal sent,
            AgentRules rules,
            Objective objective,
            Leaving leaving) {
        CommonSignal signal = sent.ofAgent(state.agent(), state.position().length());
        Residence here = objective.residence();
        AgentState at = here.arrive(state);
        Optional<StepSums> begun = here.beginSums();
        if (begun.isPresent()) {
            try (StepSums sums = begun.get()) {
                Stepped done = steps(state, at, plan, signal, rules, objective, here, sums);
                if (done.divergence() != null || Double.isFinite(done.lossSum() + done.gradientNormSum())) {
                    return conclude(state, at.position(), done, plan, signal, rules, objective, here, leaving);
                }
                here.leave(done.state()); // so that its vectors are freed
            }
            // Some step was not finite. The round is repeated with a check after each, to find it.
            at = here.arrive(state);
        }
        Stepped done = steps(state, at, plan, signal, rules, objective, here, null);
        return conclude(state, at.position(), done, plan, signal, rules, objective, here, leaving);
    }

    /**
     * @param at the state before the round, in the objective's memory
     * @param sums null if each step's loss and norm are read and checked
     */
    private static Stepped steps(
            AgentState state,
            AgentState at,
            RoundPlan plan,
            CommonSignal signal,
            AgentRules rules,
            Objective objective,
            Residence here,
            @Nullable StepSums sums) {
        Vector position = plan.fromQuorum()
                ? ErrorFeedback.atQuorum(state, at.position(), signal.position(), here)
                : here.writable(at.position());
        Moments moments = Moments.of(at, plan, rules.optimiser(), objective, here);
        Vector velocity = moments.velocity();
        Vector common = plan.fromQuorum() || plan.strength() > 0 ? plan.commonStatistics() : null;
        Vector statistics = common == null ? at.statistics().copy() : here.copyLike(at.statistics(), common);
        if (common != null) {
            ElasticPull.apply(position, signal.position(), plan.strength());
            here.follow(position);
        }
        GradientClip clip = rules.clip();
        Vector gradient = SpareGradient.take(position, objective.blocks());
        double lossSum = 0;
        double gradientNormSum = 0;
        here.beginSteps();
        for (int local = 0; local < plan.localSteps(); local++) {
            long step = state.step() + local;
            Vector point = rules.optimiser().gradientPoint(position, velocity);
            SparseGradient found = objective.sparseGradient(step, point, statistics, gradient);
            double loss = found.loss();
            if (point != position) {
                point.free();
            }
            Ranges support = GradientSupport.of(gradient, objective.blocks(), found.written());
            double gradientNorm = sums == null ? support.norm(gradient) : 0;
            if (!Double.isFinite(loss) || !Double.isFinite(gradientNorm)) {
                return diverged(state, step, loss, gradientNorm, here.readable(gradient), objective);
            }
            if (sums == null) {
                clip.apply(gradient, gradientNorm, support);
            } else {
                loss = sums.addReturnedLoss(loss);
                sums.addAndClip(gradient, clip);
            }
            double learningRate = rules.learningRate().at(step) * plan.learningRateFactor(state.agent());
            if (rules.decay().rate() != 0) {
                here.updateSparsely(
                        gradient,
                        objective.blocks(),
                        List.of(position),
                        () -> rules.decay().apply(position, objective.blocks(), support, learningRate));
            }
            Memory memory = moments.forStep(step, support);
            Runnable descend = () -> here.updateSparsely(
                    gradient,
                    rules.optimiser().isSparse() ? objective.blocks() : List.of(),
                    List.of(position, velocity, moments.squares()),
                    () -> rules.optimiser().step(position, memory, gradient, learningRate, support));
            if (local == 0) {
                exchangeAndStep(position, velocity, plan, signal, descend);
            } else {
                descend.run();
            }
            GradientSupport.clear(gradient, objective.blocks(), support);
            lossSum += loss;
            gradientNormSum += gradientNorm;
        }
        if (sums != null) {
            StepSums.Totals totals = sums.read();
            if (sums.stepsBeforeDivergence().isPresent()) {
                long step = at.step() + sums.stepsBeforeDivergence().getAsInt();
                return diverged(state, step, totals.loss(), totals.gradientNorm(), here.readable(gradient), objective);
            }
            lossSum += totals.loss();
            gradientNormSum += totals.gradientNorm();
        }
        SpareGradient.giveBack(gradient, objective.blocks());
        here.endSteps();
        return new Stepped(
                moments.finish(state.agent(), state.step() + plan.localSteps(), position, statistics),
                lossSum,
                gradientNormSum,
                null);
    }

    private static Stepped diverged(
            AgentState state, long step, double loss, double gradientNorm, Vector gradient, Objective objective) {
        Divergence first =
                Objects.requireNonNull(firstNonFinite(step, "training loss", loss, "gradient norm", gradientNorm));
        return new Stepped(state, loss, gradientNorm, first.in(NonFiniteBlocks.of(gradient, objective.blocks())));
    }

    /** @param start the position before the round, in the objective's memory */
    private static RoundResult conclude(
            AgentState state,
            Vector start,
            Stepped done,
            RoundPlan plan,
            CommonSignal signal,
            AgentRules rules,
            Objective objective,
            Residence here,
            Leaving leaving) {
        if (done.divergence() != null) {
            return new RoundResult(
                    state, done.lossSum(), done.gradientNormSum(), Double.NaN, done.divergence(), here.crossedBytes());
        }
        Vector position = done.state().position();
        double loss = done.lossSum() / plan.localSteps();
        double gradientNorm = done.gradientNormSum() / plan.localSteps();
        boolean wasDelayed = plan.fromQuorum()
                && rules.compression().isNone()
                && state.estimate().length() > 0;
        boolean isOverwritten = start == position;
        // Nobody asks how far the delayed steps of a held agent have gone.
        double updateNorm = leaving == Leaving.NOTHING && here.isPlainlyFinite(position)
                ? 0
                : Math.sqrt(position.squaredDistance(wasDelayed || isOverwritten ? state.knownPosition() : start));
        // Sums in double precision cannot overflow, so a finite distance saves the pass for the norm.
        boolean surelyFinite =
                (position instanceof HeapVector || here.sumsInDoublePrecision()) && Double.isFinite(updateNorm);
        Divergence divergence = firstNonFinite(
                state.step() + plan.localSteps() - 1,
                "parameter norm",
                surelyFinite ? 0 : position.norm(),
                "norm of the running statistics",
                done.state().statistics().norm());
        if (divergence != null) {
            Divergence where = divergence.in(NonFiniteBlocks.of(here.readable(position), objective.blocks()));
            return new RoundResult(state, loss, gradientNorm, Double.NaN, where, here.crossedBytes());
        }

        AgentState next = here.leave(done.state(), leaving);
        RoundResult result = new RoundResult(next, loss, gradientNorm, updateNorm, null, here.crossedBytes());
        return ErrorFeedback.tell(state, result, plan, signal, rules.compression())
                .with(here.notes());
    }

    private static void exchangeAndStep(
            Vector position, Vector velocity, RoundPlan plan, CommonSignal signal, Runnable descend) {
        if (plan.commonStatistics() == null) {
            ElasticPull.apply(position, signal.position(), plan.strength());
        }
        if (plan.velocityStrength() == 0) {
            descend.run();
        } else {
            Vector pull = ElasticPull.of(velocity, signal.velocity(), plan.velocityStrength());
            descend.run();
            velocity.axpy(1f, pull);
            position.axpy(1f, pull);
            pull.free();
        }
    }

    private static @Nullable Divergence firstNonFinite(
            long step, String first, double firstValue, String second, double secondValue) {
        if (!Double.isFinite(firstValue)) {
            return new Divergence(step, first, firstValue);
        }
        return Double.isFinite(secondValue) ? null : new Divergence(step, second, secondValue);
    }
}
