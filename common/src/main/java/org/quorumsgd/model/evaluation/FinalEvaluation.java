package org.quorumsgd.model.evaluation;

import java.io.Serializable;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.ModelQuestion;
import org.quorumsgd.agent.Objective;
import org.quorumsgd.agent.Predictor;
import org.quorumsgd.agent.Split;
import org.quorumsgd.ensemble.Agents;
import org.quorumsgd.model.features.ColumnValues;
import org.quorumsgd.model.task.Classification;
import org.quorumsgd.model.task.Regression;
import org.quorumsgd.model.task.Targets;
import org.quorumsgd.model.task.Task;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.run.EvaluationReport;
import org.quorumsgd.run.HeldOutProfile;
import org.quorumsgd.run.TimeColumn;

/**
 * Evaluates a delivered model on the agents' own examples. It costs one pass over the split, a second one for quantiles, and bounded samples
 * for the importance and the effects of columns. The report is a function of the model, the data, the seed and the number of agents.
 *
 * @param agents the number of agents
 * @param members the number of networks that the model averages
 * @param time the column over which the loss is shown, if there is one
 * @param columns those whose effects may be shown
 */
public record FinalEvaluation(
        Task task,
        RandomStreams streams,
        int agents,
        int members,
        Optional<TimeColumn> time,
        List<ColumnValues> columns) {
    private static final int PROFILED_ROWS = 10_000;
    private static final int PROFILED_VALUES = 500_000;

    /**
     * Asks the agents and adds their sums in agent order.
     *
     * @param known the model's evaluation on the same split, with at least one example
     * @param profiles takes the profile of a table's rows, if there are enough
     */
    public EvaluationReport of(
            Agents holders, Model model, Split split, EvaluationSums known, Consumer<HeldOutProfile> profiles) {
        ReportSums sums = task instanceof Regression regression
                ? new NumberReport(regression, Calibration.ofConstant(regression, holders, split, model), known)
                : new ClassReport((Classification) task, known);
        List<Answer> answers = holders.ask(
                "final evaluation on the " + split.label() + " split",
                new Question(split, model, sums.empty(), streams, agents, members));
        answers.forEach(answer -> sums.add(answer.predictions));
        ImportanceSums importance = answers.get(0).importance;
        answers.stream().skip(1).forEach(answer -> importance.add(answer.importance));
        EvaluationReport basic = sums.report(split, importance.importance(sums.importanceMetric()));
        EvaluationReport report = Optional.ofNullable(basic.importance())
                .flatMap(new EffectsOfColumns(this, holders, model, split, sums.empty())::of)
                .map(basic::withEffects)
                .orElse(basic);
        profile(holders, model, split, sums.empty(), basic).ifPresent(profiles);
        return time.map(new LossOverTime(holders, model, sums.empty())::of)
                .map(report::with)
                .orElse(report);
    }

    private Optional<HeldOutProfile> profile(
            Agents holders, Model model, Split split, ReportSums kind, EvaluationReport report) {
        EvaluationReport.Importance importance = report.importance();
        if (importance == null || report.examples() < HeldOutProfile.FEWEST_ROWS) {
            return Optional.empty();
        }
        int size = Math.min(PROFILED_ROWS, PROFILED_VALUES / Math.max(1, columns.size())) / agents + 1;
        List<Integer> indices = columns.stream().map(ColumnValues::index).toList();
        List<SampledPredictions.Example> examples = holders
                .ask(
                        "profile of the " + split.label() + " split",
                        new SampledPredictions(split, model, kind, streams, size, indices))
                .stream()
                .flatMap(Stream::of)
                .toList();
        Set<String> important = importance.columns().stream()
                .filter(EvaluationReport.ColumnImportance::exceedsChance)
                .map(EvaluationReport.ColumnImportance::name)
                .collect(Collectors.toSet());
        return Optional.of(new ProfileOfSample(columns, time, examples).profile(kind.shownOutputs(), important));
    }

    /** Evaluates a model under a task that has been calibrated since the agents were given theirs. */
    public static EvaluationSums under(Task calibrated, Agents holders, Model model, Split split) {
        return holders
                .ask(
                        "evaluation of the calibrated model on the " + split.label() + " split",
                        new Under(calibrated, split, model))
                .stream()
                .reduce(EvaluationSums.ZERO, EvaluationSums::plus);
    }

    private record Under(Task task, Split split, Model model) implements ModelQuestion<EvaluationSums> {
        @Override
        public EvaluationSums answer(Objective objective) {
            Task.Evaluator evaluator = task.evaluator();
            predictAll(
                    objective,
                    split,
                    model,
                    batch -> evaluator.add(
                            outputs(task, batch), new Targets(batch.targets(), batch.weights(), batch.bases())));
            return evaluator.result();
        }
    }

    static Model firstMembers(Model model, int members, int used) {
        return Model.ensembleOf(
                model.members(model.parameters().length() / members).subList(0, used));
    }

    /** Returns the outputs that a batch's predictions stand for. */
    static float[] outputs(Task task, Predictor.Batch batch) {
        float[] outputs = new float[batch.values().length];
        for (int at = 0; at < outputs.length; at++) {
            outputs[at] = task.loss().link().output(batch.values()[at]);
        }
        return outputs;
    }

    /** Hands over the predictions for an agent's whole share of a split, and returns the number of columns behind them. */
    static int predictAll(Objective objective, Split split, Model model, Consumer<Predictor.Batch> consumer) {
        return objective
                .predicting(split, model, predictor -> {
                    predictor.predict(IntStream.range(0, predictor.size()).toArray(), consumer);
                    return predictor.columns().size();
                })
                .orElseThrow();
    }

    private record Question(Split split, Model model, ReportSums kind, RandomStreams streams, int agents, int members)
            implements ModelQuestion<Answer> {
        @Override
        public Answer answer(Objective objective) {
            ReportSums sums = kind.empty();
            int used = ImportanceSums.affordableMembers(predictAll(objective, split, model, sums::add), members);
            Model some = firstMembers(model, members, used);
            return new Answer(
                    sums,
                    objective
                            .predicting(
                                    split, some, predictor -> ImportanceSums.of(predictor, kind, agents, used, streams))
                            .orElseThrow());
        }
    }

    private record Answer(ReportSums predictions, ImportanceSums importance) implements Serializable {}
}
