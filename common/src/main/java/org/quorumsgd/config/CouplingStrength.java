package org.quorumsgd.config;

/** alpha = eta k, the share of its distance to the quorum that an exchange removes, at its largest in a run. */
public final class CouplingStrength {
    private CouplingStrength() {}

    /**
     * The learning rate before any decay, of the slowest agent, times the largest gain of its schedule and its spikes, within
     * coupling.beta-limit.
     */
    public static double largest(Configuration configuration) {
        return largest(configuration.rule());
    }

    /** Returns the same for a rule with its settings. */
    public static double largest(RuleTraits rule) {
        RuleSettings settings = rule.settings;
        double gain = Math.max(
                settings.value(Keys.COUPLING_GAIN),
                settings.value(Keys.COUPLING_FINAL_GAIN).orElse(0.0));
        double limit = settings.value(Keys.COUPLING_BETA_LIMIT).orElse(Double.POSITIVE_INFINITY);
        return Math.min(
                limit / settings.value(Keys.AGENTS),
                slowestLearningRate(settings) * (rule.hasGain() ? gain * rule.largestSpike() : 0));
    }

    /** The learning rate before any decay of the agent that has the smallest: the one that couples all. */
    public static double slowestLearningRate(Configuration configuration) {
        return slowestLearningRate(configuration.rule().settings);
    }

    static double slowestLearningRate(RuleSettings settings) {
        return settings.value(Keys.LEARNING_RATE_INITIAL)
                * settings.value(Keys.LEARNING_RATE_MULTIPLIERS).stream()
                        .min(Double::compare)
                        .orElse(1.0);
    }
}
