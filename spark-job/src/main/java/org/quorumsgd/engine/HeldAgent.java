package org.quorumsgd.engine;

import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.AgentQuestion;
import org.quorumsgd.agent.AgentRound;
import org.quorumsgd.agent.AgentRules;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.CommonSignal;
import org.quorumsgd.agent.Leaving;
import org.quorumsgd.agent.Problem;
import org.quorumsgd.agent.RoundPlan;
import org.quorumsgd.agent.RoundResult;

/**
 * An agent that stays with its objective between rounds, so that only its position leaves the device. It reports as soon as that is sent, and takes
 * its delayed steps during the exchange. Its state is lost with the objective; the methods then return nothing.
 *
 * @param step at which it has sent its position last
 */
public record HeldAgent(String runId, Problem problem, int agent, long step) {
    /**
     * Runs a round.
     *
     * @param from the state before it, unless the agent is held already
     * @param stays whether it is held afterwards; the result's state is then that of the moment of sending
     */
    public Optional<ExecutorObjectives.Timed<RoundResult>> round(
            @Nullable AgentState from,
            RoundPlan plan,
            CommonSignal signal,
            AgentRules rules,
            boolean stays,
            ExecutorObjectives.Turn turn) {
        Function<PrefetchingObjective, Optional<ExecutorObjectives.Timed<RoundResult>>> round = objective -> {
            objective.beginRound();
            long begin = System.nanoTime();
            return (from == null ? objective.held(step) : Optional.of(RoundResult.ofStart(from))).map(before -> {
                Supplier<RoundResult> steps = () -> stays
                        ? AgentRound.untilSent(before.state(), plan, signal, rules, objective)
                        : AgentRound.run(before.state(), plan, signal, rules, objective);
                RoundResult result = before.divergence() != null
                        ? before
                        : turn == ExecutorObjectives.Turn.ROUND ? objective.onOneThread(steps) : steps.get();
                double seconds = objective.workSeconds(System.nanoTime() - begin);
                if (stays) {
                    objective.hold(
                            result.state().step(),
                            () -> AgentRound.afterSending(result, plan, rules, objective, Leaving.NOTHING));
                } else {
                    objective.release();
                }
                return new ExecutorObjectives.Timed<>(result, seconds);
            });
        };
        return from == null
                ? ExecutorObjectives.useLoaded(runId, agent, round)
                : ExecutorObjectives.use(runId, agent, problem, round);
    }

    /** Answers with the state at the end of the last round. */
    public <R> Optional<R> answer(AgentQuestion<R> question) {
        return ExecutorObjectives.useLoaded(
                runId, agent, objective -> objective.held(step).map(last -> question.answer(last.state(), objective)));
    }
}
