package org.quorumsgd.selection;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.run.CheckpointState.GrowthNumbers;
import org.quorumsgd.run.CheckpointState.Peak;

/**
 * Finds a run that has diverged although its numbers are still finite.
 *
 * <p>For at least {@value #ROUNDS} rounds in a row, the training loss must be {@value #LOSS_GROWTH} times the largest of the early rounds. In
 * that time, the agents' parameters must grow to {@value #NORM_GROWTH} times their length. A rare large label raises the loss for one round, and may
 * lengthen small parameters once; an instability goes on doing both. The early rounds are between the first eighth and the first quarter of all so
 * far, and at least the first {@value #FEWEST_EARLY}.
 */
public final class Explosion {
    private static final int ROUNDS = 5;
    private static final int LOSS_GROWTH = 1_000;
    private static final int NORM_GROWTH = 10;
    private static final int FEWEST_EARLY = 4;

    /** Of the first 4, 8, 16, ... rounds. */
    private final List<Peak> early = new ArrayList<>();

    private Peak peak = new Peak(0, 0);
    private long rounds;
    private long beyond;
    private double normWhenBeyond;

    /** @param saved null at the start, and from the checkpoint of a release that did not save it */
    public Explosion(@Nullable GrowthNumbers saved) {
        if (saved != null) {
            early.addAll(saved.early());
            peak = saved.peak();
            rounds = saved.rounds();
            beyond = saved.beyond();
            normWhenBeyond = saved.normWhenBeyond();
        }
    }

    public GrowthNumbers numbers() {
        return new GrowthNumbers(rounds, List.copyOf(early), peak, beyond, normWhenBeyond);
    }

    /** Takes the next round, and returns the evidence if the run has exploded. */
    public Optional<String> after(double loss, double centreNorm, double spread) {
        double norm = Math.sqrt(centreNorm * centreNorm + spread); // the root mean square over the agents
        if (Double.isNaN(loss + norm)) {
            return Optional.empty();
        }
        peak = new Peak(Math.max(peak.loss(), Math.abs(loss)), Math.max(peak.norm(), norm));
        if (++rounds == (long) FEWEST_EARLY << early.size()) {
            early.add(peak);
        }
        Peak usual = early.isEmpty() ? peak : early.get(Math.max(0, early.size() - 3));
        beyond = usual.loss() > 0 && loss > LOSS_GROWTH * usual.loss() ? beyond + 1 : 0;
        normWhenBeyond = beyond == 1 ? Math.max(norm, usual.norm()) : normWhenBeyond;
        return beyond >= ROUNDS && norm > NORM_GROWTH * normWhenBeyond
                ? Optional.of(String.format(
                        Locale.ROOT, "the training loss has exploded to %.3g, from at most %.3g", loss, usual.loss()))
                : Optional.empty();
    }
}
