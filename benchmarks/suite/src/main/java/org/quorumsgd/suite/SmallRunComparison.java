package org.quorumsgd.suite;

import static org.quorumsgd.bench.Target.atMost;

import java.util.List;
import java.util.function.Supplier;
import org.quorumsgd.bench.Comparison;
import org.quorumsgd.bench.Entrant;
import org.quorumsgd.bench.Launcher;
import org.quorumsgd.contender.Contender;

/** Whole runs on the digits beside Spark ML's perceptron; both in JVMs that have done it before. */
record SmallRunComparison(Launcher launcher) {

    private static final int CORES = 2;
    /** The mean test error of seeds 1 to 10 is then that of Spark ML's perceptron, 4.2 %. */
    private static final int EPOCHS_TO_THEIR_ERROR = 5;

    private static final int RUNS_IN_A_TURN = 5;

    Comparison of(int repetitions) {
        Lineup lineup = new Lineup();
        Entrant ours =
                lineup.enter(entrant("run of " + EPOCHS_TO_THEIR_ERROR + " epochs", ContenderKind.WHOLE_RUN), null);
        Entrant theirs = lineup.enter(entrant("Spark ML", ContenderKind.PERCEPTRON), null);
        Entrant ourError = error(ours);
        Entrant theirError = error(theirs);
        lineup.entrants().addAll(List.of(ourError, theirError));
        lineup.ratio("that run / Spark ML, seconds", ours, theirs, atMost(1 / 3.0));
        lineup.ratio("that run / Spark ML, test error", ourError, theirError, atMost(1));
        String title = "runs on the digits, from their plan to their last file, on " + CORES + " cores";
        return lineup.as("small-runs", title, repetitions);
    }

    private static Entrant error(Entrant trained) {
        return new Entrant(trained.name() + ", test error", "%", 0, PerceptronContender.JUDGE, trained.start());
    }

    private Entrant entrant(String what, ContenderKind kind) {
        String name = "perceptron, " + what;
        List<String> arguments = kind.arguments(
                List.of("agents=2", "epochs=" + EPOCHS_TO_THEIR_ERROR),
                "--file",
                launcher.configuration("algorithms/qsgd.conf").toString());
        Supplier<Contender> process = Entrant.shared(() -> launcher.job(name, "local[" + CORES + "]", arguments));
        return new Entrant(name, "s", 2 * RUNS_IN_A_TURN, RUNS_IN_A_TURN, process);
    }
}
