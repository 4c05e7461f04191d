package org.quorumsgd.model.evaluation;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToDoubleBiFunction;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.ModelQuestion;
import org.quorumsgd.agent.Objective;
import org.quorumsgd.agent.Predictor;
import org.quorumsgd.agent.Split;
import org.quorumsgd.config.ThresholdMetric;
import org.quorumsgd.ensemble.Agents;
import org.quorumsgd.model.metric.ClassSums;
import org.quorumsgd.model.metric.Distribution;
import org.quorumsgd.model.metric.Ranking;
import org.quorumsgd.model.task.Classification;
import org.quorumsgd.model.task.Regression;
import org.quorumsgd.model.task.Targets;

/** Fits what follows a trained network to held-out rows: the shifts of quantiles, and the decision threshold. */
public final class Calibration {
    private Calibration() {}

    /** Returns the task with the threshold that is best in an evaluation, or as it is if that has only one class. */
    public static Classification ofThreshold(Classification task, EvaluationSums validation, ThresholdMetric metric) {
        ToDoubleFunction<Ranking.Decision> value = switch (metric) {
            case F1 -> Ranking.Decision::f1;
            case ACCURACY -> Ranking.Decision::accuracy;
            case BALANCED_ACCURACY -> Ranking.Decision::balancedAccuracy;
        };
        ClassSums sums = (ClassSums) validation.scores().sums().orElseGet(task::emptySums);
        double threshold = sums.ranking().bestThreshold(value);
        return Double.isNaN(threshold) ? task : task.withThreshold(threshold);
    }

    /**
     * A task with calibrated quantiles.
     *
     * @param rows the effective number of rows behind them
     */
    public record Quantiles(Regression task, long rows) {
        /** Returns a sentence if the rows are too few for one of the levels. */
        public Optional<String> warning() {
            return task.ofLabel().quantiles().stream()
                    .max(Comparator.comparingLong(Distribution::fewestFor))
                    .filter(level -> rows < Distribution.fewestFor(level))
                    .map(level -> String.format(
                            Locale.ROOT,
                            "%,d validation rows%s are too few to calibrate the quantile %s, which needs %,d; intervals may cover less than they say",
                            rows,
                            task.isWeighted() ? " (in effect, given their weights)" : "",
                            level,
                            Distribution.fewestFor(level)));
        }
    }

    /**
     * Shifts the output for each level by the {@link Distribution#conformalQuantile} of its residuals on the validation rows. That is conformalized
     * quantile regression, one side at a time (Romano, Patterson and Cand&egrave;s 2019).
     */
    public static Quantiles ofQuantiles(Regression task, Agents agents, Model model) {
        List<Distribution> residuals = residuals(agents, new Residuals(Split.VALIDATION, model, task, false));
        return new Quantiles(
                shifted(task, residuals, Distribution::conformalQuantile),
                Math.round(residuals.get(0).effectiveSize()));
    }

    /** Returns the task whose shifts are the quantiles of a split's own targets, less their offsets. A task without quantiles stays. */
    static Regression ofConstant(Regression task, Agents agents, Split split, Model model) {
        return task.ofLabel().quantiles().isEmpty()
                ? task
                : shifted(task, residuals(agents, new Residuals(split, model, task, true)), Distribution::quantile);
    }

    /** Returns the outputs of a network that always gives 0. */
    static float[] offsetsAlone(Predictor.Batch batch) {
        float[] outputs = new float[batch.values().length];
        for (int at = 0; batch.offsets().length > 0 && at < outputs.length; at++) {
            outputs[at] = batch.offsets()[at / (outputs.length / batch.offsets().length)];
        }
        return outputs;
    }

    private static List<Distribution> residuals(Agents agents, Residuals question) {
        List<Distribution[]> answers =
                agents.ask("quantiles of the residuals on the " + question.split.label() + " split", question);
        return IntStream.range(0, question.task.loss().outputs())
                .mapToObj(output -> {
                    Distribution all = new Distribution();
                    answers.forEach(answer -> all.add(answer[output]));
                    return all;
                })
                .toList();
    }

    private static Regression shifted(
            Regression task, List<Distribution> residuals, ToDoubleBiFunction<Distribution, Double> quantile) {
        List<Double> levels = task.ofLabel().quantiles();
        return task.withShifts(IntStream.range(0, residuals.size())
                .mapToObj(output -> quantile.applyAsDouble(residuals.get(output), levels.get(output % levels.size())))
                .toList());
    }

    /** Asks for the distribution of target minus output, for each output. */
    private record Residuals(Split split, Model model, Regression task, boolean ofConstant)
            implements ModelQuestion<Distribution[]> {
        @Override
        public Distribution[] answer(Objective objective) {
            int width = task.loss().outputs();
            Distribution[] residuals =
                    Stream.generate(Distribution::new).limit(width).toArray(Distribution[]::new);
            FinalEvaluation.predictAll(objective, split, model, batch -> {
                Targets targets = new Targets(batch.targets(), batch.weights());
                float[] outputs = ofConstant ? offsetsAlone(batch) : batch.values();
                for (int at = 0; at < outputs.length; at++) {
                    float target = batch.targets()[at / task.ofLabel().outputs()];
                    residuals[at % width].add(target - outputs[at], targets.weight(at / width));
                }
            });
            return residuals;
        }
    }
}
