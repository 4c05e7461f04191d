package org.quorumsgd.batch;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorumsgd.files.RunDirectory;
import org.quorumsgd.session.PlannedRun;
import org.quorumsgd.tracking.MlflowTracking;

/** Chooses the runs of a batch that go into MLflow's registry, if the environment names a registered model. Its methods return warnings. */
public final class Registration {
    private Registration() {}

    /** Registers the last good models under their aliases. */
    public static List<String> ofLastGood(Map<String, RunDirectory> byAlias) {
        List<String> warnings = new ArrayList<>();
        registry()
                .ifPresent(mlflow -> byAlias.forEach((alias, run) ->
                        mlflow.tryRegister(run.files(), Optional.of(alias)).ifPresent(warnings::add)));
        return warnings;
    }

    /** Warns of an alias that stays behind from tonight on. */
    public static Optional<String> staleAlias(Retraining retraining) throws IOException {
        return registry().isPresent() ? retraining.aliasChange() : Optional.empty();
    }

    /** Registers a batch's only run. Among several, the user chooses. */
    public static List<String> ofExperiments(Collection<PlannedRun> runs) throws IOException {
        Optional<MlflowTracking> mlflow = registry();
        if (mlflow.isPresent() && runs.size() > 1) {
            return List.of(
                    "MLFLOW_REGISTERED_MODEL has no effect, because the batch has several runs and none has start.from = last-night");
        }
        PlannedRun only = runs.iterator().next();
        return mlflow.isPresent() && only.hasBegun() && only.begun().isComplete()
                ? mlflow.get().tryRegister(only.existingDirectory().files(), Optional.empty()).stream()
                        .toList()
                : List.of();
    }

    private static Optional<MlflowTracking> registry() {
        return MlflowTracking.of(System.getenv()).filter(MlflowTracking::registers);
    }
}
