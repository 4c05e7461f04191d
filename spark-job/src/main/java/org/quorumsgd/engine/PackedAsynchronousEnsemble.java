package org.quorumsgd.engine;

import java.util.List;
import java.util.function.Consumer;
import org.quorumsgd.agent.AgentReport;
import org.quorumsgd.agent.AgentRules;
import org.quorumsgd.agent.ModelQuestion;
import org.quorumsgd.agent.Place;
import org.quorumsgd.agent.Problem;
import org.quorumsgd.agent.RoundResult;
import org.quorumsgd.asynchronous.AsynchronousEnsemble;
import org.quorumsgd.asynchronous.Work;
import org.quorumsgd.coupling.Coupled;
import org.quorumsgd.event.AgentsLate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The same in the driver's JVM as {@link PackedEnsemble}: a work is a call, not a job. Compare with {@code LocalAsynchronousEnsemble}. */
public final class PackedAsynchronousEnsemble implements AsynchronousEnsemble {
    private static final Logger LOG = LoggerFactory.getLogger(PackedAsynchronousEnsemble.class);

    private final Problem problem;
    private final AgentRules rules;
    private final Coupled carried;
    private final DeadlineWatch watch;
    private final WorksUnderWay works;
    private final Place place;
    private final List<PackedAgent> agents;

    private long begin;

    /**
     * Prepares the agents; nothing runs yet.
     *
     * @param told of agents that are late, and when nobody is any more
     * @param deadline what to do with a work that does not end; no fraction of the agents is enough
     */
    public PackedAsynchronousEnsemble(
            Consumer<AgentsLate> told,
            JobLabels labels,
            Problem problem,
            int agents,
            AgentRules rules,
            DeadlineRule deadline) {
        this.problem = problem;
        this.rules = rules;
        this.carried = Work.carried(rules);
        this.watch = new DeadlineWatch(told, labels.runId(), deadline, agents);
        this.works = new WorksUnderWay(watch);
        this.place = PlacedResult.here(problem);
        this.agents = PackedAgent.of(labels.runId(), problem, agents);
    }

    @Override
    public List<AgentReport> start() {
        List<AgentReport> reports = watch.answers(
                "start",
                new PackedAnswers<>(
                        agents,
                        (agent, objective) -> AgentReport.ofStart(problem.start(agent.index()), carried, place)));
        begin = System.nanoTime();
        watch.seen(reports);
        return reports;
    }

    @Override
    public void begin(Work work) {
        int index = work.state().agent();
        works.begun(
                index,
                work.plan().round() + 1L,
                new PackedAnswers<>(List.of(agents.get(index)), (agent, objective) -> {
                    AgentReport report = advance(work, objective);
                    works.ended(index);
                    return report;
                }),
                () -> {});
    }

    private AgentReport advance(Work work, PrefetchingObjective objective) {
        objective.beginRound();
        long since = System.nanoTime();
        RoundResult result = work.run(rules, objective);
        return AgentReport.of(result, carried, objective.workSeconds(System.nanoTime() - since), place);
    }

    @Override
    public int awaitAny() {
        return works.awaitAny();
    }

    @Override
    public double seconds() {
        return (System.nanoTime() - begin) * 1e-9;
    }

    @Override
    public AgentReport await(int agent) {
        return works.await(agent);
    }

    /** Each agent answers when it has ended the work in its hand. */
    @Override
    public <R> List<R> ask(String what, ModelQuestion<R> question) {
        return watch.answers(what, new PackedAnswers<>(agents, (agent, objective) -> question.answer(objective)));
    }

    /** Works that nobody waits for any more end first. */
    @Override
    public void close() {
        works.awaitEnds((agent, e) -> LOG.debug("The last task of agent {} failed", agent, e));
        agents.forEach(PackedAgent::close);
    }
}
