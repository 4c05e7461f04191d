package org.quorumsgd.algorithm;

import java.util.Optional;
import org.quorumsgd.config.CouplingStrength;
import org.quorumsgd.config.RuleSettings;
import org.quorumsgd.quorum.InstantMean;
import org.quorumsgd.theory.StabilityEdge;

/**
 * QSGD (Boffi &amp; Slotine 2020, eq. 6): each agent is pulled towards the centre of mass of all.
 *
 * <pre>
 *   x' = x - eta (g + k (x - q)),   q = xbar
 * </pre>
 */
class Qsgd extends PublishedRule {
    private static final long serialVersionUID = 1L;

    Qsgd(RuleSettings settings) {
        super(settings, new InstantMean());
    }

    @Override
    public Double couplingLimit(StabilityEdge edge) {
        return edge.qsgd();
    }

    /** Agents that commit in turn have a lower limit; see {@code AsynchronousQsgd}. */
    @Override
    public Optional<String> instability() {
        double alpha = CouplingStrength.largest(this);
        return isOnClock()
                ? warning(
                        agents() > 1 && !(alpha <= 1),
                        "Asynchronous QSGD overshoots the mean of the agents: learning-rate.initial x coupling.gain = {0}"
                                + " (no overshoot up to 1; unstable from 2 for two agents, from about 1.5 for many)",
                        alpha)
                : overshoot("QSGD", "learning-rate.initial x coupling.gain");
    }

    /** On a flat loss an exchange multiplies an agent's distance to the centre by 1 - eta k. Curvature only narrows the stable range. */
    final Optional<String> overshoot(String name, String product) {
        double alpha = CouplingStrength.largest(this);
        return warning(
                agents() > 1 && !(alpha <= 1),
                alpha < 2
                        ? name + " overshoots the centre of mass: " + product + " = {0} (no overshoot up to 1)"
                        : name + " is unstable: " + product + " = {0} (stable below 2)",
                alpha);
    }
}
