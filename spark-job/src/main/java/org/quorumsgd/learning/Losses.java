package org.quorumsgd.learning;

import org.quorumsgd.config.TrainingLoss;

/** Losses by name. */
public final class Losses {
    private Losses() {}

    /**
     * @param classes of cross-entropy; unused by the others
     * @param weighted whether examples count differently
     */
    public static NetworkLoss of(TrainingLoss name, int classes, boolean weighted) {
        return switch (name) {
            case CROSS_ENTROPY -> new CrossEntropy(classes, weighted);
            case SQUARED -> new Squared();
            case ABSOLUTE -> new Absolute();
            case HUBER -> new Huber();
            case POISSON -> new Poisson();
        };
    }
}
