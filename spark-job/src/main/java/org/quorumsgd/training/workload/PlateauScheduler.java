package org.quorumsgd.training.workload;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.backend.python.Scheduler;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Problems;
import org.quorumsgd.config.ScheduleName;
import org.quorumsgd.run.QuorumHash;
import org.quorumsgd.schedule.ReduceOnPlateau;
import org.quorumsgd.selection.SelectionFigure;

/**
 * A PyTorch model's own {@code ReduceLROnPlateau}. The driver steps it, because only the driver knows how the reported model does.
 *
 * @param monitor the name of the validation value that it follows: the loss, or one of the model's own metrics
 * @param everyEpochs the time between two of its steps
 */
public record PlateauScheduler(ReduceOnPlateau rule, String monitor, int everyEpochs) {
    private static final String LOSS = "loss";
    private static final String NAME = "the model's ReduceLROnPlateau";

    /**
     * @param metrics the names of the model's own metrics; null if they are not known yet
     * @throws InvalidInputException with every reason why the run cannot step it
     */
    static PlateauScheduler of(
            Scheduler.OnPlateau own, Configuration configuration, @Nullable List<String> metrics, long validationRows) {
        String monitor = Optional.ofNullable(own.monitor())
                .or(() -> SelectionFigure.ownName(configuration))
                .orElse(LOSS);
        PlateauScheduler scheduler = new PlateauScheduler(own.rule(), monitor, own.everyEpochs());
        Problems problems = new Problems();
        scheduler.checkMonitor(configuration, metrics, problems);
        checkRun(configuration, validationRows, problems);
        problems.throwIfAny();
        return scheduler;
    }

    private void checkMonitor(Configuration configuration, @Nullable List<String> metrics, Problems problems) {
        if (metrics != null && !monitor.equals(LOSS) && !metrics.contains(monitor)) {
            List<String> names =
                    Stream.concat(Stream.of(LOSS), metrics.stream()).toList();
            problems.invalid("value that " + NAME + " monitors", monitor, "one of " + String.join(", ", names));
        }
        boolean isContrary = rule.maximizes()
                ? monitor.equals(LOSS)
                        || configuration.value(Keys.PYTHON_MINIMIZE).equals(Optional.of(monitor))
                : configuration.value(Keys.PYTHON_MAXIMIZE).equals(Optional.of(monitor));
        if (isContrary) {
            problems.invalid(
                    "mode of " + NAME,
                    rule.maximizes() ? "max" : "min",
                    (rule.maximizes() ? "min" : "max") + ", because it monitors the validation " + monitor
                            + "; its attribute quorum_monitor names another value");
        }
    }

    private static void checkRun(Configuration configuration, long validationRows, Problems problems) {
        String needsRows = ", because " + NAME + " needs validation rows";
        if (validationRows == 0) {
            problems.invalid(configuration, Keys.DATA_VALIDATION_FRACTION, "more" + needsRows);
        }
        if (configuration.value(Keys.SELECTION_REFIT)) {
            problems.invalid(configuration, Keys.SELECTION_REFIT, "false" + needsRows);
        }
        if (configuration.value(Keys.LEARNING_RATE_SCHEDULE) == ScheduleName.PLATEAU) {
            problems.invalid(configuration, Keys.LEARNING_RATE_SCHEDULE, "another one beside " + NAME);
        }
    }

    /** Returns the monitored value, unless the model has not computed it. */
    public Optional<Double> valueIn(EvaluationSums validation) {
        return monitor.equals(LOSS)
                ? Optional.of(validation.meanLoss())
                : Optional.ofNullable(validation.scores().own().means().get(monitor));
    }

    /** Adds the hash by which a resumed run finds that the scheduler has changed. */
    void addTo(Map<String, String> sha256) {
        List<Object> settings = List.of(
                monitor,
                everyEpochs,
                rule.maximizes(),
                rule.isRelative(),
                rule.patience(),
                rule.cooldown(),
                DoubleStream.of(rule.rate(), rule.factor(), rule.threshold(), rule.minRate(), rule.eps())
                        .mapToObj(Double::toHexString) // Decimal digits differ between versions of Java.
                        .toList());
        sha256.put(NAME, QuorumHash.sha256(settings.toString().getBytes(StandardCharsets.UTF_8)));
    }
}
