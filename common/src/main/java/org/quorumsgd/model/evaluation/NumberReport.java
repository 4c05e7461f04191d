package org.quorumsgd.model.evaluation;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.agent.Predictor;
import org.quorumsgd.agent.Split;
import org.quorumsgd.model.metric.Metric;
import org.quorumsgd.model.metric.NumberSums;
import org.quorumsgd.model.metric.RankedSums;
import org.quorumsgd.model.task.Label;
import org.quorumsgd.model.task.Regression;
import org.quorumsgd.model.task.Targets;
import org.quorumsgd.run.EvaluationReport;
import org.quorumsgd.run.EvaluationReport.CalibrationBin;
import org.quorumsgd.run.EvaluationReport.Importance;
import org.quorumsgd.run.EvaluationReport.ResidualBin;

/** The sums behind a regressor's report, in the scaled unit of its targets. A model of several labels gets no charts. */
final class NumberReport implements ReportSums {
    private static final long serialVersionUID = 1L;

    /** The histogram covers residuals from -4 RMSE to 4 RMSE in an odd number of bins, so that one is centered on 0. */
    private static final int RESIDUAL_BINS = 41;

    private static final double BIN_WIDTH_IN_RMSE = 0.2;

    private final Regression task;
    private final Regression constant;
    private final NumberSums known;
    private final NumberSums baseline;
    private final double width;
    private final long[] residuals = new long[RESIDUAL_BINS];
    private final CalibrationSums calibration = new CalibrationSums();
    private long examples;

    /**
     * @param constant the same task, calibrated for the {@link #constantOutputs}
     * @param known the evaluation of the same model on the whole split
     */
    NumberReport(Regression task, Regression constant, EvaluationSums known) {
        this(task, constant, (NumberSums) known.scores().sums().orElseThrow());
    }

    private NumberReport(Regression task, Regression constant, NumberSums known) {
        this.task = task;
        this.constant = constant;
        this.known = known;
        this.baseline = task.emptySums();
        this.width = BIN_WIDTH_IN_RMSE * known.labels().get(0).rootMeanSquare();
    }

    @Override
    public ReportSums empty() {
        return new NumberReport(task, constant, known);
    }

    @Override
    public void add(Predictor.Batch batch) {
        Targets targets = new Targets(batch.targets(), batch.weights(), batch.bases());
        constant.add(baseline, constantOutputs(batch), targets);
        examples += batch.targets().length / task.labels().size();
        float[] adjusted = task.adjusted(batch.values(), targets);
        int central = task.centralOutput();
        for (int at = 0; task.labels().size() == 1 && at < batch.targets().length; at++) {
            double target = batch.targets()[at];
            float prediction = adjusted[at * task.ofLabel().outputs() + central];
            double bin = Math.rint((target - prediction) / width) + (RESIDUAL_BINS - 1) / 2.0;
            residuals[(int) Math.max(0, Math.min(RESIDUAL_BINS - 1, bin))]++;
            double base = targets.base(at);
            calibration.add(
                    RankedSums.keyOf((float) (base + prediction)),
                    base + prediction,
                    base + target,
                    targets.weight(at));
        }
    }

    /** The baseline predicts the split's mean. With offsets it predicts those, scaled to the training rows, and quantiles come from its shifts. */
    private float[] constantOutputs(Predictor.Batch batch) {
        if (batch.offsets().length > 0
                || task.subtractsOffset()
                || !task.ofLabel().quantiles().isEmpty()) {
            return Calibration.offsetsAlone(batch);
        }
        float[] outputs = new float[batch.values().length];
        for (int at = 0; at < outputs.length; at++) {
            int label = at / task.ofLabel().outputs() % task.labels().size();
            outputs[at] = task.ofLabel().link().output(known.labels().get(label).targetMean());
        }
        return outputs;
    }

    @Override
    public void add(ReportSums sums) {
        NumberReport other = (NumberReport) sums;
        Arrays.setAll(residuals, bin -> residuals[bin] + other.residuals[bin]);
        calibration.add(other.calibration);
        baseline.add(other.baseline);
        examples += other.examples;
    }

    @Override
    public String importanceMetric() {
        return task.hasDeviance() ? task.criterion() : Metric.RMSE;
    }

    @Override
    public double[] errors(Predictor.Batch batch) {
        Targets targets = new Targets(batch.targets(), batch.weights(), batch.bases());
        double[] predictions = task.unscaled(task.adjusted(FinalEvaluation.outputs(task, batch), targets));
        int labels = task.labels().size();
        double[] errors = new double[batch.targets().length / labels];
        for (int at = 0; at < batch.targets().length; at++) {
            errors[at / labels] += task.deviance(predictions, targets, at) / labels;
        }
        return errors;
    }

    @Override
    public double weight(Predictor.Batch batch, int example) {
        return new Targets(batch.targets(), batch.weights()).weight(example);
    }

    @Override
    public List<String> shownOutputs() {
        return List.of(task.labels().get(0).name());
    }

    @Override
    public double[] shown(Predictor.Batch batch, int example) {
        float[] outputs = new float[task.loss().outputs()];
        for (int j = 0; j < outputs.length; j++) {
            outputs[j] = task.loss().link().output(batch.values()[example * outputs.length + j]);
        }
        double base = batch.bases().length == 0
                ? 0
                : batch.bases()[example] * task.labels().get(0).scale();
        return new double[] {task.predict(outputs, base)[task.centralOutput()]};
    }

    @Override
    public EvaluationReport report(Split split, @Nullable Importance importance) {
        Label label = task.labels().get(0);
        double step = label.scale() * width;
        return new EvaluationReport(
                EvaluationReport.VERSION,
                split.label(),
                examples,
                ReportSums.beside(task.metrics(known), task.metrics(baseline)),
                List.of(),
                List.of(),
                List.of(),
                calibration.bins().stream()
                        .map(bin -> new CalibrationBin(
                                bin.count(),
                                label.floored(label.unscaled(bin.predicted())),
                                label.unscaled(bin.observed()),
                                label.scale() * bin.deviation()))
                        .toList(),
                IntStream.range(0, task.labels().size() == 1 ? RESIDUAL_BINS : 0)
                        .mapToObj(bin -> new ResidualBin(
                                step * (bin - RESIDUAL_BINS / 2.0),
                                step * (bin + 1 - RESIDUAL_BINS / 2.0),
                                residuals[bin]))
                        .toList(),
                importance,
                null,
                null,
                null);
    }
}
