package org.quorumsgd.model.evaluation;

import java.io.Serializable;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.Predictor;
import org.quorumsgd.agent.Split;
import org.quorumsgd.model.metric.Metric;
import org.quorumsgd.run.EvaluationReport;

/** The sums behind a report's charts and baselines, which agents compute for their own examples and the driver adds in agent order. */
public interface ReportSums extends Serializable {
    /** Returns new, empty sums of the same kind. */
    ReportSums empty();

    void add(Predictor.Batch batch);

    /** Adds sums of the same kind. */
    void add(ReportSums other);

    /** Returns the metric in which the importance of columns is measured. */
    String importanceMetric();

    /** Returns each example's term of that metric, which for RMSE is the squared error. */
    double[] errors(Predictor.Batch batch);

    /** Returns an example's weight in the metrics. */
    double weight(Predictor.Batch batch, int example);

    /** Returns the first label, or the classes, whose predictions a chart may show. */
    List<String> shownOutputs();

    /** Returns an example's prediction for each of those, in the label's unit or as a probability. */
    double[] shown(Predictor.Batch batch, int example);

    EvaluationReport report(Split split, EvaluationReport.@Nullable Importance importance);

    /** Pairs the metrics of a model with the same ones of a constant prediction, and leaves out those that the rows do not define. */
    static List<EvaluationReport.Metric> beside(List<Metric> model, List<Metric> constant) {
        return IntStream.range(0, model.size())
                .filter(at -> at == 0 || !Double.isNaN(constant.get(at).value()))
                .mapToObj(at -> new EvaluationReport.Metric(
                        model.get(at).name(),
                        model.get(at).value(),
                        constant.get(at).value(),
                        model.get(at).higherIsBetter()))
                .toList();
    }
}
