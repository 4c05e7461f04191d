package org.quorumsgd.training.plan;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.quorumsgd.config.Backend;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.data.PerCommand;
import org.quorumsgd.platform.resources.Processor;
import org.quorumsgd.training.preflight.GpuRequest;
import org.quorumsgd.training.workload.CpuFallback;

/**
 * Makes sure, before any data are read, that the runs of a command or a fit use their GPUs or say why not. It does nothing unless Spark's
 * settings ask for GPUs. If they are required, its methods throw an {@link InvalidInputException} instead of warning.
 */
public final class GpuCheck {
    private static final PerCommand<List<Object>, Optional<String>> SHOWN = new PerCommand<>();

    private final GpuRequest request;
    private final Function<Configuration, Optional<CpuFallback>> probe;
    private final org.apache.hadoop.conf.Configuration hadoop;
    private final Consumer<String> warnings;
    private final Map<List<Object>, Optional<CpuFallback>> answers = new HashMap<>();

    GpuCheck(
            GpuRequest request,
            Function<Configuration, Optional<CpuFallback>> probe,
            org.apache.hadoop.conf.Configuration hadoop,
            Consumer<String> warnings) {
        this.request = request;
        this.probe = probe;
        this.hadoop = hadoop;
        this.warnings = warnings;
    }

    /** Returns the warning that was shown for a run before it was planned. */
    public static Optional<String> shownFor(PlannedRun run) {
        return SHOWN.get(run.hadoop(), GpuProbe.keyOf(run.experiment().configuration()), key -> Optional.empty());
    }

    boolean areExpected() {
        return request.expectsGpus();
    }

    /** Checks a new run, and returns what it will compute on. */
    Processor processor(Configuration given) {
        return request.expectsGpus() && fallback(forNewRun(given)).isEmpty() ? Processor.GPU : Processor.CPU;
    }

    /** Checks a new run, and returns its configuration. If that leaves the backend open, it gets the one that can use the GPUs. */
    Configuration forNewRun(Configuration given) {
        if (!request.expectsGpus()) {
            return given;
        }
        Configuration preferred = given.stated().leavesBackendOpen()
                ? given.stated().with(Keys.MODEL_BACKEND, Backend.TORCH).beforeData()
                : given;
        Optional<CpuFallback> fallback = fallback(preferred);
        if (fallback.isEmpty()) {
            return preferred;
        }
        if (fallback(given).isPresent()) {
            report(given, fallback.get());
        }
        return given;
    }

    /** Checks a run that has begun, and so keeps its backend. */
    void checkResumed(Configuration given, RecordedRun run) throws IOException {
        if (request.expectsGpus() && !run.isComplete()) {
            Configuration begun = RecordedRun.asBegun(run.manifest(), given);
            fallback(begun).ifPresent(fallback -> report(begun, fallback));
        }
    }

    private Optional<CpuFallback> fallback(Configuration configuration) {
        return answers.computeIfAbsent(GpuProbe.keyOf(configuration), key -> probe.apply(configuration));
    }

    private void report(Configuration configuration, CpuFallback fallback) {
        String warning = request.warning(fallback);
        SHOWN.get(hadoop, GpuProbe.keyOf(configuration), key -> {
            warnings.accept(warning);
            return Optional.of(warning);
        });
    }
}
