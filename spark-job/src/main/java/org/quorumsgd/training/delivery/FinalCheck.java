package org.quorumsgd.training.delivery;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.StructField;
import org.quorumsgd.backend.saved.SavedRun;
import org.quorumsgd.data.reading.TableReading;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.task.Task;
import org.quorumsgd.score.Labels;
import org.quorumsgd.store.RunDirectory;
import org.quorumsgd.training.plan.PlannedRun;
import org.quorumsgd.training.workload.AssignedRows;

/**
 * Checks the model of a final training, which has no held-out figures. It is loaded as {@code score} loads it, and predicts the rows that the first
 * model has held out. It has learnt them, so it should beat that model there, and be about as good as the last good one.
 */
public final class FinalCheck {
    private static final int MOST_ROWS = 20_000;
    private static final int MOST_OUTPUTS = 1_000_000;

    /** The factors on the first model's loss from which the final one gets a warning, and is refused. */
    private static final double WARNED = 1.2;

    private static final double REFUSED = 1.5;

    /** The last good model may have learnt these rows more closely, so its limits are wider. */
    private static final double WARNED_BY_LAST = 1.3;

    private static final double REFUSED_BY_LAST = 2;

    /** The cost of a {@link LevelShift} from which a weighted run gets a warning. A true change of the newest rows can have it too. */
    private static final double WARNED_LEVEL = 0.1;

    private static final List<String> MODELS = List.of("_quorum_final", "_quorum_first", "_quorum_last");
    private static final int WEIGHT = MODELS.size();

    private FinalCheck() {}

    /**
     * Checks a run whose final training is done. A PyTorch model has no objections.
     *
     * @param lastGood the run whose model it would replace
     */
    public static Objections of(SparkSession session, PlannedRun plan, Optional<RunDirectory> lastGood)
            throws IOException {
        SavedRun run = SavedRun.openUnfinished(plan.existingDirectory().path().toString(), plan.hadoop(), List.of());
        SavedRun first = run.firstRun(List.of());
        Preprocessing preprocessing = first.preparation();
        Optional<AssignedRows> table = plan.experiment().workload().assignedRows(session);
        if (preprocessing == null || table.isEmpty()) {
            return Objections.NONE;
        }
        Optional<SavedRun> last = lastGood.isEmpty()
                ? Optional.empty()
                : Optional.of(SavedRun.open(lastGood.get().path().toString(), plan.hadoop(), List.of())
                        .finalRun(List.of()));
        InternalRow[] rows = predicted(
                table.get(), preprocessing, List.of(Optional.of(run.finalRun(List.of())), Optional.of(first), last));
        Task task = preprocessing.task();
        return IntStream.range(0, task.labels().size())
                .mapToObj(label -> judge(
                        task,
                        task.labels().get(label).name(),
                        beside(task, label, rows, 1),
                        beside(task, label, rows, 2)))
                .reduce(Objections.NONE, Objections::and);
    }

    /** Only the final model learns the weights of the newest rows. If they have changed, they favour it in every loss. */
    private static Objections judge(
            Task task, String label, List<PredictedRow> withFirst, List<PredictedRow> withLast) {
        Optional<LossComparison> last = LossComparison.of(task, label, withLast);
        Objections byLoss = judge(LossComparison.of(task, label, withFirst), last);
        return last.filter(any ->
                        byLoss.equals(Objections.NONE) && !task.weightColumn().isEmpty())
                .flatMap(losses -> LevelShift.of(task, withLast, Math.min(losses.candidate(), losses.reference())))
                .filter(shift -> shift.cost() > WARNED_LEVEL)
                .map(shift -> Objections.of(shift.text(label, task.weightColumn()), false))
                .orElse(byLoss);
    }

    static Objections judge(Optional<LossComparison> withFirst, Optional<LossComparison> withLast) {
        boolean beatsFirst = withFirst
                .filter(losses -> losses.candidate() < losses.reference())
                .isPresent();
        Objections byFirst = withFirst
                .filter(losses -> losses.isLikelyAbove(WARNED))
                .map(losses -> Objections.of(
                        losses.text("the final model", "the first one"), losses.isCertainlyAbove(REFUSED)))
                .orElse(Objections.NONE);
        if (!byFirst.reasons().isEmpty()) {
            return byFirst;
        }
        return byFirst.and(withLast.filter(losses -> losses.isLikelyAbove(WARNED_BY_LAST))
                .map(losses -> Objections.of(
                        losses.text("the final model", "the last good one"),
                        !beatsFirst && losses.isCertainlyAbove(REFUSED_BY_LAST)))
                .orElse(Objections.NONE));
    }

    /** Returns a sample that depends only on the rows' values: each model's predictions, the weight, and the columns of each label. */
    private static InternalRow[] predicted(AssignedRows table, Preprocessing own, List<Optional<SavedRun>> models)
            throws IOException {
        Column weight = SampledRows.weight(Optional.of(own.task()));
        List<StructField> labels = table.labels().stream()
                .map(label -> TableReading.find(table.rows().schema(), label).orElseThrow())
                .toList();
        Dataset<Row> rows = table.rows()
                .filter(labels.stream()
                        .map(label -> TableReading.quoted(label.name()).isNotNull())
                        .reduce(SampledRows.isHeldOut(table.rows()).and(weight.gt(0)), Column::and))
                .orderBy(SampledRows.hash(Stream.of(table.rows().schema().fields())))
                .limit(Math.min(MOST_ROWS, MOST_OUTPUTS / own.task().loss().outputs()));
        List<Column> columns = new ArrayList<>();
        for (int at = 0; at < models.size(); at++) {
            rows = ModelPredictions.appended(rows, models.get(at), own, MODELS.get(at));
            columns.add(functions.col(MODELS.get(at)));
        }
        columns.add(weight);
        labels.forEach(label -> columns.addAll(Labels.columns(label, functions.lit(null))));
        return rows.select(columns.toArray(Column[]::new))
                .queryExecution()
                .executedPlan()
                .executeCollect();
    }

    private static List<PredictedRow> beside(Task task, int label, InternalRow[] rows, int reference) {
        Labels labels = new Labels(task.classes(), WEIGHT + 1 + 2 * label);
        return Stream.of(rows)
                .map(row -> new PredictedRow(
                        row.getDouble(WEIGHT),
                        ModelPredictions.target(task, labels, row),
                        PredictedRow.ofLabel(task, label, ModelPredictions.read(row, 0)),
                        PredictedRow.ofLabel(task, label, ModelPredictions.read(row, reference))))
                .toList();
    }
}
