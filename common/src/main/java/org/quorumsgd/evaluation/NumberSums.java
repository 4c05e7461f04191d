package org.quorumsgd.evaluation;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.agent.Predictor;
import org.quorumsgd.agent.Scores;
import org.quorumsgd.agent.Split;
import org.quorumsgd.run.EvaluationReport;
import org.quorumsgd.run.EvaluationReport.CalibrationBin;
import org.quorumsgd.run.EvaluationReport.Importance;
import org.quorumsgd.run.EvaluationReport.Metric;
import org.quorumsgd.run.EvaluationReport.ResidualBin;

/** The sums behind a regressor's report, in the scaled unit of its targets. */
final class NumberSums implements PredictionSums {
    private static final long serialVersionUID = 1L;

    /** The histogram covers residuals from -4 RMSE to 4 RMSE in an odd number of bins, so that one is centered on 0. */
    private static final int RESIDUAL_BINS = 41;

    private static final double BIN_WIDTH_IN_RMSE = 0.2;

    /** Predictions are told apart up to this many standard deviations from the targets' mean. */
    private static final double RANGE = 8;

    private final EvaluationSums known;
    private final double mean;
    private final double width;
    private final long[] residuals = new long[RESIDUAL_BINS];
    private final BinnedPredictions calibration;
    private double absoluteFromMean;

    /** @param known the evaluation of the same model on the whole split, which gives the scales of the bins */
    NumberSums(EvaluationSums known) {
        double deviation = known.scores().targetDeviation(known.count());
        this.known = known;
        this.mean = known.scores().targetMean(known.count());
        this.width = BIN_WIDTH_IN_RMSE * known.scores().rootMeanSquare(known.count());
        this.calibration = new BinnedPredictions(mean - RANGE * deviation, mean + RANGE * deviation);
    }

    @Override
    public PredictionSums empty() {
        return new NumberSums(known);
    }

    @Override
    public void add(Predictor.Batch batch) {
        for (int example = 0; example < batch.targets().length; example++) {
            double target = batch.targets()[example];
            double prediction = batch.values()[example];
            double bin = Math.rint((target - prediction) / width) + (RESIDUAL_BINS - 1) / 2.0;
            residuals[(int) Math.max(0, Math.min(RESIDUAL_BINS - 1, bin))]++;
            calibration.add(prediction, target);
            absoluteFromMean += Math.abs(target - mean);
        }
    }

    @Override
    public void add(PredictionSums sums) {
        NumberSums other = (NumberSums) sums;
        Arrays.setAll(residuals, bin -> residuals[bin] + other.residuals[bin]);
        calibration.add(other.calibration);
        absoluteFromMean += other.absoluteFromMean;
    }

    @Override
    public double loss(Predictor.Batch batch, int example) {
        double residual = (double) batch.targets()[example] - batch.values()[example];
        return residual * residual;
    }

    @Override
    public EvaluationReport report(PredictionTask task, Split split, @Nullable Importance importance) {
        Scores scores = known.scores();
        long count = known.count();
        double scale = task.scale();
        List<Metric> metrics = List.of(
                new Metric(
                        PredictionTask.RMSE,
                        scale * scores.rootMeanSquare(count),
                        scale * scores.targetDeviation(count),
                        false),
                new Metric(
                        PredictionTask.MAE,
                        scale * scores.meanAbsolute(count),
                        scale * absoluteFromMean / count,
                        false),
                new Metric("R²", 1 - scores.unexplained(count), 0, true));
        List<CalibrationBin> bins = calibration.calibration().stream()
                .map(bin -> new CalibrationBin(
                        bin.count(),
                        task.mean() + scale * bin.predicted(),
                        task.mean() + scale * bin.observed(),
                        scale * bin.deviation()))
                .toList();
        List<ResidualBin> histogram = IntStream.range(0, RESIDUAL_BINS)
                .mapToObj(bin -> new ResidualBin(
                        scale * width * (bin - RESIDUAL_BINS / 2.0),
                        scale * width * (bin + 1 - RESIDUAL_BINS / 2.0),
                        residuals[bin]))
                .toList();
        return new EvaluationReport(
                EvaluationReport.VERSION,
                split.label(),
                count,
                task.ordered(metrics),
                List.of(),
                List.of(),
                List.of(),
                bins,
                histogram,
                importance);
    }
}
