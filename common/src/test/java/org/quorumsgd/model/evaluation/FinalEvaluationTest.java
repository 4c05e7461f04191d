package org.quorumsgd.model.evaluation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.assertj.core.api.Assertions.within;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.agent.Predictor;
import org.quorumsgd.agent.Scores;
import org.quorumsgd.agent.Split;
import org.quorumsgd.config.Batch;
import org.quorumsgd.model.metric.NumberSums;
import org.quorumsgd.model.task.Absolute;
import org.quorumsgd.model.task.Classification;
import org.quorumsgd.model.task.Label;
import org.quorumsgd.model.task.Regression;
import org.quorumsgd.model.task.Squared;
import org.quorumsgd.model.task.Targets;
import org.quorumsgd.model.task.Task;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.run.EvaluationReport;
import org.quorumsgd.run.EvaluationReport.CalibrationBin;
import org.quorumsgd.run.EvaluationReport.Cell;
import org.quorumsgd.run.EvaluationReport.ColumnImportance;
import org.quorumsgd.run.EvaluationReport.Importance;
import org.quorumsgd.run.EvaluationReport.Metric;
import org.quorumsgd.run.EvaluationReport.ResidualBin;

/** The sums behind the report, against values worked out by hand. */
final class FinalEvaluationTest {
    private static final Classification TWO_CLASSES = Classification.of("y", List.of("no", "yes"));

    @Test
    void twoAgentsSumsGiveTheMetricsOfAllExamples() {
        EvaluationReport report =
                merged(TWO_CLASSES, binary(0.125f, 0, 0.375f, 1, 0.25f, 0), binary(0.625f, 0, 0.875f, 1));

        assertMetric(
                report,
                "log loss",
                -Math.log(0.875 * 0.375 * 0.75 * 0.375 * 0.875) / 5,
                -0.6 * Math.log(0.6) - 0.4 * Math.log(0.4));
        assertMetric(report, "accuracy", 0.6, 0.6);
        assertMetric(report, "balanced accuracy", (2 / 3.0 + 0.5) / 2, 0.5);
        assertMetric(report, "macro F1", (2 / 3.0 + 0.5) / 2, 0.75 / 2);
        assertMetric(report, "ROC AUC", 5 / 6.0, 0.5);
        assertMetric(report, "average precision", (1 + 2 / 3.0) / 2, 0.4);
        assertThat(report.confusion())
                .containsExactly(new Cell(0, 0, 2), new Cell(0, 1, 1), new Cell(1, 0, 1), new Cell(1, 1, 1));
        assertThat(report.roc())
                .extracting(point -> 3 * point.falsePositiveRate(), point -> 2 * point.truePositiveRate())
                .containsExactly(
                        tuple(0.0, 0.0),
                        tuple(0.0, 1.0),
                        tuple(1.0, 1.0),
                        tuple(1.0, 2.0),
                        tuple(2.0, 2.0),
                        tuple(3.0, 2.0));
        assertThat(report.calibration())
                .extracting(CalibrationBin::count, CalibrationBin::predicted, CalibrationBin::observed)
                .containsExactly(tuple(2L, 0.1875, 0.0), tuple(2L, 0.5, 0.5), tuple(1L, 0.875, 1.0));
        assertThat(report.warning()).isEmpty();
        assertThat(EvaluationReport.fromJson("file", report.toJson())).isEqualTo(report);
    }

    @Test
    void aConstantModelIsToldFromASplitThatCannotTell() {
        EvaluationReport constant = merged(TWO_CLASSES, binary(0.5f, 0, 0.5f, 1));
        EvaluationReport oneClass = merged(TWO_CLASSES, binary(0.75f, 1, 0.875f, 1));

        assertThat(constant.warning())
                .contains(
                        "The model is no better than a constant prediction: its test log loss is 0.69315, and that of the constant is 0.69315.");
        assertThat(oneClass.beatsConstant()).isNull();
        assertThat(oneClass.roc()).isEmpty();
    }

    @Test
    void numbersAreReportedInTheUnitOfTheLabel() {
        float[] predictions = {-1, 0, 0, 3};
        float[] targets = {-1, -1, 1, 5};

        EvaluationReport report = merged(
                Regression.of(new Absolute(), List.of(new Label("y", 100, 10))),
                new Predictor.Batch(predictions, targets, new float[0], new float[0], new float[0]));

        assertThat(report.metrics()).extracting(Metric::name).containsExactly("MAE", "RMSE", "R²");
        assertMetric(report, "RMSE", 10 * Math.sqrt(1.5), 10 * Math.sqrt(6));
        assertMetric(report, "MAE", 10, 20);
        assertMetric(report, "R²", 0.75, 0);
        assertThat(report.calibration()).last().isEqualTo(new CalibrationBin(1, 130, 150, 0));
        List<ResidualBin> filled =
                report.residuals().stream().filter(bin -> bin.count() > 0).toList();
        assertThat(filled)
                .zipSatisfy(
                        List.of(-10.0, 0.0, 10.0, 20.0),
                        (bin, residual) -> assertThat(residual).isBetween(bin.from(), bin.to()));
    }

    /** Shuffling x, which is 1 or -1, gives a residual of 2 half of the time: the RMSE rises from 0 to sqrt(2). */
    @Test
    void onlyTheColumnThatTheModelUsesIsImportant() {
        Regression task = Regression.of(new Squared(), List.of(new Label("y", 0, 10)));
        NumberSums sums = new NumberSums(1);
        sums.labels().get(0).add(0, 0, 0, false, 1);
        EvaluationSums known = new EvaluationSums(0, -1, 1, Scores.of(sums, 1));
        Importance importance = ImportanceSums.of(
                        new SecondColumn(), new NumberReport(task, task, known), 2, 1, new RandomStreams(1))
                .importance("RMSE");

        assertThat(Objects.requireNonNull(importance).examples()).isEqualTo(2_000);
        ColumnImportance used = importance.columns().get(0);
        assertThat(used.name()).isEqualTo("x");
        assertThat(used.increase()).isCloseTo(10 * Math.sqrt(2), within(0.5));
        assertThat(importance.columns().get(1).name()).isEqualTo("unused");
        assertThat(importance.columns().get(1).increase()).isZero();
    }

    @Test
    void aWideTableMeasuresImportanceWithFewerMembers() {
        assertThat(List.of(5, 14, 300))
                .map(columns -> ImportanceSums.affordableMembers(columns, 8))
                .containsExactly(8, 5, 1);
    }

    @Test
    void aLaterFormatIsRefused() {
        String json = new String(merged(TWO_CLASSES, binary(0.5f, 0)).toJson(), StandardCharsets.UTF_8);

        assertThatThrownBy(() -> EvaluationReport.fromJson(
                        "file",
                        json.replace("\"version\" : 2", "\"version\" : 3").getBytes(StandardCharsets.UTF_8)))
                .hasMessageStartingWith("Invalid version of file: 3");
    }

    private static EvaluationReport merged(Task task, Predictor.Batch... ofAgents) {
        EvaluationSums known = EvaluationSums.ZERO;
        for (Predictor.Batch batch : ofAgents) {
            Task.Evaluator evaluator = task.evaluator();
            evaluator.add(batch.values(), new Targets(batch.targets(), batch.weights()));
            known = known.plus(evaluator.result());
        }
        ReportSums all = task instanceof Regression regression
                ? new NumberReport(regression, regression, known)
                : new ClassReport((Classification) task, known);
        for (Predictor.Batch batch : ofAgents) {
            ReportSums own = all.empty();
            own.add(batch);
            all.add(own);
        }
        return all.report(Split.TEST, null);
    }

    /** @param pairs the probability of the second class and the label, example after example */
    private static Predictor.Batch binary(float... pairs) {
        Predictor.Batch batch = new Predictor.Batch(
                new float[pairs.length], new float[pairs.length / 2], new float[0], new float[0], new float[0]);
        for (int i = 0; i < pairs.length; i += 2) {
            batch.values()[i] = 1 - pairs[i];
            batch.values()[i + 1] = pairs[i];
            batch.targets()[i / 2] = pairs[i + 1];
        }
        return batch;
    }

    private static void assertMetric(EvaluationReport report, String name, double model, double baseline) {
        Metric metric = report.metrics().stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow();
        assertThat(metric.model()).as(name).isCloseTo(model, within(1e-12));
        assertThat(metric.baseline()).as("baseline of " + name).isCloseTo(baseline, within(1e-12));
    }

    /** A perfect model of a label that equals the second column, on rows that are sorted by it. */
    private static final class SecondColumn implements Predictor {
        @Override
        public int size() {
            return 100_000;
        }

        @Override
        public List<String> columns() {
            return List.of("unused", "x");
        }

        @Override
        public void predict(int[] positions, Consumer<Batch> consumer) {
            predictPermuted(positions, 0, new int[0], consumer);
        }

        @Override
        public void predictPermuted(int[] positions, int column, int[] donors, Consumer<Batch> consumer) {
            for (int i = 0; i < positions.length; i++) {
                consumer.accept(new Batch(
                        x(positions[column == 1 ? donors[i] : i]),
                        x(positions[i]),
                        new float[0],
                        new float[0],
                        new float[0]));
            }
        }

        private float[] x(int position) {
            return new float[] {position < size() / 2 ? -1 : 1};
        }
    }
}
