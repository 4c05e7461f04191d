package org.quorumsgd.session;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.spark.api.java.JavaSparkContext;
import org.quorumsgd.config.Backend;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.data.PerCommand;
import org.quorumsgd.files.RunDirectory;
import org.quorumsgd.preflight.ClusterSize;
import org.quorumsgd.preflight.GpuRequest;
import org.quorumsgd.preflight.Processor;
import org.quorumsgd.preflight.SparkSettings;
import org.quorumsgd.workload.CpuFallback;
import org.quorumsgd.workload.GpuProbe;

/**
 * Makes sure, before any data are read, that the runs of a command or a fit use their GPUs or say why not. It does nothing unless Spark's
 * settings ask for GPUs. If they are required, its methods throw an {@link InvalidInputException} instead of warning.
 */
public final class GpuCheck {
    private static final PerCommand<List<Object>, Optional<String>> SHOWN = new PerCommand<>();

    private final GpuRequest request;
    private final Function<Configuration, Optional<CpuFallback>> probe;
    private final org.apache.hadoop.conf.Configuration hadoop;
    private final RunConsole console;
    private final Map<List<Object>, Optional<CpuFallback>> answers = new HashMap<>();

    GpuCheck(
            GpuRequest request,
            Function<Configuration, Optional<CpuFallback>> probe,
            org.apache.hadoop.conf.Configuration hadoop,
            RunConsole console) {
        this.request = request;
        this.probe = probe;
        this.hadoop = hadoop;
        this.console = console;
    }

    static GpuCheck of(
            Supplier<JavaSparkContext> context, org.apache.hadoop.conf.Configuration hadoop, RunConsole console) {
        GpuProbe probe =
                new GpuProbe(context, () -> ClusterSize.of(context.get().sc()).executors());
        return new GpuCheck(GpuRequest.of(SparkSettings.current()), probe::fallback, hadoop, console);
    }

    /** Returns the warning that was shown for a run before it was planned. */
    static Optional<String> shownFor(PlannedRun run) {
        return SHOWN.get(run.hadoop(), GpuProbe.keyOf(run.experiment().configuration()), key -> Optional.empty());
    }

    /** Checks a new run, and returns what it will compute on. */
    public Processor processor(Configuration given) {
        return request.expectsGpus() && fallback(forNewRun(given)).isEmpty() ? Processor.GPU : Processor.CPU;
    }

    /** Checks a new run, and returns its configuration. If that leaves the backend open, it gets the one that can use the GPUs. */
    public Configuration forNewRun(Configuration given) {
        if (!request.expectsGpus()) {
            return given;
        }
        Configuration preferred = given.leavesBackendOpen() ? given.withBackend(Backend.TORCH) : given;
        Optional<CpuFallback> fallback = fallback(preferred);
        if (fallback.isEmpty()) {
            return preferred;
        }
        if (fallback(given).isPresent()) {
            report(given, fallback.get());
        }
        return given;
    }

    /** Checks a run that may have begun, and returns its configuration. One that has begun keeps its backend. */
    public Configuration forResumedRun(Configuration given, String output, String id) throws IOException {
        if (!request.expectsGpus() || !RunDirectory.exists(hadoop, output, id)) {
            return forNewRun(given);
        }
        if (!PlannedRun.isComplete(hadoop, output, id)) {
            Configuration begun =
                    ResumePoint.asBegun(RunDirectory.open(hadoop, output, id).manifest(), given);
            fallback(begun).ifPresent(fallback -> report(begun, fallback));
        }
        return given;
    }

    private Optional<CpuFallback> fallback(Configuration configuration) {
        return answers.computeIfAbsent(GpuProbe.keyOf(configuration), key -> probe.apply(configuration));
    }

    private void report(Configuration configuration, CpuFallback fallback) {
        String warning = request.warning(fallback);
        SHOWN.get(hadoop, GpuProbe.keyOf(configuration), key -> {
            console.warn("GPUs", warning);
            return Optional.of(warning);
        });
    }
}
