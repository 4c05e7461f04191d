package org.quorumsgd.model.task;

import java.util.List;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.TrainingLoss;

/** Makes the loss of a numeric label from its name. */
public final class Losses {
    private Losses() {}

    /** Returns the loss that a configuration for regression names. */
    public static NetworkLoss of(Configuration configuration) {
        TrainingLoss name = configuration.value(Keys.MODEL_LOSS);
        return of(
                name,
                name == TrainingLoss.TWEEDIE
                        ? List.of(configuration.value(Keys.MODEL_TWEEDIE_POWER))
                        : configuration.value(Keys.MODEL_QUANTILES));
    }

    /** @param parameters see {@link NetworkLoss#parameters}; a loss without any ignores them */
    public static NetworkLoss of(TrainingLoss name, List<Double> parameters) {
        return switch (name) {
            case CROSS_ENTROPY -> throw new IllegalArgumentException("cross-entropy is no loss of a number");
            case SQUARED -> new Squared();
            case ABSOLUTE -> new Absolute();
            case HUBER -> new Huber();
            case POISSON -> new Poisson();
            case TWEEDIE -> new Tweedie(parameters.get(0));
            case GAMMA -> new Gamma();
            case QUANTILE -> new Pinball(parameters);
            case LOGISTIC -> new Logistic();
        };
    }
}
