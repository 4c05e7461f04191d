package org.quorumsgd.data.image;

import java.io.Serializable;
import org.quorumsgd.config.Assignment;
import org.quorumsgd.config.BatchNormEvaluation;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.EvaluationOrder;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.TrainDraw;

/**
 * How rows are dealt to agents.
 *
 * @param validationFraction share of the training source held out for validation, in [0, 1)
 * @param trainLimit only so many rows of the training source are used at all; {@link #ALL_ROWS} for every row
 * @param draw which rows those are
 * @param evaluationOrder the order of the validation and test rows
 */
public record SplitSettings(
        double validationFraction,
        Assignment assignment,
        int agents,
        int trainLimit,
        TrainDraw draw,
        EvaluationOrder evaluationOrder)
        implements Serializable {
    public static final int ALL_ROWS = Integer.MAX_VALUE;

    /** Of the first rows, which are evaluated in their stored order. */
    public SplitSettings(double validationFraction, Assignment assignment, int agents, int trainLimit) {
        this(validationFraction, assignment, agents, trainLimit, TrainDraw.FIRST, EvaluationOrder.STORED);
    }

    public static SplitSettings of(Configuration configuration) {
        boolean orderMatters = configuration.value(Keys.MODEL_BATCH_NORM_EVALUATION) == BatchNormEvaluation.BATCH;
        return new SplitSettings(
                configuration.value(Keys.DATA_VALIDATION_FRACTION),
                configuration.value(Keys.DATA_ASSIGNMENT),
                configuration.value(Keys.AGENTS),
                configuration.value(Keys.DATA_TRAIN_LIMIT).orElse(ALL_ROWS),
                configuration.value(Keys.DATA_TRAIN_DRAW),
                orderMatters ? configuration.value(Keys.EVALUATION_ORDER) : EvaluationOrder.STORED);
    }
}
