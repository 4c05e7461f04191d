package org.quorumsgd.selection;

import java.util.Locale;
import java.util.Optional;

/**
 * Tells whether a run whose learning rate decays to 0 has ended too early. Its late steps are short, so their gain is compared with that of the
 * whole run, and not with the loss. It decides nothing, and is not checkpointed.
 */
public final class TooFewSteps {
    /** With a linear decay, the last third of a run makes a ninth of its way. A model that has converged gains far less there. */
    private static final double CLEAR = 0.05;

    private final double epochs;
    private double first = Double.NaN;
    private double before = Double.NaN;
    private double last = Double.NaN;

    public TooFewSteps(double epochs) {
        this.epochs = epochs;
    }

    /** Takes a round that ends at an epoch. Its validation loss is NaN if it was not evaluated. */
    public void add(double epoch, double trainLoss, double validationLoss) {
        first = Double.isNaN(first) ? trainLoss : first;
        last = validationLoss;
        if (!Double.isNaN(validationLoss) && epoch <= 0.75 * epochs) {
            before = validationLoss;
        }
    }

    public Optional<String> warning(long steps) {
        return last < first && before - last > CLEAR * (first - last)
                ? Optional.of(String.format(
                        Locale.ROOT,
                        "The validation loss was still falling after the run's %,d steps, from %.4g to %.4g. More epochs, a smaller batch size or a higher learning rate would improve the model",
                        steps,
                        before,
                        last))
                : Optional.empty();
    }
}
