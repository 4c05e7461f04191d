package org.quorumsgd.suite;

import static org.quorumsgd.bench.Target.atMost;

import java.util.ArrayList;
import java.util.List;
import org.quorumsgd.bench.Claim;
import org.quorumsgd.bench.Comparison;
import org.quorumsgd.bench.Entrant;
import org.quorumsgd.bench.Launcher;

/** Whole runs on the digits beside their arithmetic alone, and beside Spark ML's perceptron; all in JVMs that have done it before. */
record SmallRunComparison(Launcher launcher) {

    private static final int CORES = 2;
    /** The mean test error of seeds 1 to 10 is then that of Spark ML's perceptron, 4.2 %. */
    private static final int EPOCHS_TO_THEIR_ERROR = 5;

    /** @param runs in a turn */
    private record Run(String name, String file, List<String> settings, int runs) {}

    Comparison of(int repetitions) {
        List<Entrant> entrants = new ArrayList<>();
        List<Claim> claims = new ArrayList<>();
        besideOracles(new Run("LeNet", "digits.conf", List.of(), 1), entrants, claims);
        Run perceptron = new Run("perceptron", "algorithms/qsgd.conf", List.of("agents=2", "epochs=20"), 5);
        besideOracles(perceptron, entrants, claims);
        Run shorter = new Run(
                perceptron.name,
                perceptron.file,
                List.of("agents=2", "epochs=" + EPOCHS_TO_THEIR_ERROR),
                perceptron.runs);
        Entrant ours = entrant(
                shorter,
                "run of " + EPOCHS_TO_THEIR_ERROR + " epochs",
                ContenderKind.WHOLE_RUN,
                2 * shorter.runs,
                shorter.runs);
        Entrant theirs =
                entrant(perceptron, "Spark ML", ContenderKind.IMAGE_PERCEPTRON, 2 * perceptron.runs, perceptron.runs);
        Entrant ourError = error(ours);
        Entrant theirError = error(theirs);
        entrants.addAll(List.of(ours, theirs, ourError, theirError));
        claims.addAll(List.of(
                Claim.of(ours, null),
                Claim.of(theirs, null),
                Claim.ratio("that run / Spark ML, seconds", ours, theirs, atMost(1 / 3.0)),
                Claim.ratio("that run / Spark ML, test error", ourError, theirError, atMost(1))));
        return new Comparison(
                "small-runs",
                "runs on the digits, from their plan to their last file, on " + CORES + " cores",
                repetitions,
                entrants,
                claims);
    }

    private void besideOracles(Run run, List<Entrant> entrants, List<Claim> claims) {
        Entrant whole = entrant(run, "whole run", ContenderKind.WHOLE_RUN, 2 * run.runs, run.runs);
        Entrant layers = entrant(
                run, "oracle on Deeplearning4j's layers", ContenderKind.ORACLE_OF_LAYERS, 2 * run.runs, run.runs);
        Entrant prepared = entrant(run, "oracle", ContenderKind.ORACLE, 2 * run.runs, run.runs);
        for (Entrant each : List.of(whole, layers, prepared)) {
            entrants.add(each);
            claims.add(Claim.of(each, null));
        }
        claims.add(Claim.ratio("whole run / " + layers.name(), whole, layers, atMost(1.3 / CORES)));
        claims.add(Claim.ratio("whole run / " + prepared.name(), whole, prepared, null));
    }

    private static Entrant error(Entrant trained) {
        return new Entrant(trained.name() + ", test error", "%", 0, EstimatorContender.JUDGE, trained.start());
    }

    private Entrant entrant(Run run, String what, ContenderKind kind, int warmUp, int amount) {
        String name = run.name + ", " + what;
        List<String> arguments = new ArrayList<>(kind.arguments(run.settings));
        arguments.addAll(List.of("--file", launcher.configuration(run.file).toString()));
        return new Entrant(
                name, "s", warmUp, amount, Entrant.shared(() -> launcher.job(name, "local[" + CORES + "]", arguments)));
    }
}
