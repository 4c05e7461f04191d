package org.quorumsgd.config;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The coupling of a deep network whose configuration states none: rare exchanges, with an outer momentum that makes up for them. That of a
 * PyTorch model is steered by the run. docs/algorithms.md explains the rules.
 *
 * @param examples those of one epoch
 * @param hasBatchNorm whether the model has running statistics, which would not suit a moving average of its parameters
 * @param hasAdaptiveOptimiser whether the model's own optimiser, if it has one, takes steps whose length does not follow the gradient's
 * @param suitsDelay whether the model is large enough for its exchanges to take time, and of a kind that hardly suffers from a delay
 * @param isLarge whether it is a PyTorch model whose vectors are kept off the heap
 */
public record LongRounds(
        long examples, boolean hasBatchNorm, boolean hasAdaptiveOptimiser, boolean suitsDelay, boolean isLarge) {
    private static final int SHORTEST = 20;
    private static final int LONGEST = 500;

    /** A shorter run would have too few rounds for the outer momentum to settle. */
    private static final int FEWEST_STEPS = 300;

    /** A steered run has at least so many rounds, or one for each step. */
    private static final int FEWEST_STEERED_ROUNDS = 35;

    /** SGD has no outer momentum to keep going, and drifts further at the high rates that it is run with. */
    private static final int FEWEST_ROUNDS_OF_SGD = 70;

    private static final double LARGEST_MOMENTUM = 0.75;

    private static final double DELAY = 0.25;

    /** Makes the coupling of a model whose optimiser is adaptive or not its own. */
    public LongRounds(long examples, boolean hasBatchNorm) {
        this(examples, hasBatchNorm, true, false);
    }

    /** Makes the coupling of a model whose vectors may be on the heap. */
    public LongRounds(long examples, boolean hasBatchNorm, boolean hasAdaptiveOptimiser, boolean suitsDelay) {
        this(examples, hasBatchNorm, hasAdaptiveOptimiser, suitsDelay, false);
    }

    /** Returns whether a key says how agents are coupled, or counts in rounds that must then keep their length. */
    public static boolean yieldsTo(Key<?> key) {
        return key.name().matches("(coupling|outer|quorum)\\..*")
                || List.of(Keys.ALGORITHM, Keys.CLOCK, Keys.ROUNDS, Keys.GROUPS, Keys.START, Keys.BATCH_SIZES)
                        .contains(key);
    }

    String reason(Key<?> key, int agents) {
        if (isLarge && key.equals(Keys.PROBE_EVERY_EPOCHS)) {
            return "Probes would bring whole vectors of so large a model onto the heap.";
        }
        if (key.equals(Keys.EXCHANGE_DELAY)) {
            return "The agents of so large a model keep computing while it is exchanged.";
        }
        return String.format(
                Locale.ROOT, "Rare exchanges, for %d agents and %,d examples in an epoch.", agents, examples);
    }

    private static boolean applies(Map<Key<?>, Object> stated) {
        return stated.keySet().stream().noneMatch(LongRounds::yieldsTo)
                && value(stated, Keys.DEADLINE_ACTION) != DeadlineAction.QUORUM_FRACTION;
    }

    /** Returns the stated values and the chosen ones. */
    Map<Key<?>, Object> choose(Map<Key<?>, Object> stated, AutomaticSettings rules) {
        Map<Key<?>, Object> given = coupling(stated, rules);
        if (isLarge
                && !rules.probesLargeModels()
                && value(given, Keys.CLOCK) == ClockName.NONE
                && value(given, Keys.ALGORITHM).runsWithoutClock()) {
            given.putIfAbsent(Keys.PROBE_EVERY_EPOCHS, 0.0);
        }
        if (suitsDelay && isAdaptive(stated) && rules.delaysExchanges() && allowsDelay(given)) {
            given.putIfAbsent(Keys.EXCHANGE_DELAY, DELAY);
        }
        return given;
    }

    private static boolean allowsDelay(Map<Key<?>, Object> given) {
        return value(given, Keys.ALGORITHM).beginsAtQuorum()
                && value(given, Keys.AGENTS) > 1
                && value(given, Keys.CLOCK) == ClockName.NONE
                && value(given, Keys.COUPLING_EVERY_ROUNDS) == 1
                && value(given, Keys.DEADLINE_ACTION) != DeadlineAction.QUORUM_FRACTION;
    }

    private Map<Key<?>, Object> coupling(Map<Key<?>, Object> stated, AutomaticSettings rules) {
        Map<Key<?>, Object> given = new HashMap<>(stated);
        int agents = value(stated, Keys.AGENTS);
        double ofEpoch = (double) examples / agents / value(stated, Keys.BATCH_SIZE);
        double steps = ofEpoch * value(stated, Keys.EPOCHS);
        boolean isPython = PythonSettings.applies(stated);
        boolean isSteered = isPython && rules.steersPython();
        if (!rules.hasLongRounds() || !applies(stated) || (isPython && !isSteered && steps < FEWEST_STEPS)) {
            return given;
        }
        double period = Math.max(SHORTEST, Math.min(Math.min(LONGEST, Math.sqrt(2 * steps / agents)), ofEpoch));
        double longest = isSteered && agents > 1
                ? steps / (isAdaptive(stated) ? FEWEST_STEERED_ROUNDS : FEWEST_ROUNDS_OF_SGD)
                : steps * SHORTEST / FEWEST_STEPS;
        given.put(Keys.COUPLING_PERIOD, (int) Math.ceil(Math.min(period, Math.max(1, longest))));
        if (isSteered) {
            given.put(Keys.COUPLING_PERIOD_RULE, PeriodRule.STEERED);
        }
        given.put(Keys.ALGORITHM, agents > 1 ? Algorithm.DILOCO : Algorithm.LOCAL_SGD);
        given.putIfAbsent(Keys.PROBE_EVERY_EPOCHS, 0.0);
        if (agents == 1) {
            return given;
        }
        given.put(Keys.OUTER_LEARNING_RATE, 1.0);
        given.put(Keys.OUTER_MOMENTUM, isSteered ? steeredMomentum(stated, agents) : agents > 2 ? 0.6 : 0.5);
        // The quorum variable runs ahead of the agents, whose mean has the lower loss.
        given.put(Keys.QUORUM_REPORTED, Reported.CENTRE);
        if (!isPython && value(stated, Keys.LEARNING_RATE_SCHEDULE) == ScheduleName.COSINE) {
            given.put(Keys.COUPLING_PERIOD_RULE, PeriodRule.SPREAD);
        }
        if (!hasBatchNorm) {
            given.put(Keys.QUORUM_AVERAGE, AverageName.EXPONENTIAL);
            given.put(Keys.QUORUM_AVERAGE_WEIGHT, 0.5);
        }
        return given;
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
