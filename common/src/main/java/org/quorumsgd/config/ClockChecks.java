package org.quorumsgd.config;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** What agents that exchange in their own time ask of other keys. */
final class ClockChecks {
    /** Keys of what agents do together, which on a clock must be as they are by default. */
    private static final List<Key<?>> ONLY_TOGETHER = List.of(
            Keys.COUPLING_PERIOD_FROM_EPOCH,
            Keys.COUPLING_EVERY_ROUNDS,
            Keys.COUPLING_VELOCITY_GAIN,
            Keys.COUPLING_BETA_LIMIT,
            Keys.EXCHANGE_PRECISION,
            Keys.EXCHANGE_TOP_K,
            Keys.EXCHANGE_DELAY,
            Keys.QUORUM_FILTER,
            Keys.GRADIENT_PREFETCH,
            Keys.EVALUATION_EACH_AGENT,
            Keys.EVALUATION_AGENTS_EVERY_EPOCHS,
            Keys.PROBE_BATCH_SIZE,
            Keys.LINEAGE_CUT_EVERY_ROUNDS,
            Keys.BATCH_SIZES);

    private ClockChecks() {}

    /** Sets the defaults that follow the algorithm and the clock where nothing else was given. */
    static void addDependentDefaults(Map<Key<?>, Object> given) {
        Algorithm algorithm = given.get(Keys.ALGORITHM) instanceof Algorithm named ? named : Algorithm.QSGD;
        if (!algorithm.runsWithoutClock()) {
            given.putIfAbsent(Keys.CLOCK, ClockName.VIRTUAL);
        }
        if (given.get(Keys.CLOCK) instanceof ClockName clock && clock != ClockName.NONE) {
            given.putIfAbsent(Keys.PROBE_EVERY_EPOCHS, 0.0);
            given.putIfAbsent(Keys.THEORY_LANCZOS_STEPS, 0);
        }
        if (algorithm == Algorithm.MDOWNPOUR || algorithm == Algorithm.GEM) {
            given.putIfAbsent(Keys.OPTIMISER_NAME, OptimiserName.SGD);
        }
    }

    static void run(Inspection look) {
        Algorithm algorithm = look.value(Keys.ALGORITHM);
        ClockName clock = look.value(Keys.CLOCK);
        if (clock == ClockName.NONE) {
            look.refuse(
                    !algorithm.runsWithoutClock(),
                    Keys.CLOCK,
                    (algorithm.isDecentralized() ? "virtual" : "virtual or real") + " with algorithm = "
                            + algorithm.label());
            return;
        }
        String onClock = "with clock = " + clock.label();
        look.refuse(!algorithm.runsOnClock(), Keys.ALGORITHM, "one of " + on(clock) + " " + onClock);
        ONLY_TOGETHER.forEach(key -> mustBeDefault(look, key, onClock));
        if (clock == ClockName.VIRTUAL) {
            look.refuseUnlessANumberAnAgent(Keys.SERVICE_TIME_MULTIPLIERS);
        }
        String noCommonStep = "0 " + onClock + ", because asynchronous agents have no common step";
        look.refuse(look.value(Keys.PROBE_EVERY_EPOCHS) != 0, Keys.PROBE_EVERY_EPOCHS, noCommonStep);
        look.refuse(look.value(Keys.THEORY_LANCZOS_STEPS) != 0, Keys.THEORY_LANCZOS_STEPS, noCommonStep);
        look.refuse(
                look.is(Keys.LEARNING_RATE_SCHEDULE, ScheduleName.PLATEAU),
                Keys.LEARNING_RATE_SCHEDULE,
                "another schedule " + onClock + ", because asynchronous agents are not evaluated individually");
        look.refuse(
                look.is(Keys.DEADLINE_ACTION, DeadlineAction.QUORUM_FRACTION),
                Keys.DEADLINE_ACTION,
                "wait or speculate " + onClock + ", because asynchronous training never waits for all agents");
        look.refuse(
                look.is(Keys.OPTIMISER_NAME, OptimiserName.ADAM, OptimiserName.ADAMW, OptimiserName.PYTHON),
                Keys.OPTIMISER_NAME,
                "sgd, heavy-ball or nesterov " + onClock);
        boolean sgd = look.is(Keys.OPTIMISER_NAME, OptimiserName.SGD);
        if (algorithm == Algorithm.MDOWNPOUR) {
            String because = " with algorithm = mdownpour, which keeps its momentum on the parameter server";
            look.refuse(look.value(Keys.COUPLING_PERIOD) != 1, Keys.COUPLING_PERIOD, "1" + because);
            look.refuse(!sgd, Keys.OPTIMISER_NAME, "sgd" + because);
        }
        look.refuse(
                algorithm == Algorithm.GEM && !sgd,
                Keys.OPTIMISER_NAME,
                "sgd with algorithm = gem, whose momentum is gem.momentum");
    }

    private static String on(ClockName clock) {
        return Arrays.stream(Algorithm.values())
                .filter(algorithm ->
                        algorithm.runsOnClock() && !(clock == ClockName.REAL && algorithm.isDecentralized()))
                .map(Choice::label)
                .collect(Collectors.joining(", "));
    }

    private static <T> void mustBeDefault(Inspection look, Key<T> key, String because) {
        look.refuse(!look.is(key, key.defaultValue()), key, key.json(key.defaultValue()) + ", the default, " + because);
    }
}
