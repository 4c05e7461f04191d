package org.quorumsgd.selection;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * How a run chooses its result by the validation loss.
 *
 * @param models how many of the best models are delivered; 0 delivers the last model instead
 * @param patience the number of evaluations in a row without a lower loss that ends the run; 0 never ends it early
 * @param minImprovement the fraction by which a loss must fall to count as lower for the patience
 */
public record SelectionRules(int models, int patience, double minImprovement) {

    /** Returns whether the best models are delivered rather than the last. */
    public boolean keepsBest() {
        return models > 0;
    }

    /** Returns whether the validation losses matter at all. */
    public boolean isActive() {
        return keepsBest() || patience > 0;
    }

    /** Returns whether the run has used up its patience. */
    public boolean stops(Selection selection) {
        return patience > 0 && selection.stalled() >= patience;
    }

    /**
     * Takes in an evaluated model. A loss that is not finite is never the best, NaN uses up no patience, and of equal losses the earlier one is better. A round
     * that has been seen already changes nothing.
     */
    public Selection next(Selection before, Candidate candidate) {
        if (!isActive() || candidate.round() <= before.round()) {
            return before;
        }
        double loss = candidate.validationLoss();
        if (!Double.isFinite(loss)) {
            return new Selection(
                    candidate.round(),
                    before.lowestLoss(),
                    before.stalled() + (Double.isNaN(loss) ? 0 : 1),
                    before.best());
        }
        List<Candidate> best = Stream.concat(before.best().stream(), Stream.of(candidate))
                .sorted(Comparator.comparingDouble(Candidate::validationLoss))
                .limit(models)
                .toList();
        return loss + minImprovement * Math.abs(loss) < before.lowestLoss()
                ? new Selection(candidate.round(), loss, 0, best)
                : new Selection(candidate.round(), before.lowestLoss(), before.stalled() + 1, best);
    }
}
