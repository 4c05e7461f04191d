package org.quorumsgd.algorithm;

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.CouplingStrength;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.RuleSettings;
import org.quorumsgd.quorum.LowPassFilter;
import org.quorumsgd.quorum.SaturatingFilter;
import org.quorumsgd.quorum.SecondOrderFilter;
import org.quorumsgd.theory.StabilityEdge;

/**
 * EASGD (Zhang et al. 2015; Boffi &amp; Slotine 2020, eqs. 3, 5): each agent is pulled towards a filter of the centre of mass.
 *
 * <pre>
 *   x' = x - eta (g + k (x - q)),   q' = q + beta (xbar - q),   beta = p eta k
 * </pre>
 */
final class Easgd extends PublishedRule {
    private static final long serialVersionUID = 1L;

    Easgd(RuleSettings settings) {
        super(
                settings,
                switch (settings.value(Keys.QUORUM_FILTER)) {
                    case LOW_PASS -> new LowPassFilter();
                    case SECOND_ORDER -> new SecondOrderFilter(settings.value(Keys.QUORUM_DAMPING));
                    // A configuration without that key is refused.
                    case SATURATING ->
                        new SaturatingFilter(
                                settings.value(Keys.QUORUM_SATURATION).orElse(Double.NaN));
                });
    }

    @Override
    public boolean lags() {
        return true;
    }

    @Override
    public @Nullable Double couplingLimit(StabilityEdge edge) {
        return dynamics() instanceof SecondOrderFilter ? null : (Double) edge.easgd(settings.value(Keys.AGENTS));
    }

    /** On a flat loss an exchange multiplies xbar - q by 1 - eta k (p + 1). On a clock, agent and centre change places at eta k = 1. */
    @Override
    public Optional<String> instability() {
        double alpha = CouplingStrength.largest(this);
        if (isOnClock()) {
            return warning(
                    !(alpha < 1),
                    "Asynchronous EASGD is unstable: learning-rate.initial x coupling.gain = {0} (stable below 1)",
                    alpha);
        }
        if (dynamics() instanceof SecondOrderFilter filter) {
            double beta = alpha * agents();
            return warning(
                    !(filter.damping() * beta < 1 && beta * beta + 4 * filter.damping() * beta < 4),
                    "The second-order filter is unstable: learning-rate.initial x coupling.gain x agents = beta = {0}"
                            + " (stable while damping x beta < 1 and beta^2 + 4 damping beta < 4)",
                    beta);
        }
        double factor = alpha * (agents() + 1.0);
        return warning(
                !(factor < 2),
                "EASGD is unstable: learning-rate.initial x coupling.gain x (agents + 1) = {0} (stable below 2)",
                factor);
    }
}
