package org.quorumsgd.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** What a simulation takes from the keys of a training. */
final class SimulationSettings {
    private static final String SECTION = "simulation";
    private static final List<String> OF_TRAINING = List.of("model", "data", "quadratic");

    private SimulationSettings() {}

    static boolean isOwn(Key<?> key) {
        return key.section().equals(SECTION);
    }

    /** Returns whether the key describes a simulation or its run. */
    static boolean isBasic(Key<?> key) {
        return isOwn(key) || key.name().matches("name|seed|problem|agents|algorithm|clock|output\\..*");
    }

    /** Returns whether the key is one of the filters, periods and schedules that a simulation shares with a training. */
    static boolean isShared(Key<?> key) {
        return key.name()
                .matches(
                        "epochs|quorum\\.(filter|damping|saturation)"
                                + "|coupling\\.(period|period-from-epoch|every-rounds|schedule|final-gain|over-epochs|beta-limit)"
                                + "|learning-rate\\.(warm-up-epochs|schedule|factor|every-epochs|over-epochs|decay|power|floor)");
    }

    /** Call it while the map has only what is stated. */
    static void addDependentDefaults(Map<Key<?>, Object> given) {

        if (given.keySet().stream().anyMatch(SimulationSettings::isOwn)
                && given.keySet().stream().noneMatch(key -> OF_TRAINING.contains(key.section()))) {
            given.putIfAbsent(Keys.PROBLEM, ProblemName.SIMULATION);
        }
        if (given.get(Keys.PROBLEM) != ProblemName.SIMULATION) {
            return;
        }
        if (PythonSettings.value(given, Keys.SIMULATION_EXPRESSION).isPresent()) {
            given.putIfAbsent(Keys.SIMULATION_LOSS, LossName.EXPRESSION);
        }
        if (given.get(Keys.COUPLING_GAIN) instanceof Double gain) {
            given.putIfAbsent(Keys.SIMULATION_GAINS, List.of(gain));
        }
        if (given.get(Keys.LEARNING_RATE_INITIAL) instanceof Double rate) {
            given.putIfAbsent(Keys.SIMULATION_LEARNING_RATE, rate);
        }
        if (PythonSettings.value(given, Keys.OPTIMISER_NAME) == OptimiserName.NESTEROV
                && (given.containsKey(Keys.OPTIMISER_NAME) || given.containsKey(Keys.OPTIMISER_MOMENTUM))) {
            given.putIfAbsent(Keys.SIMULATION_MOMENTUM, PythonSettings.value(given, Keys.OPTIMISER_MOMENTUM));
        }
        PythonSettings.value(given, Keys.ROUNDS)
                .map(rounds -> (long) rounds * PythonSettings.value(given, Keys.COUPLING_PERIOD))
                .filter(steps -> steps <= Integer.MAX_VALUE)
                .ifPresent(steps -> given.putIfAbsent(Keys.SIMULATION_STEPS, steps.intValue()));
    }

    static Configuration trainingAt(Configuration simulation, double gain) {

        Predicate<Key<?>> isRead = key -> isBasic(key) || isShared(key);
        double momentum = simulation.value(Keys.SIMULATION_MOMENTUM);
        Map<Key<?>, Object> values = new HashMap<>(Map.of(
                Keys.PROBLEM,
                ProblemName.QUADRATIC,
                Keys.COUPLING_GAIN,
                gain,
                Keys.LEARNING_RATE_INITIAL,
                simulation.value(Keys.SIMULATION_LEARNING_RATE),
                Keys.OPTIMISER_NAME,
                momentum == 0 ? OptimiserName.SGD : OptimiserName.NESTEROV,
                Keys.OPTIMISER_MOMENTUM,
                momentum));
        if (simulation.value(Keys.LEARNING_RATE_FLOOR) > simulation.value(Keys.SIMULATION_LEARNING_RATE)) {
            values.put(Keys.LEARNING_RATE_FLOOR, 0.0);
        }
        GainScheduleName schedule = simulation.value(Keys.COUPLING_SCHEDULE);
        if (schedule == GainScheduleName.CONSTANT || (gain == 0 && schedule == GainScheduleName.EXPONENTIAL)) {
            values.put(Keys.COUPLING_SCHEDULE, GainScheduleName.CONSTANT);
            values.put(Keys.COUPLING_FINAL_GAIN, Optional.empty());
        }
        return simulation.only(isRead).replacing(values);
    }
}
