package org.quorumsgd.measure;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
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
    private static final int IN_ONE_PASS = 4;

    public Synchronization {
        distances = List.copyOf(distances);
    }

    public static Synchronization of(List<HeapVector> positions, Vector centre, Vector quorum) {
        return of(squares(positions, centre, quorum));
    }

    /** |xbar|^2, |xbar - q|^2, then each |x^i - xbar|^2; of slices they add up. */
    public static List<ExactSum> squares(List<? extends Vector> positions, Vector centre, Vector quorum) {
        List<ExactSum> squares =
                new ArrayList<>(List.of(Slices.squaredNorm(centre), Slices.squaredDistance(centre, quorum)));
        List<Integer> firsts = IntStream.iterate(0, i -> i < positions.size(), i -> i + IN_ONE_PASS)
                .boxed()
                .toList();
        squares.addAll(Threads.over(firsts, (long) IN_ONE_PASS * centre.length())
                .map(i -> positions.subList(i, Math.min(positions.size(), i + IN_ONE_PASS)))
                .flatMap(some -> Slices.squaredDistances(some, centre).stream())
                .toList());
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
