package org.quorumsgd.engine;

import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import org.quorumsgd.agent.AgentQuestion;
import org.quorumsgd.agent.AgentReport;
import org.quorumsgd.agent.AgentRound;
import org.quorumsgd.agent.AgentRules;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.CommonSignal;
import org.quorumsgd.agent.Place;
import org.quorumsgd.agent.Problem;
import org.quorumsgd.agent.RoundPlan;
import org.quorumsgd.agent.RoundResult;
import org.quorumsgd.coupling.Coupled;
import org.quorumsgd.ensemble.Ensemble;
import org.quorumsgd.event.AgentsLate;

/**
 * The agents of a run in the driver's JVM, on the cores that Spark grants it: a round is a call, not a job. Compare with {@code LocalEnsemble}:
 * the same agents' code, the same order of reports, hence the same bits.
 */
public final class PackedEnsemble implements Ensemble {
    private final Problem problem;
    private final AgentRules rules;
    private final Coupled coupled;
    private final NextGradient nextGradient;
    private final JobLabels labels;
    private final DeadlineWatch watch;
    private final Place place;
    private final List<PackedAgent> agents;
    private final AtomicReferenceArray<AgentState> states;

    /**
     * Prepares the agents; nothing runs yet.
     *
     * @param told of agents that are late, and when nobody is any more
     * @param deadline what to do with a round that does not end; no fraction of the agents is enough
     */
    public PackedEnsemble(
            Consumer<AgentsLate> told,
            JobLabels labels,
            Problem problem,
            int agents,
            AgentRules rules,
            Coupled coupled,
            NextGradient nextGradient,
            DeadlineRule deadline) {
        this.problem = problem;
        this.rules = rules;
        this.coupled = coupled;
        this.nextGradient = nextGradient;
        this.labels = labels;
        this.watch = new DeadlineWatch(told, labels.runId(), deadline, agents);
        this.place = PlacedResult.here(problem);
        this.agents = PackedAgent.of(labels.runId(), problem, agents);
        this.states = new AtomicReferenceArray<>(agents);
    }

    @Override
    public List<AgentReport> start() {
        List<AgentReport> reports = watch.answers("start", new PackedAnswers<>(agents, (agent, objective) -> {
            AgentState start = problem.start(agent.index());
            states.set(agent.index(), start);
            return AgentReport.ofStart(start, coupled, place);
        }));
        watch.seen(reports);
        return reports;
    }

    @Override
    public List<AgentReport> round(RoundPlan plan, CommonSignal signal) {
        PackedAnswers<AgentReport> answers =
                new PackedAnswers<>(agents, (agent, objective) -> advance(agent.index(), objective, plan, signal));
        if (nextGradient == NextGradient.EARLY && plan.round() + 1 < labels.rounds()) {
            agents.forEach(agent -> agent.prefetch(() -> states.get(agent.index()), rules.optimiser()));
        }
        watch.round(plan.round() + 1L, answers, DeadlineWatch.ALL);
        watch.nobodyIsLate();
        return answers.answers();
    }

    private AgentReport advance(int agent, PrefetchingObjective objective, RoundPlan plan, CommonSignal signal) {
        objective.beginRound();
        long begin = System.nanoTime();
        RoundResult result =
                objective.onOneThread(() -> AgentRound.run(states.get(agent), plan, signal, rules, objective));
        double seconds = objective.workSeconds(System.nanoTime() - begin);
        states.set(agent, result.state());
        return AgentReport.of(result, coupled, seconds, place);
    }

    @Override
    public <R> List<R> ask(String what, AgentQuestion<R> question) {
        return watch.answers(
                what, new PackedAnswers<>(agents, (agent, objective) -> answer(agent, objective, question)));
    }

    private <R> R answer(PackedAgent agent, PrefetchingObjective objective, AgentQuestion<R> question) {
        return question.answer(states.get(agent.index()), objective);
    }

    @Override
    public void close() {
        agents.forEach(PackedAgent::close);
    }
}
