package org.quorumsgd.training.gate;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.quorumsgd.model.task.Task;
import org.quorumsgd.run.SplitRule;
import org.quorumsgd.run.TimeColumn;

/**
 * Tonight's table and model.
 *
 * @param task nothing unless the model is one whose predictions the gate can compute
 * @param hasClasses whether the label holds classes
 * @param own the columns that tonight's run uses; the sample also has those of the last good night
 * @param rows the number of rows that have a label
 * @param classes those of all rows; empty for numbers
 * @param sample of all rows
 * @param newRows a sample of those that are newer than the last good night's, which in a large table is denser
 */
record Night(
        List<String> labels,
        Optional<Task> task,
        boolean hasClasses,
        List<String> own,
        Optional<TimeColumn> time,
        SplitRule split,
        long rows,
        Set<String> classes,
        Sample sample,
        Sample newRows) {

    /** Returns a model's predictions of each label. */
    List<Predictions> predictions(Function<Sample.Example, double[]> model) {
        return task.map(known -> Predictions.of(known, model)).orElse(List.of());
    }

    /** Returns a time as a date, an instant or a plain number. */
    String timeText(double value) {
        return (time.filter(TimeColumn::dates).isPresent() ? split.ofDates() : split).timeText(value);
    }
}
