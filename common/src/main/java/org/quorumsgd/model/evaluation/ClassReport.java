package org.quorumsgd.model.evaluation;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.agent.Predictor;
import org.quorumsgd.agent.Split;
import org.quorumsgd.model.metric.ClassSums;
import org.quorumsgd.model.metric.Metric;
import org.quorumsgd.model.metric.Ranking;
import org.quorumsgd.model.task.Classification;
import org.quorumsgd.model.task.Targets;
import org.quorumsgd.run.EvaluationReport;
import org.quorumsgd.run.EvaluationReport.CalibrationBin;
import org.quorumsgd.run.EvaluationReport.Cell;
import org.quorumsgd.run.EvaluationReport.Importance;
import org.quorumsgd.run.EvaluationReport.RocPoint;

/** The sums behind a classifier's report. The confusion matrix counts rows, and everything else is weighted. */
final class ClassReport implements ReportSums {
    private static final long serialVersionUID = 1L;

    /** The whole confusion matrix of 40 classes. */
    private static final int MOST_CELLS = 1_600;

    /** A point of the ROC curve is kept once the two rates together have moved this far. */
    private static final double ROC_STEP = 0.005;

    private final Classification task;
    private final EvaluationSums known;
    private final int classes;

    /** Counts by actual * classes + predicted; sparse, because there may be thousands of classes. */
    private final TreeMap<Long, Long> cells = new TreeMap<>();

    /** Of the probability of the positive one of two classes, or of every class. */
    private final Ranking ranking = new Ranking();

    /** Of the probability of the positive one of two classes, or of the most probable class. */
    private final CalibrationSums calibration = new CalibrationSums();

    /** @param known the evaluation of the same model on the whole split */
    ClassReport(Classification task, EvaluationSums known) {
        this.task = task;
        this.known = known;
        this.classes = task.classes().size();
    }

    @Override
    public ReportSums empty() {
        return new ClassReport(task, EvaluationSums.ZERO);
    }

    @Override
    public void add(Predictor.Batch batch) {
        for (int example = 0; example < batch.targets().length; example++) {
            float[] probabilities = task.probabilities(batch.values(), example);
            int actual = (int) batch.targets()[example];
            int predicted = task.predict(probabilities);
            if (predicted >= 0) {
                double weight = weight(batch, example);
                cells.merge((long) actual * classes + predicted, 1L, Long::sum);
                int shown = classes == 2 ? task.positive() : predicted;
                calibration.add(
                        Ranking.keyOf(probabilities[shown]), probabilities[shown], shown == actual ? 1 : 0, weight);
                for (int c = 0; c < classes; c++) {
                    if (classes > 2 || c == shown) {
                        ranking.add(probabilities[c], c == actual ? 1 : 0, weight);
                    }
                }
            }
        }
    }

    @Override
    public void add(ReportSums sums) {
        ClassReport other = (ClassReport) sums;
        other.cells.forEach((cell, count) -> cells.merge(cell, count, Long::sum));
        ranking.add(other.ranking);
        calibration.add(other.calibration);
    }

    @Override
    public String importanceMetric() {
        return Metric.LOG_LOSS;
    }

    @Override
    public double[] errors(Predictor.Batch batch) {
        double[] errors = new double[batch.targets().length];
        Arrays.setAll(
                errors,
                at -> EvaluationSums.logLoss(task.probabilities(batch.values(), at), (int) batch.targets()[at]));
        return errors;
    }

    @Override
    public double weight(Predictor.Batch batch, int example) {
        return task.rowWeight(new Targets(batch.targets(), batch.weights()), example);
    }

    @Override
    public List<String> shownOutputs() {
        return shownClasses().mapToObj(task.classes()::get).toList();
    }

    @Override
    public double[] shown(Predictor.Batch batch, int example) {
        return shownClasses()
                .mapToDouble(c -> batch.values()[example * classes + c])
                .toArray();
    }

    private IntStream shownClasses() {
        return classes == 2 ? IntStream.of(task.positive()) : IntStream.range(0, classes);
    }

    @Override
    public EvaluationReport report(Split split, @Nullable Importance importance) {
        ClassSums sums = (ClassSums) known.scores().sums().orElseThrow();
        return new EvaluationReport(
                EvaluationReport.VERSION,
                split.label(),
                known.count(),
                ReportSums.beside(task.metrics(sums), task.metrics(task.constant(sums))),
                task.classes(),
                cells.entrySet().stream()
                        .map(cell -> new Cell(
                                (int) (cell.getKey() / classes), (int) (cell.getKey() % classes), cell.getValue()))
                        .sorted(Comparator.comparingLong(Cell::count).reversed())
                        .limit(MOST_CELLS)
                        .toList(),
                roc(),
                calibration.bins().stream()
                        .map(bin -> new CalibrationBin(
                                bin.count(),
                                bin.predicted(),
                                bin.observed(),
                                Math.sqrt(Math.max(0, bin.observed() * (1 - bin.observed())) / bin.count())))
                        .toList(),
                List.of(),
                importance,
                null,
                task.positiveClass(),
                null);
    }

    /** Returns the curve from (0, 0) to (1, 1). It is empty unless both outcomes occur. */
    private List<RocPoint> roc() {
        List<Ranking.Decision> decisions = ranking.decisions();
        List<RocPoint> curve = new ArrayList<>(decisions.isEmpty() ? List.of() : List.of(new RocPoint(1, 0, 0)));
        double kept = 0;
        for (int at = 0; at < decisions.size(); at++) {
            Ranking.Decision decision = decisions.get(at);
            double way = decision.truePositiveRate() + decision.falsePositiveRate();
            if (way >= kept + ROC_STEP || at == decisions.size() - 1) {
                curve.add(
                        new RocPoint(decision.threshold(), decision.falsePositiveRate(), decision.truePositiveRate()));
                kept = way;
            }
        }
        return curve;
    }
}
