package org.quorumsgd.config;

/** The metric that a decision threshold maximizes on the validation rows. */
public enum ThresholdMetric implements Choice {
    /** The harmonic mean of precision and recall of the positive class. */
    F1,
    ACCURACY,
    /** The mean of both classes' recall, which is largest where Youden's index is. */
    BALANCED_ACCURACY
}
