package org.quorumsgd.run;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Which model a run delivered, as part of {@code summary.json}.
 *
 * @param round the round after which the model was taken; for several selected models, that of the best
 * @param epoch the same time in epochs
 * @param best whether it was chosen for its validation loss, rather than for being the last
 * @param members the number of networks whose predictions it averages
 * @param stoppedEarly whether the run ended because its validation loss no longer fell
 * @param finalModel the directory in the run of a second model, which was trained on all rows and which no figure describes; null if there is none
 * @param metric the {@code selection.metric} that took the place of the validation loss, or null
 * @param groups those whose models it has; null if none was dropped
 * @param stopAfterRound the round after which a limit ended the run, or null
 */
public record DeliveredModel(
        long round,
        double epoch,
        boolean best,
        int members,
        boolean stoppedEarly,

        @JsonProperty @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
        String finalModel,

        @JsonProperty @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
        String metric,

        @JsonProperty @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
        List<Integer> groups,

        @JsonProperty @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
        Integer stopAfterRound) {
    /** The name of the run, in a run's directory, that repeats it on all rows. */
    public static final String FINAL = "final";

    /** The directory in a run that keeps its first model once the final one has taken its place. */
    public static final String FIRST = "first";

    /** The name of the run, in a run's directory, that finds the length and the calibration of the final training after a split by time. */
    public static final String TUNING = "tuning";

    /** Returns the same for a run that ends with a final training on all rows. */
    public DeliveredModel withFinalModel() {
        return new DeliveredModel(round, epoch, best, members, stoppedEarly, FINAL, metric, groups, stopAfterRound);
    }

    /** Returns whether this is anything but the single last model of a run of full length. */
    public boolean isSelected() {
        return best || members > 1 || stoppedEarly || finalModel != null || groups != null || stopAfterRound != null;
    }

    /** Describes the model in a phrase, such as "epoch 12 (lowest validation loss), ensemble of 4". */
    public String text() {
        return "epoch " + epochText()
                + (!best
                        ? " (the last)"
                        : metric == null ? " (lowest validation loss)" : " (best validation " + metric + ")")
                + (members > 1 ? ", ensemble of " + members : "")
                + (finalModel == null
                        ? ""
                        : "; the figures describe this model, not the one in " + finalModel
                                + "/ that is trained on all rows");
    }

    /** Returns the epoch with at most two decimals. */
    public String epochText() {
        return BigDecimal.valueOf(epoch)
                .setScale(2, RoundingMode.HALF_UP)
                .stripTrailingZeros()
                .toPlainString();
    }
}
