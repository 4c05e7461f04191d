package org.quorumsgd.suite;

import static org.quorumsgd.bench.Target.atMost;

import java.util.List;
import java.util.function.Supplier;
import org.quorumsgd.bench.Comparison;
import org.quorumsgd.bench.Entrant;
import org.quorumsgd.bench.Launcher;
import org.quorumsgd.contender.Contender;

/** Whole runs on the digits beside their arithmetic alone, and beside Spark ML's perceptron; all in JVMs that have done it before. */
record SmallRunComparison(Launcher launcher) {

    private static final int CORES = 2;
    /** The mean test error of seeds 1 to 10 is then that of Spark ML's perceptron, 4.2 %. */
    private static final int EPOCHS_TO_THEIR_ERROR = 5;

    /** @param runs in a turn */
    private record Run(String name, String file, List<String> settings, int runs) {}

    Comparison of(int repetitions) {
        Lineup lineup = new Lineup();
        besideOracles(new Run("LeNet", "digits.conf", List.of(), 1), lineup);
        Run perceptron = new Run("perceptron", "algorithms/qsgd.conf", List.of("agents=2", "epochs=20"), 5);
        besideOracles(perceptron, lineup);
        Run shorter = new Run(
                perceptron.name,
                perceptron.file,
                List.of("agents=2", "epochs=" + EPOCHS_TO_THEIR_ERROR),
                perceptron.runs);
        Entrant ours = lineup.enter(
                entrant(shorter, "run of " + EPOCHS_TO_THEIR_ERROR + " epochs", ContenderKind.WHOLE_RUN), null);
        Entrant theirs = lineup.enter(entrant(perceptron, "Spark ML", ContenderKind.IMAGE_PERCEPTRON), null);
        Entrant ourError = error(ours);
        Entrant theirError = error(theirs);
        lineup.entrants().addAll(List.of(ourError, theirError));
        lineup.ratio("that run / Spark ML, seconds", ours, theirs, atMost(1 / 3.0));
        lineup.ratio("that run / Spark ML, test error", ourError, theirError, atMost(1));
        String title = "runs on the digits, from their plan to their last file, on " + CORES + " cores";
        return lineup.as("small-runs", title, repetitions);
    }

    private void besideOracles(Run run, Lineup lineup) {
        Entrant whole = lineup.enter(entrant(run, "whole run", ContenderKind.WHOLE_RUN), null);
        Entrant layers =
                lineup.enter(entrant(run, "oracle on Deeplearning4j's layers", ContenderKind.ORACLE_OF_LAYERS), null);
        Entrant prepared = lineup.enter(entrant(run, "oracle", ContenderKind.ORACLE), null);
        lineup.ratio("whole run / " + layers.name(), whole, layers, atMost(1.3 / CORES));
        lineup.ratio("whole run / " + prepared.name(), whole, prepared, null);
    }

    private static Entrant error(Entrant trained) {
        return new Entrant(trained.name() + ", test error", "%", 0, EstimatorContender.JUDGE, trained.start());
    }

    private Entrant entrant(Run run, String what, ContenderKind kind) {
        String name = run.name + ", " + what;
        List<String> arguments = kind.arguments(
                run.settings, "--file", launcher.configuration(run.file).toString());
        Supplier<Contender> process = Entrant.shared(() -> launcher.job(name, "local[" + CORES + "]", arguments));
        return new Entrant(name, "s", 2 * run.runs, run.runs, process);
    }
}
