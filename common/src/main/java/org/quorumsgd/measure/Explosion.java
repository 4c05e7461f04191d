package org.quorumsgd.measure;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Finds a run that has diverged although its numbers are still finite.
 *
 * <p>In {@value #ROUNDS} logged rounds in a row, the training loss must be {@value #LOSS_GROWTH} times the largest of the early rounds, and the
 * agents' parameters {@value #NORM_GROWTH} times as long. Rare large labels raise only the loss, and a small start only the parameters. The early
 * rounds are between the first eighth and the first quarter of all so far, and at least the first {@value #FEWEST_EARLY}.
 */
public final class Explosion {
    private static final int ROUNDS = 3;
    private static final int LOSS_GROWTH = 1_000;
    private static final int NORM_GROWTH = 10;
    private static final int FEWEST_EARLY = 4;

    private record Peak(double loss, double norm) {}

    /** Of the first 4, 8, 16, ... rounds. */
    private final List<Peak> early = new ArrayList<>();

    private Peak peak = new Peak(0, 0);
    private long count;
    private int beyond;

    /** Takes the next logged round, and returns the evidence if the run has exploded. */
    public Optional<String> after(double loss, double centreNorm, double spread) {
        double norm = Math.sqrt(centreNorm * centreNorm + spread); // the root mean square over the agents
        if (Double.isNaN(loss + norm)) {
            return Optional.empty();
        }
        peak = new Peak(Math.max(peak.loss, Math.abs(loss)), Math.max(peak.norm, norm));
        if (++count == (long) FEWEST_EARLY << early.size()) {
            early.add(peak);
        }
        Peak usual = early.isEmpty() ? peak : early.get(Math.max(0, early.size() - 3));
        beyond = usual.loss > 0 && loss > LOSS_GROWTH * usual.loss && norm > NORM_GROWTH * usual.norm ? beyond + 1 : 0;
        return beyond < ROUNDS
                ? Optional.empty()
                : Optional.of(String.format(
                        Locale.ROOT, "the training loss has exploded to %.3g, from at most %.3g", loss, usual.loss));
    }
}
