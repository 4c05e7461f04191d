package org.quorumsgd.config;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Chooses the training settings of the table preset from the size of the data and the number of agents. A key that the user gives stays,
 * and the later choices follow it. docs/tables.md summarises the rules.
 */
final class TableSettings {
    /** The largest ensemble. Further members gain next to nothing, and each costs time in scoring. */
    private static final int MOST_GROUPS = 8;

    /** An ensemble is trained only as far as its members together stay within so many examples. */
    private static final double ENSEMBLE_EXAMPLES = 6e6;

    /** A network sees no more examples than this, unless that is less than two passes. */
    private static final double MOST_EXAMPLES = 2.2e6;

    /** On a cluster each round is a Spark job. */
    private static final int MOST_ROUNDS = 100;

    /** So many steps take about ten times as long as that job. */
    private static final int LONG_ROUND = 200;

    /** A warm start makes this share of the passes, and at least one for each group. */
    private static final double WARM_SHARE = 0.375;

    private static final double PREDICTABLE = 0.35;
    private static final List<Integer> WIDE = List.of(256, 256);

    private static final double RATE = 0.01;
    private static final int FEWEST_STEPS = 500;
    private static final int MOST_EVALUATIONS = 30;

    /** A network memorizes fewer training rows than this within its first few steps, so it starts slowly and is evaluated more often. */
    private static final int TINY = 800;

    /** Keys by which a user chooses how agents are coupled. */
    private static final List<Key<?>> COUPLING = List.of(
            Keys.ALGORITHM, Keys.CLOCK, Keys.COUPLING_GAIN, Keys.COUPLING_SCHEDULE, Keys.COUPLING_VELOCITY_GAIN);

    /** Keys by which a user chooses what the spread would otherwise steer. */
    private static final List<Key<?>> OWN_ROUNDS = List.of(
            Keys.ROUNDS,
            Keys.COUPLING_PERIOD,
            Keys.COUPLING_EVERY_ROUNDS,
            Keys.COUPLING_PERIOD_FROM_EPOCH,
            Keys.OUTER_LEARNING_RATE,
            Keys.OUTER_FORM);

    private final Map<Key<?>, Object> values;
    private final Map<Key<?>, String> reasons = new HashMap<>();
    private final TableSize size;
    private final int agents;
    private final double rows;

    private final Effort effort;
    private final Set<Key<?>> stated;

    TableSettings(Map<Key<?>, Object> stated, TableSize size) {
        this.values = new HashMap<>(stated);
        this.stated = stated.keySet();
        this.size = size;
        this.effort = value(Keys.EFFORT);
        this.agents = value(Keys.AGENTS);
        this.rows = size.trainingRows();
    }

    /** Returns the stated values and the chosen ones. */
    Map<Key<?>, Object> choose() {
        String table = String.format(Locale.ROOT, "%,.0f training rows", rows);
        phase(
                this::chooseNetwork,
                "The network for " + table + " and a " + (isPredictable() ? "predictable" : "noisy") + " label.");
        phase(
                this::chooseGroups,
                "The ensemble and the coupling that " + agents + " agents can afford on " + table + ".");
        phase(this::chooseLength, "The length of training for " + table + (isWarm() ? " after a warm start." : "."));
        phase(this::chooseOptimiser, "The optimiser and its schedule for a run of this length.");
        phase(this::chooseEvaluation, "Evaluations and averaging that add little to the time of the run.");
        phase(
                this::chooseAdaptation,
                "Variation among the members and early stopping, where the validation rows allow them.");
        return values;
    }

    String reason(Key<?> key) {
        return reasons.getOrDefault(key, "");
    }

    private void phase(Runnable choosing, String reason) {
        choosing.run();
        values.keySet().forEach(key -> reasons.putIfAbsent(key, reason));
    }

    private void chooseNetwork() {
        choose(Keys.MODEL_BACKEND, Backend.JAVA);
        choose(Keys.MODEL_HIDDEN, effort == Effort.BEST || isWide() ? WIDE : List.of(128, 128));
        choose(
                Keys.MODEL_DROPOUT,
                isClassification() && rows < 100_000 ? 0.15 : isRich() && !isClassification() ? 0 : 0.05);
        choose(Keys.MODEL_L2, rounded((isClassification() ? 9 : 1) / Math.max(rows, 300)));
    }

    /** A network soon learns all there is in a noisy label, and goes on finding detail in one that its columns largely decide. */
    private boolean isPredictable() {
        return size.explainedShare() >= PREDICTABLE;
    }

    private boolean isRich() {
        return isPredictable() && rows >= 100_000;
    }

    /** A warm start keeps its width, although the table may have crossed a limit. */
    private boolean isWide() {
        return size.earlierLayers().isEmpty()
                ? isRich() && effort != Effort.FAST
                : size.earlierLayers().equals(WIDE);
    }

    private void chooseGroups() {
        boolean own = COUPLING.stream().anyMatch(values::containsKey);
        boolean oneGroup = own && RuleTraits.of(values).isCoupled();
        int most = oneGroup ? 1 : own ? agents : affordableGroups(rows);
        int groups = choose(
                Keys.GROUPS,
                IntStream.rangeClosed(1, Math.min(most, agents))
                        .filter(count -> agents % count == 0)
                        .max()
                        .orElse(1));
        choose(Keys.START, groups > 1 ? StartPoint.OWN : StartPoint.COMMON);
        if (own) {
            return;
        }
        choose(Keys.ALGORITHM, new DefaultAlgorithm(groupSize(), null, false).choose(values));
        if (groupSize() > 2) {
            if (OWN_ROUNDS.stream().noneMatch(values::containsKey)) {
                choose(Keys.COUPLING_PERIOD_RULE, PeriodRule.SPREAD);
            }
            choose(Keys.OUTER_LEARNING_RATE, 1.0);
            choose(Keys.OUTER_MOMENTUM, rounded(Math.min(0.9, 1 - 1 / Math.sqrt(2.0 * groupSize()))));
        }
    }

    /** Returns how often a network of its own should see each row: less often the more rows there are. */
    static double passes(double rows) {
        return Math.max(
                FEWEST_STEPS * 128 / Math.max(rows, 128), Math.max(2, Math.min(60, 60 * Math.sqrt(5000 / rows))));
    }

    static int affordableGroups(double rows) {
        return (int) Math.max(1, Math.min(MOST_GROUPS, ENSEMBLE_EXAMPLES / (passes(rows) * rows)));
    }

    private void chooseLength() {
        // A step costs time for every feature, whether the minibatch has it or not.
        double joint = Math.max(
                128 * StrictMath.cbrt(Math.max(1, rows / 10_000)), Math.min(rows / 50, size.features() / 256.0));
        joint = Math.max(joint, smallestJointBatch());
        choose(Keys.BATCH_SIZE, Math.max(groupSize() > 1 && rows < 100_000 ? 64 : 128, Integer.highestOneBit((int)
                Math.min(1 << 14, joint / Math.sqrt(groupSize())))));
        if (value(Keys.ROUNDS).isEmpty()) {
            choose(Keys.EPOCHS, plannedEpochs());
        }
        double steps = value(Keys.EPOCHS) * rows / examplesPerStep();
        if (!isAsynchronous()) {
            choose(Keys.COUPLING_PERIOD, (int) Math.max(1, Math.min(1 << 20, period(steps))));
        }
    }

    /** A row says little about one of two classes, so more of them in a step cost no accuracy. */
    private int smallestJointBatch() {
        return size.hasTwoClasses() && rows >= 16_000 ? 256 : 0;
    }

    /** A length that is given in rounds keeps its meaning. */
    private double period(double steps) {
        return value(Keys.ROUNDS).isEmpty() ? Math.ceil(steps / plannedRounds(steps)) : shortPeriod(steps);
    }

    /** More than two agents share the work of a quarter more passes than two, which gives each member of a full ensemble all of its own. */
    private double plannedEpochs() {
        double passes = Math.rint(Math.min(passes(rows), Math.max(2, MOST_EXAMPLES / rows)));
        if (isPredictable()) {
            passes = Math.rint(Math.max(passes, Math.min(Math.min(40, 2 * passes), 3 * MOST_EXAMPLES / rows)));
        }
        passes = switch (effort) {
            case FAST -> Math.ceil(passes / 4);
            case DEFAULT -> passes;
            case BEST -> Math.ceil(1.5 * passes);
        };
        double ofMany = passes * Math.max(1.25, networks());
        double cold = agents > 2 ? ofMany : Math.ceil(ofMany / 1.25);
        return isWarm() ? Math.max(WARM_SHARE * cold, value(Keys.GROUPS)) : cold;
    }

    private int networks() {
        return Math.max(value(Keys.GROUPS), affordableGroups(rows));
    }

    /** Uncoupled agents meet only to be evaluated. A pair needs few exchanges, and a larger group all that it can get. */
    private double plannedRounds(double steps) {
        double evaluations = Math.min(MOST_ROUNDS, evaluations(value(Keys.EPOCHS)));
        if (groupSize() == 1) {
            return evaluations;
        }
        return value(Keys.ALGORITHM) == Algorithm.LOCAL_SGD && groupSize() == 2
                ? Math.min(MOST_ROUNDS, Math.max(Math.max(20, evaluations), Math.floor(steps / LONG_ROUND)))
                : MOST_ROUNDS;
    }

    private double shortPeriod(double steps) {
        return Math.round(steps / (groupSize() == 1 ? 120 : groupSize() <= 4 ? 300 : 600));
    }

    private void chooseOptimiser() {
        double epochs = epochs();
        if (choose(Keys.LEARNING_RATE_SCHEDULE, ScheduleName.COSINE) == ScheduleName.COSINE) {
            choose(Keys.LEARNING_RATE_OVER_EPOCHS, Optional.of(epochs));
        }
        OptimiserName optimiser =
                isAsynchronous() ? value(Keys.OPTIMISER_NAME) : choose(Keys.OPTIMISER_NAME, OptimiserName.ADAMW);
        if (optimiser != OptimiserName.ADAMW && optimiser != OptimiserName.ADAM) {
            return;
        }
        double rate = choose(Keys.LEARNING_RATE_INITIAL, isWarm() ? RATE / 2 : RATE);
        choose(Keys.OPTIMISER_BETA2, 0.999);
        if (rows < TINY || isWarm()) {
            choose(Keys.LEARNING_RATE_WARM_UP_EPOCHS, rounded(epochs / 10));
        }
        if (value(Keys.ALGORITHM) == Algorithm.DILOCO) {
            // The outer step has the momentum. With 0.9 in the agents too, the two overshoot and all ReLUs can die.
            choose(Keys.OPTIMISER_MOMENTUM, 0.5);
            choose(Keys.LEARNING_RATE_WARM_UP_EPOCHS, rounded(epochs / 30));
        }
        // A large epsilon lets weights with small gradients, those of useless columns and rare categories, learn
        // slowly.

        choose(Keys.OPTIMISER_EPSILON, size.features() > 5000 ? 1e-6 : rows < 100_000 ? 1e-3 : 1e-4);
        if (optimiser == OptimiserName.ADAMW) {
            double steps = Math.max(FEWEST_STEPS, epochs * rows / examplesPerStep() / (isWarm() ? WARM_SHARE : 1));
            double outerGain = value(Keys.ALGORITHM) == Algorithm.DILOCO
                    ? value(Keys.OUTER_LEARNING_RATE) / (1 - value(Keys.OUTER_MOMENTUM))
                    : 1;
            choose(
                    Keys.OPTIMISER_WEIGHT_DECAY,
                    rounded((isClassification() ? 5 : 2) / (Math.max(rate, RATE) * steps * outerGain)));
        }
    }

    /** Evaluating a row costs about a third of training on it, and is to add a tenth to the run. */
    private double evaluations(double epochs) {
        if (rows < 100_000) {
            return rows < TINY ? 4 * MOST_EVALUATIONS : MOST_EVALUATIONS;
        }
        double affordable = 0.3 * epochs * rows / Math.max(1, size.validationRows() * value(Keys.GROUPS));
        return Math.max(5, Math.min(MOST_EVALUATIONS, Math.floor(affordable)));
    }

    private void chooseEvaluation() {
        choose(Keys.EVALUATION_EVERY_EPOCHS, rounded(epochs() / evaluations(epochs())));
        // The size of a table that has not been read yet says nothing about its validation rows.
        boolean validates = value(Keys.DATA_VALIDATION_FRACTION) > 0
                || value(Keys.DATA_SPLIT_COLUMN).isPresent();
        choose(Keys.SELECTION_KEEP, validates && size.validationRows() > 0 ? KeptModel.BEST : KeptModel.LAST);
        double rounds = epochs() * rows / examplesPerStep() / value(Keys.COUPLING_PERIOD);
        if (!isAsynchronous() && choose(Keys.QUORUM_AVERAGE, AverageName.EXPONENTIAL) == AverageName.EXPONENTIAL) {
            // The average reaches back over a fifteenth of the run.
            choose(Keys.QUORUM_AVERAGE_WEIGHT, Math.floor(1000 * Math.max(0, 1 - 15 / rounds)) / 1000);
            chooseStartOfAverage(rounds);
        }
        choose(Keys.LOG_EVERY_ROUNDS, (int) Math.max(1, Math.min(100, rounds / 100)));
        choose(Keys.PROBE_EVERY_EPOCHS, 0.0);
        choose(Keys.THEORY_LANCZOS_STEPS, 0);
    }

    /** The random start must not be a part of it, because a table with text is often best after a few rounds. */
    private void chooseStartOfAverage(double rounds) {
        if (!isWarm()) {
            choose(Keys.QUORUM_AVERAGE_FROM_EPOCH, rounded(1.5 * epochs() / rounds));
        }
    }

    private void chooseAdaptation() {
        chooseVariation();
        chooseStopping();
    }

    /** What the user has tuned applies to every group. */
    private void chooseVariation() {
        choose(
                Keys.MODEL_VARIED,
                value(Keys.GROUPS) >= 4
                        && !statesAny(
                                Keys.LEARNING_RATE_INITIAL,
                                Keys.LEARNING_RATE_MULTIPLIERS,
                                Keys.MODEL_DROPOUT,
                                Keys.MODEL_L2));
    }

    /** Few validation rows, or few of a rare class, are noisy, a regression often gains most as the rate falls, and a warm start gets worse before it gets better. */
    private void chooseStopping() {
        if (rows < TINY
                || isWarm()
                || isAsynchronous()
                || value(Keys.SELECTION_KEEP) != KeptModel.BEST
                || statesAny(Keys.EPOCHS, Keys.ROUNDS, Keys.EVALUATION_EVERY_EPOCHS, Keys.SELECTION_PATIENCE)) {
            return;
        }
        boolean isEager = effort != Effort.BEST
                && isClassification()
                && size.validationRows() >= 1000
                && size.validationRows() * size.minorityShare() >= 200
                && rows < 100_000
                && groupSize() <= 2
                && value(Keys.SELECTION_METRIC) == SelectionMetric.LOSS;
        choose(Keys.SELECTION_PATIENCE, Optional.of(isEager ? 4 : (int) Math.max(4, evaluations(epochs()) / 3)));
        choose(Keys.SELECTION_MIN_IMPROVEMENT, isEager ? 0.003 : leastImprovement());
    }

    /** Smaller gains matter on a large table, and in figures with a large constant part. */
    private double leastImprovement() {
        return effort == Effort.BEST
                        || value(Keys.SELECTION_METRIC) != SelectionMetric.LOSS
                        || !(isClassification() || value(Keys.MODEL_LOSS) == TrainingLoss.SQUARED)
                        || (rows >= 100_000 && !isRich())
                ? 0
                : 0.003;
    }

    private boolean statesAny(Key<?>... keys) {
        return Stream.of(keys).anyMatch(stated::contains);
    }

    /** A warm start begins gently and keeps the weight decay of a cold one. Otherwise it would lose a part of the model every night. */
    private boolean isWarm() {
        return value(Keys.START_FROM).isPresent();
    }

    private boolean isAsynchronous() {
        return value(Keys.CLOCK) != ClockName.NONE || !value(Keys.ALGORITHM).runsWithoutClock();
    }

    private boolean isClassification() {
        return value(Keys.MODEL_LOSS).isOfClasses();
    }

    private int groupSize() {
        return Math.max(1, agents / value(Keys.GROUPS));
    }

    private double examplesPerStep() {
        List<Integer> each = value(Keys.BATCH_SIZES);
        return each.isEmpty()
                ? (double) agents * value(Keys.BATCH_SIZE)
                : each.stream().mapToDouble(Integer::doubleValue).sum();
    }

    private double epochs() {
        return value(Keys.ROUNDS)
                .map(rounds -> (double) rounds * value(Keys.COUPLING_PERIOD) * examplesPerStep() / rows)
                .orElse(value(Keys.EPOCHS));
    }

    /** Rounds to three digits, so that people can read and repeat the value. */
    private static double rounded(double value) {
        return BigDecimal.valueOf(value).round(new MathContext(3)).doubleValue();
    }

    /** Returns the stated value if there is one, and otherwise takes the given one. */
    private <T> T choose(Key<T> key, T value) {
        values.putIfAbsent(key, value);
        return value(key);
    }

    @SuppressWarnings("unchecked") // only values of a key's own type are stored under it
    private <T> T value(Key<T> key) {
        return (T) values.getOrDefault(key, key.defaultValue());
    }
}
