package org.quorumsgd.suite;

import static org.quorumsgd.bench.Target.atMost;

import java.util.List;
import java.util.function.Supplier;
import org.quorumsgd.bench.Comparison;
import org.quorumsgd.bench.Entrant;
import org.quorumsgd.bench.Launcher;
import org.quorumsgd.contender.Contender;

/**
 * Classifiers of Spark ML and Quorum's, on the same rows in the memory of the same two cores: error, and the time that it takes. Quorum
 * trains until it has the perceptron's error, and longer.
 */
record TableComparison(Launcher launcher) {
    private static final int EPOCHS_TO_ITS_ERROR = 3;
    private static final int MORE_EPOCHS = 8;

    private static final List<String> QUORUM = List.of(
            "agents=2",
            "coupling.period=10",
            "epochs=" + EPOCHS_TO_ITS_ERROR,
            "optimiser.name=nesterov",
            "theory.lanczos-steps=0",
            "probe.every-epochs=0",
            "model.backend=torch");

    /** One process that answers both questions. */
    private record Classifier(Entrant seconds, Entrant error) {
        /** @param epochs of Quorum; 1 for others */
        static Classifier in(Lineup lineup, String name, int epochs, Supplier<Contender> process) {
            return new Classifier(
                    lineup.enter(new Entrant(name, "s", epochs, epochs, process), null),
                    lineup.enter(new Entrant(name + ", test error", "%", 0, EstimatorContender.JUDGE, process), null));
        }
    }

    Comparison of(int repetitions) {
        Supplier<Contender> quorum = process(ContenderKind.QUORUM);
        Lineup lineup = new Lineup();
        Classifier soon =
                Classifier.in(lineup, "Quorum, " + EPOCHS_TO_ITS_ERROR + " epochs", EPOCHS_TO_ITS_ERROR, quorum);
        Classifier.in(lineup, "Quorum, " + MORE_EPOCHS + " epochs", MORE_EPOCHS, quorum);
        Classifier perceptron =
                Classifier.in(lineup, "MultilayerPerceptronClassifier", 1, process(ContenderKind.PERCEPTRON));
        Classifier.in(lineup, "LogisticRegression", 1, process(ContenderKind.LOGISTIC_REGRESSION));
        Classifier.in(lineup, "GBTClassifier", 1, process(ContenderKind.BOOSTED_TREES));
        lineup.ratio(soon.seconds.name() + " / perceptron, seconds", soon.seconds, perceptron.seconds, atMost(0.5));
        lineup.ratio(soon.seconds.name() + " / perceptron, test error", soon.error, perceptron.error, atMost(1));
        return lineup.as("tables", "classifiers on a made-up table of incomes", repetitions);
    }

    private Supplier<Contender> process(ContenderKind kind) {
        return Entrant.shared(() -> launcher.job(kind.name(), "local[2]", kind.arguments(QUORUM)));
    }
}
