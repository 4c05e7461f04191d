package org.quorumsgd.config;

import java.util.Map;

/** What the published codes of algorithms with an outer step take, where nothing else is given. */
final class OuterDefaults {
    private static final Map<Algorithm, Map<Key<?>, Object>> OF = Map.of(
            Algorithm.LOOKAHEAD, of(5, OuterForm.HEAVY_BALL, 0.5, 0),
            Algorithm.SLOWMO, of(48, OuterForm.SLOWMO, 1, 0.5),
            Algorithm.BMUF, of(50, OuterForm.HEAVY_BALL, 1, 0.875),
            Algorithm.DILOCO, of(500, OuterForm.NESTEROV, 0.7, 0.9));

    static final Map<Key<?>, Object> AGENTS_OF_DILOCO = Map.of(
            Keys.OPTIMISER_NAME, OptimiserName.ADAMW,
            Keys.OPTIMISER_BETA2, 0.95,
            Keys.OPTIMISER_WEIGHT_DECAY, 0.1,
            Keys.LEARNING_RATE_INITIAL, 4e-4);

    private OuterDefaults() {}

    private static Map<Key<?>, Object> of(int period, OuterForm form, double learningRate, double momentum) {
        return Map.of(
                Keys.COUPLING_PERIOD, period,
                Keys.OUTER_FORM, form,
                Keys.OUTER_LEARNING_RATE, learningRate,
                Keys.OUTER_MOMENTUM, momentum);
    }

    static void add(Map<Key<?>, Object> given) {
        if (given.get(Keys.OUTER_FORM) == OuterForm.ADAM) {
            given.putIfAbsent(Keys.OUTER_LEARNING_RATE, 0.1);
            given.putIfAbsent(Keys.OUTER_MOMENTUM, 0.9);
        }
        if (given.get(Keys.ALGORITHM) instanceof Algorithm algorithm) {
            OF.getOrDefault(algorithm, Map.of()).forEach(given::putIfAbsent);
            if (algorithm == Algorithm.DILOCO
                    && given.getOrDefault(Keys.OPTIMISER_NAME, OptimiserName.ADAMW) == OptimiserName.ADAMW) {
                AGENTS_OF_DILOCO.forEach(given::putIfAbsent);
            }
        }
    }
}
