package org.quorumsgd.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Values that are allowed but will probably not do what was meant. */
final class Warnings {
    private Warnings() {}

    static List<String> of(Configuration configuration) {
        List<String> warnings = new ArrayList<>();
        configuration.instability().ifPresent(warnings::add);
        topK(configuration).ifPresent(warnings::add);
        if (configuration.computesInJava() && configuration.value(Keys.MODEL_BACKEND) == Backend.DL4J) {
            warnings.add("model.backend = dl4j has no effect with model.preset = table, which plain Java computes");
        }
        if (configuration.asksForEpochs() && configuration.value(Keys.ROUNDS).isPresent()) {
            warnings.add(
                    "epochs has no effect on the length of the run with rounds = " + configuration.text(Keys.ROUNDS));
        }
        configuration.keys().forEach(key -> unused(configuration, key).ifPresent(warnings::add));
        warnings.addAll(IdleSettings.of(configuration));
        return List.copyOf(warnings);
    }

    /** A coordinate is told about once in 1 / share rounds. Meanwhile pulls take back what is not told, and outer momentum goes on unchecked. */
    private static Optional<String> topK(Configuration configuration) {
        double share = configuration.value(Keys.EXCHANGE_TOP_K);
        RuleTraits algorithm = configuration.rule();
        if (share == 1) {
            return Optional.empty();
        }
        if (algorithm.takesMomentum()) {
            return Optional.of("exchange.top-k = " + share + " may make " + configuration.algorithm()
                    + " unstable, which stretches what the agents send");
        }
        if (algorithm.hasOuterStep()) {
            double momentum = configuration.value(Keys.OUTER_MOMENTUM);
            return share + momentum >= 1 || configuration.value(Keys.OUTER_LEARNING_RATE) < 2 * (1 - momentum)
                    ? Optional.empty()
                    : Optional.of("exchange.top-k = " + share
                            + " may make the outer step unstable over hundreds of rounds: it sends a parameter too rarely for outer.momentum = "
                            + momentum);
        }
        double alpha = CouplingStrength.largest(configuration);
        // After a whole pull, a steered agent keeps what it has not sent.
        return algorithm.hasGain() && alpha > share && !configuration.pullsAllTheWay()
                ? Optional.of("exchange.top-k = " + share + " slows learning: a coupling of learning rate x gain = "
                        + rounded(alpha) + " undoes updates before they are sent (the effect is small up to " + share
                        + ")")
                : Optional.empty();
    }

    /** A key away from its default that belongs to another choice than the configuration's. */
    private static Optional<String> unused(Configuration configuration, Key<?> key) {
        return configuration.value(key).equals(key.defaultValue())
                ? Optional.empty()
                : Keys.belongings(key)
                        .filter(belonging -> !belonging.holds(configuration))
                        .findFirst()
                        .map(belonging -> key.name() + " has no effect with " + belonging.text(configuration));
    }

    private static String rounded(double value) {
        return String.format(Locale.ROOT, "%.4g", value);
    }
}
