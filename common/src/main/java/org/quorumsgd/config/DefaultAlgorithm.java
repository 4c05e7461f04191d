package org.quorumsgd.config;

import static org.quorumsgd.config.PythonSettings.value;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What decides the algorithm of a run that states none.
 *
 * @param tableGroup the agents in each group of the table preset; 0 for other models
 * @param deep the work of a PyTorch model or of the preset resnet, once that is known and if its coupling is open
 * @param findsRate whether its optimiser finds its own step length
 */
record DefaultAlgorithm(int tableGroup, @Nullable LongRounds deep, boolean findsRate) {
    static final DefaultAlgorithm WITHOUT_DATA = new DefaultAlgorithm(0, null, false);

    /** QSGD needs short rounds or the freedom to shorten them, has no delay, and cannot lengthen the steps of an optimiser that finds its own rate. */
    Algorithm choose(Map<Key<?>, Object> stated) {
        if (tableGroup > 0) {
            return tableGroup > 2 ? Algorithm.DILOCO : Algorithm.LOCAL_SGD;
        }
        if (suitsFilter(stated)) {
            return Algorithm.SPECTRAL;
        }
        if (stated.containsKey(Keys.COUPLING_GAIN)) {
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
        boolean isDelayed =
                stated.containsKey(Keys.EXCHANGE_DELAY) ? value(stated, Keys.EXCHANGE_DELAY) > 0 : deep.suitsDelay();
        return mayBeShort && !isDelayed && !findsRate ? Algorithm.QSGD : Algorithm.DILOCO;
    }

    private boolean suitsFilter(Map<Key<?>, Object> stated) {
        return value(stated, Keys.AGENTS) > 1
                && deep != null
                && deep.shedsMomentum()
                && !findsRate
                && stated.getOrDefault(Keys.OPTIMISER_NAME, OptimiserName.PYTHON) == OptimiserName.PYTHON
                && !stated.containsKey(Keys.COUPLING_GAIN)
                && !LongRounds.statesOuterStep(stated)
                && value(stated, Keys.EXCHANGE_TOP_K) == 1;
    }
}
