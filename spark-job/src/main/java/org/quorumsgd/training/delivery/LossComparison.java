package org.quorumsgd.training.delivery;

import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.commons.math3.stat.StatUtils;
import org.quorumsgd.config.PlainLine;
import org.quorumsgd.model.task.Task;
import org.quorumsgd.report.Digits;

/**
 * The mean losses of two models on the same rows, without {@link Extremes}.
 *
 * @param constant the loss of the reference's mean prediction
 * @param error the standard error of the difference between the two models
 * @param bulk the candidate's loss without the few rows on which it loses most
 * @param cause names the extremes that were left out, or is empty
 */
public record LossComparison(
        String label,
        int rows,
        double candidate,
        double reference,
        double constant,
        double error,
        double bulk,
        String cause) {
    /** Fewer rows prove nothing. */
    private static final int FEWEST_ROWS = 20;

    private static final int FEW_ROWS = 3;

    /** It stands for a loss that is no number. Its square is finite. */
    private static final double LARGEST_LOSS = 1e100;

    /** Of the constant's loss. Between two nearly perfect fits, less does not matter. */
    private static final double NEGLIGIBLE = 0.02;

    /** Chance exceeds this many standard errors in 1 of 16,000 comparisons. */
    private static final double CERTAIN = 4;

    private static final double LIKELY = 2;

    /** A ruined model may lose so much on some rows that the standard error says nothing. A bulk of this many times the limit is no chance. */
    private static final double GROSS = 3;

    /** Returns nothing if there are too few rows. */
    public static Optional<LossComparison> of(Task task, String label, List<PredictedRow> all) {
        List<PredictedRow> known = all.stream().filter(row -> row.isKnown(task)).toList();
        if (known.size() < FEWEST_ROWS) {
            return Optional.empty();
        }
        Extremes extremes = Extremes.of(task, known);
        List<PredictedRow> rows =
                known.stream().filter(row -> !extremes.has(row)).toList();
        double[] weights = weights(task, rows, extremes);
        double[] mean = mean(rows, weights, PredictedRow::reference);
        Function<Function<PredictedRow, double[]>, double[]> losses = model -> IntStream.range(0, rows.size())
                .mapToDouble(at -> weights[at]
                        * PredictedRow.loss(
                                task, model.apply(rows.get(at)), rows.get(at).target()))
                .map(loss -> loss < LARGEST_LOSS ? loss : LARGEST_LOSS)
                .toArray();
        double[] candidate = losses.apply(PredictedRow::candidate);
        double[] reference = losses.apply(PredictedRow::reference);
        double[] excess = IntStream.range(0, rows.size())
                .mapToDouble(at -> candidate[at] - reference[at])
                .sorted()
                .toArray();
        return Optional.of(new LossComparison(
                label,
                rows.size(),
                StatUtils.mean(candidate),
                StatUtils.mean(reference),
                StatUtils.mean(losses.apply(row -> mean)),
                Math.sqrt(StatUtils.populationVariance(excess) / excess.length),
                StatUtils.mean(reference) + StatUtils.sum(excess, 0, excess.length - FEW_ROWS) / excess.length,
                cause(known, extremes)));
    }

    /** Returns weights with a mean of 1. */
    private static double[] weights(Task task, List<PredictedRow> rows, Extremes extremes) {
        double[] weights = rows.stream()
                .mapToDouble(row -> extremes.weight(row) * task.weightOf(row.target()))
                .toArray();
        double mean = StatUtils.mean(weights);
        return Arrays.stream(weights).map(weight -> weight / mean).toArray();
    }

    private static double[] mean(List<PredictedRow> rows, double[] weights, Function<PredictedRow, double[]> model) {
        return IntStream.range(0, model.apply(rows.get(0)).length)
                .mapToDouble(output -> IntStream.range(0, rows.size())
                                .mapToDouble(at -> weights[at] * model.apply(rows.get(at))[output])
                                .sum()
                        / rows.size())
                .toArray();
    }

    private static String cause(List<PredictedRow> rows, Extremes extremes) {
        List<Double> labels =
                rows.stream().filter(extremes::has).map(PredictedRow::target).toList();
        if (!labels.isEmpty()) {
            return ", without " + Digits.count(labels.size(), "extreme label") + " such as "
                    + Digits.of(Collections.max(labels, Comparator.comparingDouble(Math::abs)), 6);
        }
        return rows.stream()
                .filter(extremes::hasExtremeWeight)
                .map(PredictedRow::weight)
                .max(Comparator.naturalOrder())
                .map(heaviest -> ", with extreme weights such as " + Digits.of(heaviest, 6) + " limited")
                .orElse("");
    }

    /** Returns whether the candidate's loss is more than a multiple of the reference's, by enough to warn of it. */
    public boolean isLikelyAbove(double factor) {
        return isAbove(factor, LIKELY, NEGLIGIBLE / 10);
    }

    /** Returns the same, by enough to refuse it. */
    public boolean isCertainlyAbove(double factor) {
        return isAbove(factor, CERTAIN, NEGLIGIBLE);
    }

    private boolean isAbove(double factor, double errors, double negligible) {
        double excess = candidate - reference;
        return candidate > factor * reference
                && excess > negligible * constant
                && (excess > errors * error || bulk > GROSS * factor * reference);
    }

    /** Returns whether the candidate's loss is less than a share of the reference's, beyond chance. */
    public boolean isCertainlyBelow(double share) {
        return candidate < share * reference
                && reference - candidate > Math.max(NEGLIGIBLE * constant, CERTAIN * error);
    }

    /** Describes it, with what the two models are called. */
    public String text(String candidateName, String referenceName) {
        return PlainLine.of(String.format(
                Locale.ROOT,
                "on %,d held-out rows%s, the loss of %s is %s with %s and %s with %s",
                rows,
                cause,
                label,
                Digits.of(candidate, 3),
                candidateName,
                Digits.of(reference, 3),
                referenceName));
    }
}
