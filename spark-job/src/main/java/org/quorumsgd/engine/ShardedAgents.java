package org.quorumsgd.engine;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.broadcast.Broadcast;
import org.quorumsgd.agent.AgentQuestion;
import org.quorumsgd.agent.AgentReport;
import org.quorumsgd.agent.AgentRound;
import org.quorumsgd.agent.AgentRules;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.CommonSignal;
import org.quorumsgd.agent.Problem;
import org.quorumsgd.agent.RoundPlan;
import org.quorumsgd.agent.RoundResult;
import org.quorumsgd.coupling.Coupled;
import org.quorumsgd.vector.Vector;

/**
 * What tasks do for the agents of a sharded run; pure, so that they may run again, and anywhere.
 *
 * @param states in agent order, with sharded vectors; none before the start
 */
record ShardedAgents(String runId, Broadcast<Problem> problem, AgentRules rules, List<AgentState> states)
        implements Serializable {
    /** Position, velocity, squares, estimate. */
    static final int VECTORS = 4;

    /**
     * An agent's report, without long vectors.
     *
     * @param renewed for each of these, whether it lies in the task's group now; otherwise it is as it was
     */
    record Left(AgentReport report, long step, List<Boolean> renewed) implements Serializable {}

    static List<Vector> vectors(AgentState state) {
        return List.of(state.position(), state.velocity(), state.squares(), state.estimate());
    }

    ShardedAgents at(List<AgentState> next) {
        return new ShardedAgents(runId, problem, rules, next);
    }

    Left start(int agent, List<Integer> groups) {
        FetchedSignals.forget(runId); // of an earlier application, whose groups had the same numbers

        return leave(RoundResult.ofStart(problem.value().start(agent)), Double.NaN, groups);
    }

    /** @param messages the group of these */
    Left round(int agent, RoundPlan plan, CommonSignal signal, List<Integer> groups, int messages) {
        ExecutorObjectives.forgetTheMoved(runId, agent, plan.round());
        return ExecutorObjectives.use(runId, agent, problem.value(), objective -> {
            // Fetched first, for their way here is not compute. The others are read where the round needs them.
            AgentState stored = states.get(agent);
            AgentState state = new AgentState(
                    agent,
                    stored.step(),
                    stored.position().copy(),
                    stored.velocity(),
                    stored.squares(),
                    stored.statistics(),
                    stored.estimate());
            boolean felt = plan.fromQuorum() || plan.strength() != 0;
            CommonSignal received = felt
                    ? new CommonSignal(FetchedSignals.of(runId, (ShardedVector) signal.position()), signal.velocity())
                    : signal;
            objective.beginRound();
            long begin = System.nanoTime();
            RoundResult result = AgentRound.run(state, plan, received, rules, objective);
            double seconds = objective.workSeconds(System.nanoTime() - begin);
            ShardedMessages.leave(messages, agent, state.position().length(), result.message());
            return leave(result, seconds, groups);
        });
    }

    <R> R answer(int agent, AgentQuestion<R> question) {
        return ExecutorObjectives.use(
                runId, agent, problem.value(), objective -> question.answer(states.get(agent), objective));
    }

    private Left leave(RoundResult result, double seconds, List<Integer> groups) {
        AgentState state = result.state();
        List<Boolean> renewed = new ArrayList<>();
        for (Vector vector : vectors(state)) {
            boolean isNew = vector.length() > 0 && !(vector instanceof ShardedVector);
            if (isNew) {
                ShardedVector.leave(groups.get(renewed.size()), state.agent(), vector);
            }
            renewed.add(isNew);
        }
        AgentReport report = PlacedResult.here(result, seconds, problem.value()).report(Coupled.POSITION);
        return new Left(report.withoutPosition(), state.step(), renewed);
    }
}
