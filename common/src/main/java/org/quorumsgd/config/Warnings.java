package org.quorumsgd.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Values that are allowed but will probably not do what was meant. */
final class Warnings {
    private static final Pattern OFF = Pattern.compile("null|false|none|constant|0(\\.0)?|\\[]");

    private Warnings() {}

    static List<String> of(Configuration configuration) {
        List<String> warnings = new ArrayList<>(configuration.stated().typed().doubts());
        configuration.instability().ifPresent(warnings::add);
        topK(configuration).ifPresent(warnings::add);
        if (configuration.stated().typed().asksForEpochs()
                && configuration.value(Keys.ROUNDS).isPresent()
                && !configuration.simulates()) {
            warnings.add(
                    "epochs has no effect on the length of the run with rounds = " + configuration.text(Keys.ROUNDS));
        }
        configuration.keys().forEach(key -> unused(configuration, key).ifPresent(warnings::add));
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

    /** A stated default counts too, unless it turns something off or the file lists most keys. */
    private static Optional<String> unused(Configuration configuration, Key<?> key) {
        boolean isMeant = !configuration.value(key).equals(key.defaultValue())
                || (!configuration.stated().hasMostKeys()
                        && !OFF.matcher(configuration.text(key)).matches());
        return configuration.states(key) && isMeant ? Effects.warning(configuration, key) : Optional.empty();
    }

    private static String rounded(double value) {
        return String.format(Locale.ROOT, "%.4g", value);
    }
}
