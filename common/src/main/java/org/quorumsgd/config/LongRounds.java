package org.quorumsgd.config;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;

/**
 * The coupling of a deep network as far as its configuration leaves it open: rare exchanges, and longer steps that make up for them. That of a
 * PyTorch model is steered by the run. docs/algorithms.md summarises the rules.
 *
 * <p>The period is sqrt(2 x steps / agents), at most one epoch and 500, but at least 20. A short run gets a shorter
 * one, so that it still has the fewest rounds that the constants below name. EASGD gets half of that. The outer rate
 * is 1. Without steering, the outer momentum is 0.5 for two agents and 0.6 for more.
 *
 * @param examples those of one epoch
 * @param hasBatchNorm whether the model has running statistics, which would not suit a moving average of its parameters
 * @param hasAdaptiveOptimiser whether the model's own optimiser, if it has one, takes steps whose length does not follow the gradient's
 * @param suitsDelay whether the model is large enough for its exchanges to take time, and of a kind that hardly suffers from a delay
 * @param shedsMomentum whether it has an optimiser of its own that can step without momentum
 */
public record LongRounds(
        long examples,
        boolean hasBatchNorm,
        boolean hasAdaptiveOptimiser,
        boolean suitsDelay,
        RoundCosts costs,
        boolean shedsMomentum) {
    /** From so many trained parameters on, a model is large: its vectors are kept in workers and files. */
    public static final int LARGE = 1_000_000;

    static final int SHORTEST = 20;
    private static final int LONGEST = 500;

    /** A shorter run would have too few rounds for the outer momentum to settle. */
    private static final int FEWEST_STEPS = 300;

    /** A steered run has at least so many rounds, or one for each step. */
    private static final int FEWEST_STEERED_ROUNDS = 35;

    /** Costly exchanges lengthen the rounds of a short run to so many steps. Its loss ends a few percent higher. */
    private static final int SHORTEST_IF_COSTLY = 2;

    /** SGD has no outer momentum to keep going, and drifts further at the high rates that it is run with. */
    private static final int FEWEST_ROUNDS_OF_SGD = 70;

    /** Where the quorum variable has all the momentum, each round is one step of the real optimiser. */
    private static final int ROUNDS_WITH_MOMENTUM = 80;

    /** Such rounds still have so many steps or an epoch, or up to {@link #SHORTEST} if exchanges are costly, unless the run would have fewer than a quarter of them. */
    private static final int SHORTEST_WITH_MOMENTUM = 5;

    /** An exchange passes over whole tables, of which a short round uses few rows. */
    private static final int FEWEST_ROUNDS_IF_SPARSE = 8;

    /** A single agent exchanges nothing, and its rounds only report on it. */
    private static final int FEWEST_ROUNDS_ALONE = 10;

    private static final double FEWEST_AVERAGED_ROUNDS = 25;

    private static final double LARGEST_MOMENTUM = 0.75;

    private static final double DELAY = 0.25;

    /** The keys of the coupling to which the others can be fitted. */
    private static final String COMPLETED =
            "algorithm|coupling\\.(gain|period|period-rule|beta-limit)|outer\\..*|quorum\\.(reported|average.*)";

    /** Makes the coupling of a preset, which has no optimiser of its own. */
    public LongRounds(long examples, boolean hasBatchNorm) {
        this(examples, hasBatchNorm, true, false, RoundCosts.NONE, false);
    }

    /** Returns whether the model's vectors are kept off the heap. */
    boolean isLarge() {
        return costs.parameters() >= LARGE;
    }

    /** Returns whether a key says how agents are coupled, or counts in rounds that must then keep their length. */
    public static boolean yieldsTo(Key<?> key) {
        return key.name().matches("(coupling|outer|quorum)\\..*")
                || List.of(Keys.ALGORITHM, Keys.CLOCK, Keys.ROUNDS, Keys.GROUPS, Keys.START, Keys.BATCH_SIZES)
                        .contains(key);
    }

    String reason(Key<?> key, Map<Key<?>, Object> given) {
        if (isLarge() && key.equals(Keys.PROBE_EVERY_EPOCHS)) {
            return "Probes would bring whole vectors of so large a model onto the heap.";
        }
        if (key.equals(Keys.STATE_MAGNIFICATION)) {
            return "A stronger spike would pull the agents past the best one.";
        }
        if (key.equals(Keys.EXCHANGE_DELAY)) {
            return "The agents of so large a model keep computing while it is exchanged.";
        }
        String why = ownReason(key, given);
        return !why.isEmpty()
                ? why
                : String.format(
                        Locale.ROOT,
                        "Rare exchanges, for %d agents and %,d examples in an epoch.",
                        value(given, Keys.AGENTS),
                        examples);
    }

    private static String ownReason(Key<?> key, Map<Key<?>, Object> given) {
        if (key.equals(Keys.ALGORITHM) && RuleTraits.of(given).takesMomentum()) {
            return "It reaches the lowest loss with rare exchanges.";
        }
        if (key.equals(Keys.COUPLING_PERIOD_RULE) && RuleTraits.of(given).takesMomentum()) {
            return "Your optimiser steps without its momentum (or beta1), and at a multiple of its learning rate that the spread steers.";
        }
        if (key.equals(Keys.COUPLING_GAIN)) {
            return RuleTraits.of(given).lags()
                    ? "A pull of 0.9 / agents keeps EASGD stable."
                    : "The strongest pull that does not overshoot.";
        }
        if (key.equals(Keys.COUPLING_PERIOD_RULE)
                && value(given, Keys.COUPLING_PERIOD_RULE).isSteered()) {
            return "The run steers itself by what it measures; coupling.period-rule = fixed turns that off.";
        }
        return "";
    }

    /** Returns whether the preset resnet would have its coupling chosen with these stated keys. */
    public static boolean applies(Configuration stated) {
        Map<Key<?>, Object> values = new HashMap<>();
        Keys.all().stream()
                .filter(LongRounds::yieldsTo)
                .filter(stated::states)
                .forEach(key -> values.put(key, stated.value(key)));
        values.put(Keys.DEADLINE_ACTION, stated.value(Keys.DEADLINE_ACTION));
        return applies(values);
    }

    static boolean applies(Map<Key<?>, Object> stated) {
        return value(stated, Keys.DEADLINE_ACTION) != DeadlineAction.QUORUM_FRACTION && isOpen(stated);
    }

    /** A run that states its gain, or its outer step and its period, is the published algorithm. A gain is meant for one period and one schedule. */
    private static boolean isOpen(Map<Key<?>, Object> stated) {
        RuleTraits algorithm = RuleTraits.of(stated);
        boolean isFullyStated = algorithm.hasGain()
                ? stated.containsKey(Keys.COUPLING_GAIN) && !stated.containsKey(Keys.COUPLING_PERIOD_RULE)
                : algorithm.hasOuterStep() && stated.containsKey(Keys.COUPLING_PERIOD) && statesOuterStep(stated);
        return !isFullyStated
                && (algorithm.hasGain() || algorithm.beginsAtQuorum())
                && (!stated.containsKey(Keys.COUPLING_PERIOD_RULE)
                        || value(stated, Keys.COUPLING_PERIOD_RULE).isSteered())
                && stated.keySet().stream()
                        .filter(LongRounds::yieldsTo)
                        .allMatch(key -> key.name().matches(COMPLETED));
    }

    /** Returns the stated values with the algorithm that they imply, so that its keys do not count as unused. */
    static Map<Key<?>, Object> beforeData(Map<Key<?>, Object> stated) {
        Map<Key<?>, Object> given = new HashMap<>(stated);
        if (applies(stated) && statesOuterStep(stated) && !stated.containsKey(Keys.COUPLING_GAIN)) {
            given.putIfAbsent(Keys.ALGORITHM, DefaultAlgorithm.WITHOUT_DATA.choose(stated));
        }
        return given;
    }

    static boolean statesOuterStep(Map<Key<?>, Object> stated) {
        return stated.keySet().stream().anyMatch(key -> key.name().startsWith("outer."));
    }

    /** Returns the gain of a steered run, within the limits of {@code theory.StabilityEdge} for a flat loss. */
    static double gain(Map<Key<?>, Object> given) {
        RuleTraits rule = RuleTraits.of(given);
        double pull = rule.lags() ? PythonSettings.BETA / value(given, Keys.AGENTS) : 1 / rule.largestSpike();
        return pull / CouplingStrength.slowestLearningRate(rule.settings);
    }

    /** Returns the stated values and the chosen ones. */
    Map<Key<?>, Object> choose(Map<Key<?>, Object> stated, DefaultAlgorithm facts) {
        Map<Key<?>, Object> given = coupling(stated, facts);
        if (isLarge()
                && value(given, Keys.CLOCK) == ClockName.NONE
                && value(given, Keys.ALGORITHM).runsWithoutClock()) {
            given.putIfAbsent(Keys.PROBE_EVERY_EPOCHS, 0.0);
        }
        if (suitsDelay && isAdaptive(stated) && allowsDelay(given)) {
            given.putIfAbsent(Keys.EXCHANGE_DELAY, DELAY);
        }
        return given;
    }

    private static boolean allowsDelay(Map<Key<?>, Object> given) {
        return RuleTraits.of(given).beginsAtQuorum()
                && (!given.containsKey(Keys.COUPLING_PERIOD) || DELAY * value(given, Keys.COUPLING_PERIOD) >= 1)
                && value(given, Keys.AGENTS) > 1
                && value(given, Keys.CLOCK) == ClockName.NONE
                && value(given, Keys.COUPLING_EVERY_ROUNDS) == 1
                && value(given, Keys.DEADLINE_ACTION) != DeadlineAction.QUORUM_FRACTION;
    }

    private Map<Key<?>, Object> coupling(Map<Key<?>, Object> stated, DefaultAlgorithm facts) {
        Map<Key<?>, Object> given = new HashMap<>(stated);
        int agents = value(stated, Keys.AGENTS);
        double ofEpoch = (double) examples / agents / value(stated, Keys.BATCH_SIZE);
        double steps = ofEpoch * value(stated, Keys.EPOCHS);
        boolean isPython = PythonSettings.applies(stated);
        if (!applies(stated)) {
            return given;
        }
        given.putIfAbsent(Keys.ALGORITHM, facts.choose(stated));
        RuleTraits algorithm = RuleTraits.of(given);
        boolean isSteered = isPython || algorithm.hasGain();
        double period = Math.max(SHORTEST, Math.min(Math.min(LONGEST, Math.sqrt(2 * steps / agents)), ofEpoch));
        double longest = isSteered && agents > 1
                ? steps / (isAdaptive(stated) ? FEWEST_STEERED_ROUNDS : FEWEST_ROUNDS_OF_SGD)
                : steps * SHORTEST / FEWEST_STEPS;
        double worthwhile = agents > 1 ? costs.worthwhilePeriod(steps, agents) : 0;
        longest = Math.max(longest, Math.min(SHORTEST_IF_COSTLY, worthwhile));
        if (algorithm.takesMomentum()) {
            double share = steps / ROUNDS_WITH_MOMENTUM;
            double least = Math.min(SHORTEST_WITH_MOMENTUM, ofEpoch);
            double costly = costs.isMostlySparse()
                    ? Math.min(Math.max(least, worthwhile), steps / FEWEST_ROUNDS_IF_SPARSE)
                    : Math.min(Math.max(least, Math.min(SHORTEST, worthwhile)), 4 * share);
            longest = Math.max(share, costly);
            period = costs.isMostlySparse() ? Math.max(period, Math.min(worthwhile, ofEpoch)) : period;
            isSteered = true;
        }
        if (agents == 1
                && isPython
                && !algorithm.hasGain()
                && !algorithm.hasOuterStep()
                && !algorithm.readsAgents()
                && steps > FEWEST_STEPS) {
            longest = steps / FEWEST_ROUNDS_ALONE;
            double betweenEvaluations = ofEpoch * Math.min(1, value(stated, Keys.EVALUATION_EVERY_EPOCHS));
            period = Math.max(period, betweenEvaluations / Math.ceil(betweenEvaluations / LONGEST));
        }
        // The pull of EASGD is stable only up to about 1 / p, so it must come more often.
        int split = algorithm.lags() && agents > 1 ? 2 : 1;
        given.putIfAbsent(Keys.COUPLING_PERIOD, (int) Math.ceil(Math.min(period, Math.max(1, longest)) / split));
        boolean hasPeriod = stated.containsKey(Keys.COUPLING_PERIOD);
        if (isSteered) {
            given.putIfAbsent(
                    Keys.COUPLING_PERIOD_RULE,
                    hasPeriod || algorithm.takesMomentum() ? PeriodRule.STEERED_FIXED : PeriodRule.STEERED);
        }
        given.putIfAbsent(Keys.PROBE_EVERY_EPOCHS, 0.0);
        if (agents == 1 && !algorithm.hasGain()) {
            return given;
        }
        if (algorithm.fitsOuterStep() && stated.get(Keys.OUTER_FORM) != OuterForm.ADAM) {
            given.putIfAbsent(Keys.OUTER_LEARNING_RATE, 1.0);
            given.putIfAbsent(
                    Keys.OUTER_MOMENTUM, isSteered ? steeredMomentum(stated, agents) : agents > 2 ? 0.6 : 0.5);
        }
        if (algorithm.largestSpike() > 1) {
            given.putIfAbsent(Keys.STATE_MAGNIFICATION, 1.0);
        }
        // The quorum variable may run ahead of the agents or lag behind them, so their mean has the lower loss.
        given.putIfAbsent(Keys.QUORUM_REPORTED, Reported.CENTRE);
        if (!isPython && !hasPeriod && value(stated, Keys.LEARNING_RATE_SCHEDULE) == ScheduleName.COSINE) {
            given.putIfAbsent(Keys.COUPLING_PERIOD_RULE, PeriodRule.SPREAD);
        }
        // A stated period may leave so few rounds that an average would remember the start.
        if (!hasBatchNorm
                && agents > 1
                && (!hasPeriod || value(given, Keys.COUPLING_PERIOD) * FEWEST_AVERAGED_ROUNDS <= steps)) {
            given.putIfAbsent(
                    Keys.QUORUM_AVERAGE,
                    stated.containsKey(Keys.QUORUM_AVERAGE_WEIGHT) ? AverageName.EXPONENTIAL : AverageName.RECENT);
        }
        if (value(given, Keys.QUORUM_AVERAGE) == AverageName.EXPONENTIAL) {
            given.putIfAbsent(Keys.QUORUM_AVERAGE_WEIGHT, 0.5);
        }
        return given;
    }

    /** Returns whether the optimiser finds its own step length. Such a one has the rate 1. */
    boolean findsRate(Map<Key<?>, Object> stated, OptionalDouble ownRate) {
        return isAdaptive(stated) && ownRate.orElse(0) == 1;
    }

    /**
     * The mean of p agents' SGD steps is the step of their whole batch. An adaptive optimiser divides by the noise of its own minibatch, so the
     * mean is up to sqrt(p) times too short, which a momentum of 1 - 1 / sqrt(p) makes up for.
     */
    private double steeredMomentum(Map<Key<?>, Object> stated, int agents) {
        return isAdaptive(stated)
                ? Math.min(LARGEST_MOMENTUM, Math.round(100 * (1 - 1 / Math.sqrt(agents))) / 100.0)
                : 0;
    }

    private boolean isAdaptive(Map<Key<?>, Object> stated) {
        return stated.get(Keys.OPTIMISER_NAME) instanceof OptimiserName name && name != OptimiserName.PYTHON
                ? name.isAdam()
                : hasAdaptiveOptimiser;
    }

    private static <T> T value(Map<Key<?>, Object> stated, Key<T> key) {
        return PythonSettings.value(stated, key);
    }
}
