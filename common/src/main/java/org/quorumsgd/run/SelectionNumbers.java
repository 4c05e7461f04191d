package org.quorumsgd.run;

import java.util.List;

/**
 * The state of model selection in a checkpoint's {@code state.json}. The kept models are .npy files beside it.
 *
 * @param round the round of the last evaluation
 * @param lowestLoss the lowest validation loss so far
 * @param stalled the number of evaluations since that loss
 * @param best the kept models, the best first
 */
public record SelectionNumbers(int round, double lowestLoss, int stalled, List<Kept> best) {
    /** When a kept model was evaluated, and with what result. */
    public record Kept(int round, long step, double validationLoss) {}

    public SelectionNumbers {
        best = List.copyOf(best);
    }
}
