package org.quorumsgd.measure;

import java.util.ArrayList;
import java.util.List;
import org.quorumsgd.agent.Groups;
import org.quorumsgd.vector.ExactSum;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Slices;
import org.quorumsgd.vector.Vector;

/**
 * How close the agents are to each other and to the common signal.
 *
 * @param spread (1/p) sum_i |x^i - xbar|^2
 * @param centreNorm |xbar|
 * @param centreQuorumDistance |xbar - q|
 * @param distances |x^i - xbar| of each agent, in agent order
 */
public record Synchronization(double spread, double centreNorm, double centreQuorumDistance, List<Double> distances) {
    public Synchronization {
        distances = List.copyOf(distances);
    }

    public static Synchronization of(List<HeapVector> positions, Vector centre, Vector quorum) {
        return of(squares(CentreAndSpread.around(centre, positions), quorum));
    }

    /** Combines the measures within groups: the mean of the spreads, the root mean square of the norms, and each agent's own distance. */
    public static Synchronization within(Groups groups, List<Synchronization> ofGroups) {
        if (groups.count() == 1) {
            return ofGroups.get(0);
        }
        double spread = 0;
        double squaredNorm = 0;
        double squaredLag = 0;
        for (Synchronization group : ofGroups) {
            spread += group.spread / groups.count();
            squaredNorm += group.centreNorm * group.centreNorm / groups.count();
            squaredLag += group.centreQuorumDistance * group.centreQuorumDistance / groups.count();
        }
        return new Synchronization(
                spread,
                Math.sqrt(squaredNorm),
                Math.sqrt(squaredLag),
                groups.merge(ofGroups.stream().map(Synchronization::distances).toList()));
    }

    /** |xbar|^2, |xbar - q|^2, then each |x^i - xbar|^2; of slices they add up. */
    public static List<ExactSum> squares(CentreAndSpread agents, Vector quorum) {
        ExactSum lag = agents.centre() == quorum ? ExactSum.of(0) : Slices.squaredDistance(agents.centre(), quorum);
        List<ExactSum> squares = new ArrayList<>(List.of(Slices.squaredNorm(agents.centre()), lag));
        squares.addAll(agents.squares());
        return squares;
    }

    /** From the {@link #squares} of all coordinates. */
    public static Synchronization of(List<ExactSum> squares) {
        List<Double> distances = new ArrayList<>();
        double sum = 0;
        for (ExactSum square : squares.subList(2, squares.size())) {
            sum += square.value();
            distances.add(Math.sqrt(square.value()));
        }
        return new Synchronization(
                sum / distances.size(),
                Math.sqrt(squares.get(0).value()),
                Math.sqrt(squares.get(1).value()),
                distances);
    }
}
