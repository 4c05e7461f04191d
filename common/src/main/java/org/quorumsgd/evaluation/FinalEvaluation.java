package org.quorumsgd.evaluation;

import java.io.Serializable;
import java.util.List;
import java.util.stream.IntStream;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.ModelQuestion;
import org.quorumsgd.agent.Objective;
import org.quorumsgd.agent.Split;
import org.quorumsgd.ensemble.Agents;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.run.EvaluationReport;

/**
 * Evaluates a delivered model on the agents' own examples. It costs one pass over the split and a bounded sample for the importance of
 * columns. The report is a function of the model, the data, the seed and the number of agents.
 *
 * @param agents the number of agents
 * @param members the number of networks that the model averages
 */
public record FinalEvaluation(PredictionTask task, RandomStreams streams, int agents, int members) {
    /**
     * Asks the agents and adds their sums in agent order.
     *
     * @param known the model's evaluation on the same split, with at least one example
     */
    public EvaluationReport of(Agents holders, Model model, Split split, EvaluationSums known) {
        PredictionSums sums =
                task.isClassification() ? new ClassSums(task.classes().size()) : new NumberSums(known);
        List<Answer> answers = holders.ask(
                "final evaluation on the " + split.label() + " split",
                new Question(split, model, sums.empty(), streams, agents, members));
        answers.forEach(answer -> sums.add(answer.predictions));
        ImportanceSums importance = answers.get(0).importance;
        answers.stream().skip(1).forEach(answer -> importance.add(answer.importance));
        return sums.report(task, split, importance.importance(task));
    }

    private record Question(
            Split split, Model model, PredictionSums kind, RandomStreams streams, int agents, int members)
            implements ModelQuestion<Answer> {
        @Override
        public Answer answer(Objective objective) {
            PredictionSums sums = kind.empty();
            int columns = objective
                    .predicting(split, model, predictor -> {
                        predictor.predict(IntStream.range(0, predictor.size()).toArray(), sums::add);
                        return predictor.columns().size();
                    })
                    .orElseThrow();
            int used = ImportanceSums.affordableMembers(columns, members);
            Model some = Model.ensembleOf(
                    model.members(model.parameters().length() / members).subList(0, used));
            return new Answer(
                    sums,
                    objective
                            .predicting(
                                    split, some, predictor -> ImportanceSums.of(predictor, kind, agents, used, streams))
                            .orElseThrow());
        }
    }

    private record Answer(PredictionSums predictions, ImportanceSums importance) implements Serializable {}
}
