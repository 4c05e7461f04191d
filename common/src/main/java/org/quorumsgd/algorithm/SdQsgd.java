package org.quorumsgd.algorithm;

import java.util.Optional;
import java.util.function.DoubleToLongFunction;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.ProblemName;
import org.quorumsgd.config.Reported;
import org.quorumsgd.config.RuleSettings;
import org.quorumsgd.config.StateGains;
import org.quorumsgd.config.SuccessMeasure;
import org.quorumsgd.coupling.Gains;
import org.quorumsgd.coupling.SpikingGains;
import org.quorumsgd.coupling.SuccessGains;
import org.quorumsgd.schedule.Schedule;

/**
 * State-dependent QSGD (Boffi &amp; Slotine 2020, eqs. 55-57): the more successful agents have the larger gains.
 *
 * <pre>
 *   x' = x - eta (g + kbar (x - q)),   q = sum_j k^j x^j / sum_j k^j
 * </pre>
 */
final class SdQsgd extends Qsgd {
    private static final long serialVersionUID = 1L;

    private final boolean spikes;

    SdQsgd(RuleSettings settings) {
        super(settings);
        spikes = settings.value(Keys.STATE_GAINS) == StateGains.SPIKING;
        settings.byDefault(Keys.QUORUM_REPORTED, Reported.CENTRE);
        settings.refuse(
                settings.value(Keys.PROBLEM) == ProblemName.QUADRATIC
                        && settings.value(Keys.STATE_MEASURE) == SuccessMeasure.VALIDATION_ERROR,
                Keys.STATE_MEASURE,
                "another metric with problem = quadratic, which has nothing to classify");
    }

    @Override
    public Gains gains(Schedule gain, DoubleToLongFunction steps) {
        if (!spikes) {
            return new SuccessGains(gain, settings.value(Keys.STATE_SHARPNESS));
        }
        return new SpikingGains(
                gain,
                settings.value(Keys.STATE_MAGNIFICATION),
                steps.applyAsLong(settings.value(Keys.STATE_SPIKE_EPOCHS)),
                settings.value(Keys.STATE_RELAXATION),
                switch (settings.value(Keys.STATE_OTHERS)) {
                    case RELAXING -> SpikingGains.Others.RELAXING;
                    case CONSTANT_TOTAL -> SpikingGains.Others.CONSTANT_TOTAL;
                });
    }

    @Override
    public boolean judgesAgents() {
        return true;
    }

    @Override
    public double largestSpike() {
        return spikes ? Math.max(1, settings.value(Keys.STATE_MAGNIFICATION)) : 1;
    }

    @Override
    public Optional<String> instability() {
        return overshoot(
                "SD-QSGD",
                "learning-rate.initial x coupling.gain" + (spikes ? " x state-dependent.magnification" : ""));
    }
}
