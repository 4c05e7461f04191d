package org.quorumsgd.selection;

import java.util.Locale;
import java.util.Optional;
import org.quorumsgd.config.Keys;

/** Tells whether a run that has done all its planned rounds was still clearly improving. It decides nothing, and is not checkpointed. */
public final class LateProgress {
    private static final double CLEAR = 0.03;

    private final long plannedRounds;
    private double before;
    private double last = Double.NaN;

    public LateProgress(long plannedRounds, Selection resumed) {
        this.plannedRounds = plannedRounds;
        before = best(resumed);
    }

    private static double best(Selection selection) {
        return selection.best().isEmpty() ? Double.NaN : selection.best().get(0).validationLoss();
    }

    public void add(Selection evaluated) {
        if (4L * evaluated.round() <= 3 * plannedRounds) {
            before = best(evaluated);
        } else if (evaluated.round() == plannedRounds) {
            last = best(evaluated);
        }
    }

    public Optional<String> advice(double epochs) {
        double fall = (before - last) / Math.abs(before);
        return fall > CLEAR && Double.isFinite(fall)
                ? Optional.of(String.format(
                        Locale.ROOT,
                        "The automatic limit of %.0f epochs ended the training, although validation improved by %.0f %% in its last quarter. To train longer, set %s = %.0f.",
                        epochs,
                        100 * fall,
                        Keys.EPOCHS.name(),
                        2 * epochs))
                : Optional.empty();
    }
}
