package org.quorumsgd.run;

import java.math.BigDecimal;
import java.math.RoundingMode;

/**
 * Which model a run delivered, as part of {@code summary.json}.
 *
 * @param round the round after which the model was taken; for several selected models, that of the best
 * @param epoch the same time in epochs
 * @param best whether it was chosen for its validation loss, rather than for being the last
 * @param members the number of networks whose predictions it averages
 * @param stoppedEarly whether the run ended because its validation loss no longer fell
 */
public record DeliveredModel(long round, double epoch, boolean best, int members, boolean stoppedEarly) {
    /** Returns whether this is anything but the single last model of a run of full length. */
    public boolean isSelected() {
        return best || members > 1 || stoppedEarly;
    }

    /** Describes the model in a phrase, such as "epoch 12 (lowest validation loss), ensemble of 4". */
    public String text() {
        return "epoch " + epochText()
                + (best ? " (lowest validation loss)" : " (the last)")
                + (members > 1 ? ", ensemble of " + members : "");
    }

    /** Returns the epoch with at most two decimals. */
    public String epochText() {
        return BigDecimal.valueOf(epoch)
                .setScale(2, RoundingMode.HALF_UP)
                .stripTrailingZeros()
                .toPlainString();
    }
}
