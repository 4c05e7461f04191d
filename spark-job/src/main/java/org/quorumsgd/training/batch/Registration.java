package org.quorumsgd.training.batch;

import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorumsgd.config.Notice;
import org.quorumsgd.config.PlainLine;
import org.quorumsgd.config.Secrets;
import org.quorumsgd.store.RunDirectory;
import org.quorumsgd.store.mlflow.MlflowTracking;
import org.quorumsgd.training.plan.PlannedRun;

/** Chooses the runs of a batch that go into MLflow's registry, if the environment names a registered model. Its methods return warnings. */
public final class Registration {
    /** The alias of a batch's only retrained run. */
    static final String ALIAS = "last-good";

    private Registration() {}

    static String aliasAmongSeveral(String label) {
        return ALIAS + "-" + label.replaceAll("[^\\w-]", "_");
    }

    /** Takes the aliases from a withdrawn run and gives them to another one, if there is one. Returns false if the server has failed. */
    static boolean withdraw(RunDirectory run, Optional<RunDirectory> back, String label, PrintStream console)
            throws IOException {
        Optional<MlflowTracking> mlflow = registry();
        if (mlflow.isEmpty()) {
            if (MlflowTracking.hasLogged(run.files())) {
                console.println(Notice.warning(
                        "MLflow's alias has not moved; if the model is registered, repeat the command with"
                                + " MLFLOW_TRACKING_URI and MLFLOW_REGISTERED_MODEL set"));
            }
            return true;
        }
        try {
            mlflow.get()
                    .moveAliases(List.of(ALIAS, aliasAmongSeveral(label)), run.files(), back.map(RunDirectory::files))
                    .forEach(alias -> console.println(
                            "MLflow's alias " + alias + (back.isPresent() ? " has moved too" : " is removed")));
            return true;
        } catch (IOException e) {
            console.println(Notice.warning(
                    PlainLine.of(Secrets.masked("MLflow's alias has not moved, so repeat the command: " + e))));
            return false;
        }
    }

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
        if (runs.isEmpty()) {
            return List.of();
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
