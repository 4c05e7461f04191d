package org.quorumsgd.ensemble;

import java.util.List;
import java.util.stream.IntStream;
import org.quorumsgd.agent.AgentReport;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.agent.Groups;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.Split;
import org.quorumsgd.coupling.Judgement;
import org.quorumsgd.vector.HeapVector;

/**
 * How well each agent's own model does, which may decide its gain and its learning rate.
 *
 * @param validation of each agent in this round, in agent order; empty unless {@link Judging} has asked for it
 * @param judgement the latest, which may be of an earlier round
 */
record AgentStandings(List<EvaluationSums> validation, Judgement judgement) {
    /** Returns the standings of a round in which no agent is evaluated. */
    static AgentStandings still(Judgement earlier) {
        return new AgentStandings(List.of(), earlier);
    }

    /** Evaluates the agents, which have done so many steps. */
    static AgentStandings of(
            Ensemble ensemble, Judging judging, List<AgentReport> reports, long step, Stopwatch stopwatch) {
        List<EvaluationSums> validation = stopwatch.time(() -> ModelEvaluation.of(
                ensemble,
                "evaluation of each agent on the validation split",
                Split.VALIDATION,
                models(ensemble, reports)));
        List<Double> measures = IntStream.range(0, validation.size())
                .mapToObj(agent -> judging.success().of(reports.get(agent), validation.get(agent)))
                .toList();
        return new AgentStandings(validation, new Judgement(step, measures));
    }

    /** Returns each agent's own model. */
    static List<Model> models(Ensemble ensemble, List<AgentReport> reports) {
        return reports.stream()
                .map(report -> new Model(ensemble.position(report), HeapVector.owning(report.statistics())))
                .toList();
    }

    /** Returns the configured gains at a step, in agent order. Success counts within an agent's group. */
    double[] gains(QuorumRules rules, int agents, long step) {
        Groups groups = rules.groups();
        return groups.mergeParts(groups.split(judgement.measures()).stream()
                .map(measures ->
                        rules.gains().at(step, agents / groups.count(), new Judgement(judgement.step(), measures)))
                .toList());
    }
}
