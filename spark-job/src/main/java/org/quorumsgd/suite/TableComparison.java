package org.quorumsgd.suite;

import static org.quorumsgd.bench.Target.atMost;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.quorumsgd.bench.Claim;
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
        static Classifier of(String name, int epochs, Supplier<Contender> process) {
            return new Classifier(
                    new Entrant(name, "s", epochs, epochs, process),
                    new Entrant(name + ", test error", "%", 0, EstimatorContender.JUDGE, process));
        }
    }

    Comparison of(int repetitions) {
        Supplier<Contender> quorum = process(ContenderKind.QUORUM);
        Classifier soon = Classifier.of("Quorum, " + EPOCHS_TO_ITS_ERROR + " epochs", EPOCHS_TO_ITS_ERROR, quorum);
        Classifier perceptron = Classifier.of("MultilayerPerceptronClassifier", 1, process(ContenderKind.PERCEPTRON));
        List<Entrant> entrants = new ArrayList<>();
        List<Claim> claims = new ArrayList<>();
        for (Classifier each : List.of(
                soon,
                Classifier.of("Quorum, " + MORE_EPOCHS + " epochs", MORE_EPOCHS, quorum),
                perceptron,
                Classifier.of("LogisticRegression", 1, process(ContenderKind.LOGISTIC_REGRESSION)),
                Classifier.of("GBTClassifier", 1, process(ContenderKind.BOOSTED_TREES)))) {
            entrants.addAll(List.of(each.seconds, each.error));
            claims.addAll(List.of(Claim.of(each.seconds, null), Claim.of(each.error, null)));
        }
        claims.add(Claim.ratio(
                soon.seconds.name() + " / perceptron, seconds", soon.seconds, perceptron.seconds, atMost(0.5)));
        claims.add(Claim.ratio(
                soon.seconds.name() + " / perceptron, test error", soon.error, perceptron.error, atMost(1)));
        return new Comparison("tables", "classifiers on a made-up table of incomes", repetitions, entrants, claims);
    }

    private Supplier<Contender> process(ContenderKind kind) {
        return Entrant.shared(() -> launcher.job(kind.name(), "local[2]", kind.arguments(QUORUM)));
    }
}
