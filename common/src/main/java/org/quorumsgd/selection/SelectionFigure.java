package org.quorumsgd.selection;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.SelectionMetric;
import org.quorumsgd.model.metric.Metric;
import org.quorumsgd.model.task.Task;

/** The validation figure by which models are compared. Lower is better, so a metric that should be high is negated. */
public final class SelectionFigure {
    private SelectionFigure() {}

    /** Returns the name of the figure that a configuration selects by. */
    public static String name(Configuration configuration) {
        return ownName(configuration)
                .orElse(configuration.value(Keys.SELECTION_METRIC).label());
    }

    /** Returns that name if it is one of a PyTorch model's own metrics. */
    public static Optional<String> ownName(Configuration configuration) {
        return configuration.value(Keys.PYTHON_MAXIMIZE).or(() -> configuration.value(Keys.PYTHON_MINIMIZE));
    }

    /** Returns the figure that a configuration selects by; NaN if the model has not computed it. */
    public static double of(Configuration configuration, Optional<Task> task, EvaluationSums validation) {
        double sign = configuration.value(Keys.PYTHON_MAXIMIZE).isPresent() ? -1 : 1;
        return ownName(configuration)
                .map(name -> sign * validation.scores().own().means().getOrDefault(name, Double.NaN))
                .orElseGet(() -> of(configuration.value(Keys.SELECTION_METRIC), task, validation));
    }

    /** @param task what the model predicts; without one, the metric must be the loss */
    public static double of(SelectionMetric metric, Optional<Task> task, EvaluationSums validation) {
        if (metric == SelectionMetric.LOSS) {
            return validation.meanLoss();
        }
        Metric found = task.orElseThrow().metrics(validation).stream()
                .filter(each -> each.key().equals(metric.key()))
                .findFirst()
                .orElseThrow();
        return found.higherIsBetter() ? -found.value() : found.value();
    }

    /** @throws InvalidInputException if the task does not have the metric */
    public static void check(SelectionMetric metric, Task task) {
        List<String> keys =
                task.metrics(EvaluationSums.ZERO).stream().map(Metric::key).toList();
        List<SelectionMetric> allowed = Stream.of(SelectionMetric.values())
                .filter(each -> each == SelectionMetric.LOSS || keys.contains(each.key()))
                .toList();
        if (!allowed.contains(metric)) {
            throw InvalidInputException.of("Invalid " + Keys.SELECTION_METRIC.name() + ": " + metric.label()
                    + " (expected a metric of this label and loss: "
                    + allowed.stream().map(SelectionMetric::label).collect(Collectors.joining(", ")) + ")");
        }
    }
}
