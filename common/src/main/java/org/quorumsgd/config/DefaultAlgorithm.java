package org.quorumsgd.config;

import static org.quorumsgd.config.PythonSettings.value;

import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What decides the algorithm of a run that states none.
 *
 * @param tableGroup the agents in each group of the table preset; 0 for other models
 * @param deep the work of a PyTorch model or of the preset resnet, once that is known and if its coupling is open
 * @param findsRate whether its optimiser finds its own step length
 * @param fineTuned the trained parameters of a model from {@code from_transformers}; 0 for others
 */
record DefaultAlgorithm(int tableGroup, @Nullable LongRounds deep, boolean findsRate, long fineTuned) {
    static final DefaultAlgorithm WITHOUT_DATA = new DefaultAlgorithm(0, null, false, 0);

    /** The executors share the work of the filter, which for fewer would hold up the rounds of a large model. */
    private static final int MANY = 8;

    /** QSGD fine-tunes more accurately than DiLoCo, but beyond this its memory and exchanges cost too much. */
    private static final long MOST_FINE_TUNED_BY_QSGD = 200_000_000;

    /** QSGD needs short rounds or the freedom to shorten them, has no delay, and cannot lengthen the steps of an optimiser that finds its own rate. */
    Algorithm choose(Map<Key<?>, Object> stated) {
        if (tableGroup > 0) {
            return tableGroup > 2 ? Algorithm.DILOCO : Algorithm.LOCAL_SGD;
        }
        if (suitsMany(stated)) {
            return Algorithm.SPECTRAL;
        }
        if (stated.containsKey(Keys.COUPLING_GAIN) || suitsFineTuning(stated)) {
            return Algorithm.QSGD;
        }
        if (LongRounds.statesOuterStep(stated) && LongRounds.applies(stated)) {
            return Algorithm.DILOCO;
        }
        if (deep == null) {
            boolean isPulled = stated.containsKey(Keys.COUPLING_VELOCITY_GAIN) || stated.containsKey(Keys.CLOCK);
            return isPulled ? Algorithm.QSGD : Algorithm.LOCAL_SGD;
        }
        if (value(stated, Keys.AGENTS) == 1) {
            return Algorithm.LOCAL_SGD;
        }
        boolean mayBeShort = stated.containsKey(Keys.COUPLING_PERIOD)
                ? value(stated, Keys.COUPLING_PERIOD) < LongRounds.SHORTEST
                : PythonSettings.applies(stated);
        boolean savesExchanges = deep.isLarge() || deep.suitsDelay() || value(stated, Keys.EXCHANGE_DELAY) > 0;
        return mayBeShort && !savesExchanges && !findsRate ? Algorithm.QSGD : Algorithm.DILOCO;
    }

    private boolean suitsMany(Map<Key<?>, Object> stated) {
        return value(stated, Keys.AGENTS) >= MANY
                && deep != null
                && deep.shedsMomentum()
                && !findsRate
                && stated.getOrDefault(Keys.OPTIMISER_NAME, OptimiserName.PYTHON) == OptimiserName.PYTHON
                && !stated.containsKey(Keys.COUPLING_GAIN)
                && !LongRounds.statesOuterStep(stated)
                && value(stated, Keys.EXCHANGE_TOP_K) == 1;
    }

    boolean suitsFineTuning(Map<Key<?>, Object> stated) {
        Predicate<Key<?>> concernsCoupling = key -> key.name().matches("algorithm|(coupling|outer)\\..*")
                || (key.section().equals("exchange") && !key.defaultValue().equals(stated.get(key)));
        return fineTuned > 0
                && !suitsMany(stated)
                && fineTuned <= MOST_FINE_TUNED_BY_QSGD
                && value(stated, Keys.AGENTS) > 1
                && stated.keySet().stream().noneMatch(concernsCoupling);
    }
}
