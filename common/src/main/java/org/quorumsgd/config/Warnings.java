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
        coupling(configuration).ifPresent(warnings::add);
        topK(configuration).ifPresent(warnings::add);
        if (configuration.computesInJava() && configuration.value(Keys.MODEL_BACKEND) == Backend.DL4J) {
            warnings.add("model.backend = dl4j has no effect with model.preset = table, which plain Java computes");
        }
        if (configuration.asksForEpochs() && configuration.value(Keys.ROUNDS).isPresent()) {
            warnings.add(
                    "epochs has no effect on the length of the run with rounds = " + configuration.text(Keys.ROUNDS));
        }
        Keys.all().forEach(key -> unused(configuration, key).ifPresent(warnings::add));
        warnings.addAll(IdleSettings.of(configuration));
        return List.copyOf(warnings);
    }

    /** A coordinate is told about once in 1 / share rounds. Meanwhile pulls take back what is not told, and outer momentum goes on unchecked. */
    private static Optional<String> topK(Configuration configuration) {
        double share = configuration.value(Keys.EXCHANGE_TOP_K);
        Algorithm algorithm = configuration.value(Keys.ALGORITHM);
        if (share == 1) {
            return Optional.empty();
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

    /**
     * On a flat loss an exchange multiplies an agent's distance to the centre of mass by 1 - alpha (QSGD), and the
     * distance between the centre of mass and the quorum variable by 1 - alpha (p + 1) (EASGD), alpha = eta k. Curvature
     * only narrows the stable range. With several groups, p is the size of one.
     */
    static Optional<String> coupling(Configuration configuration) {
        int agents = Math.max(1, configuration.value(Keys.AGENTS) / configuration.value(Keys.GROUPS));
        double alpha = CouplingStrength.largest(configuration);
        return switch (configuration.value(Keys.ALGORITHM)) {
            case QSGD ->
                agents == 1
                        ? Optional.empty()
                        : configuration.value(Keys.CLOCK) != ClockName.NONE
                                ? qsgdOnClock(alpha)
                                : qsgd("QSGD", alpha, "learning-rate.initial x coupling.gain");
            case SD_QSGD ->
                agents == 1
                        ? Optional.empty()
                        : qsgd(
                                "SD-QSGD",
                                alpha,
                                configuration.value(Keys.STATE_GAINS) == StateGains.SPIKING
                                        ? "learning-rate.initial x coupling.gain x state-dependent.magnification"
                                        : "learning-rate.initial x coupling.gain");
            case EASGD ->
                configuration.value(Keys.CLOCK) != ClockName.NONE
                        ? easgdOnClock(alpha)
                        : configuration.value(Keys.QUORUM_FILTER) == FilterName.SECOND_ORDER
                                ? secondOrder(alpha * agents, configuration.value(Keys.QUORUM_DAMPING))
                                : easgd(alpha, agents);
            case LOOKAHEAD, SLOWMO, BMUF, DILOCO -> outerStep(configuration);
            default -> Optional.empty();
        };
    }

    private static Optional<String> qsgd(String algorithm, double alpha, String product) {
        if (!(alpha < 2)) {
            return Optional.of(algorithm + " is unstable: " + product + " = " + rounded(alpha) + " (stable below 2)");
        }
        if (alpha > 1) {
            return Optional.of(algorithm + " overshoots the centre of mass: " + product + " = " + rounded(alpha)
                    + " (no overshoot up to 1)");
        }
        return Optional.empty();
    }

    private static Optional<String> easgd(double alpha, int agents) {
        double factor = alpha * (agents + 1.0);
        if (!(factor < 2)) {
            return Optional.of("EASGD is unstable: learning-rate.initial x coupling.gain x (agents + 1) = "
                    + rounded(factor) + " (stable below 2)");
        }
        return Optional.empty();
    }

    /** See AsynchronousQsgd: in turn and on a flat loss the edge falls from 2 to about 1.5 as p grows. */
    private static Optional<String> qsgdOnClock(double alpha) {
        return alpha <= 1
                ? Optional.empty()
                : Optional.of(
                        "Asynchronous QSGD overshoots the mean of the agents: learning-rate.initial x coupling.gain = "
                                + rounded(alpha)
                                + " (no overshoot up to 1; unstable from 2 for two agents, from about 1.5 for many)");
    }

    /** On a flat loss the exchange in turn is stable up to alpha = 1, where agent and centre change places. */
    private static Optional<String> easgdOnClock(double alpha) {
        return alpha < 1
                ? Optional.empty()
                : Optional.of("Asynchronous EASGD is unstable: learning-rate.initial x coupling.gain = "
                        + rounded(alpha) + " (stable below 1)");
    }

    /** Of agents that come to rest within a round: their centre is then the minimum, wherever the quorum variable was. */
    private static Optional<String> outerStep(Configuration configuration) {
        double learningRate = configuration.value(Keys.OUTER_LEARNING_RATE);
        double momentum = configuration.value(Keys.OUTER_MOMENTUM);
        double edge = switch (configuration.value(Keys.OUTER_FORM)) {
            case HEAVY_BALL, SLOWMO -> 2 * (1 + momentum);
            case NESTEROV -> 2 * (1 + momentum) / (1 + 2 * momentum);
            case NBM -> 2;
            case ADAM -> Double.POSITIVE_INFINITY; // steps of about the learning rate, however far the agents moved
        };
        return learningRate < edge
                ? Optional.empty()
                : Optional.of("The outer step is unstable in long rounds: outer.learning-rate = "
                        + rounded(learningRate) + " (stable below " + rounded(edge) + " with outer.momentum = "
                        + momentum + ")");
    }

    private static Optional<String> secondOrder(double beta, double damping) {
        if (!(damping * beta < 1) || !(beta * beta + 4 * damping * beta < 4)) {
            return Optional.of(
                    "The second-order filter is unstable: learning-rate.initial x coupling.gain x agents = beta = "
                            + rounded(beta) + " (stable while damping x beta < 1 and beta^2 + 4 damping beta < 4)");
        }
        return Optional.empty();
    }

    private static String rounded(double value) {
        return String.format(Locale.ROOT, "%.4g", value);
    }
}
