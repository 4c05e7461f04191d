package org.quorumsgd.training.session;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.spark.SparkEnv;
import org.quorumsgd.agent.AgentReport;
import org.quorumsgd.agent.Place;
import org.quorumsgd.ensemble.RoundRecord;
import org.quorumsgd.platform.driver.Kernels;
import org.quorumsgd.run.Manifest;
import org.quorumsgd.training.plan.GpuCheck;
import org.quorumsgd.training.plan.PlannedRun;
import org.quorumsgd.training.preflight.GpuRequest;
import org.quorumsgd.training.workload.Workload;

/** Watches where the agents of a run compute, and warns of GPUs that stay idle and of processors or operators that round differently. */
final class ExecutorReports {

    private final boolean isNative;
    private final Optional<String> shownWarning;
    private final RunWarnings warnings;
    private final GpuRequest gpus = GpuRequest.of(SparkEnv.get().conf());
    private final Set<Place> seen = new HashSet<>();

    ExecutorReports(PlannedRun plan, RunWarnings warnings) {
        this.isNative = plan.experiment().workload().agentMemory().isNative();
        this.shownWarning = GpuCheck.shownFor(plan);
        this.warnings = warnings;
        shownWarning.ifPresent(warnings::keep);
    }

    /** Returns the kernels of the rounds before a resume. Earlier versions recorded only the settings from which they follow. */
    static List<String> kernelsOf(Manifest before) {
        if (!before.kernels().isEmpty() || !before.computing().containsKey("processor")) {
            return before.kernels();
        }
        Map<String, String> first = new HashMap<>();
        Map<String, String> last = new HashMap<>();
        before.computing().forEach((name, joined) -> {
            List<String> values = List.of(joined.replace("none", "").split("; ", -1));
            first.put(name, values.get(0));
            last.put(name, values.get(values.size() - 1));
        });
        return List.of(Kernels.of(first), Kernels.of(last));
    }

    /** Returns the manifest with the kernels and operators that a resumed run used before. */
    Manifest resumed(Manifest manifest, ResumePoint from) {
        return withOperator(isNative ? manifest.withKernels(from.kernels()) : manifest, from.nondeterministic());
    }

    /** Returns the manifest with how this round's agents have computed; it is the same object if there is nothing new. */
    Manifest after(RoundRecord round, Manifest manifest) {
        return withOperator(withKernels(round, manifest), OwnMetrics.nondeterministic(round));
    }

    private Manifest withOperator(Manifest manifest, Optional<String> nondeterministic) {
        if (nondeterministic.isEmpty() || manifest.computing().containsKey(Manifest.NONDETERMINISTIC)) {
            return manifest;
        }
        warnings.add(Workload.nondeterminismWarning(nondeterministic.get()));
        Map<String, String> computing = new TreeMap<>(manifest.computing());
        computing.put(Manifest.NONDETERMINISTIC, nondeterministic.get());
        return manifest.computedWith(computing);
    }

    private Manifest withKernels(RoundRecord round, Manifest manifest) {
        List<Place> places = round.reports().stream()
                .map(AgentReport::place)
                .filter(place -> !place.kernels().isEmpty() && seen.add(place))
                .toList();
        if (shownWarning.isEmpty()) {
            gpus.unusedGpus(places).ifPresent(warnings::add);
        }
        if (places.isEmpty() || !isNative) {
            return manifest;
        }
        Manifest now = manifest.withKernels(
                places.stream().map(ExecutorReports::kernels).toList());
        if (now.kernels().equals(manifest.kernels())) {
            return manifest;
        }
        if (now.kernels().size() > 1) {
            warnings.add("This run is not bit-exact, because its agents computed on processors that round differently: "
                    + String.join("; ", now.kernels()));
        }
        return now;
    }

    private static String kernels(Place place) {
        return place.device().equals("cpu") ? place.kernels() : "GPU " + place.device();
    }
}
