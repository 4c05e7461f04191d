package org.quorumsgd.measure;

import java.util.Arrays;
import java.util.List;
import org.quorumsgd.vector.ExactSum;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.SliceArrays;
import org.quorumsgd.vector.Slices;
import org.quorumsgd.vector.Sums;
import org.quorumsgd.vector.Vector;
import org.quorumsgd.vector.Window;

/**
 * xbar = (1/p) sum_i x^i, as {@link CentreOfMass} has it, and how far the x^i are from it.
 *
 * @param squares |x^i - xbar|^2 in agent order; of slices they add up
 */
public record CentreAndSpread(Vector centre, List<ExactSum> squares) {
    /** So many coordinates of 64 agents stay in the second-level cache. */
    private static final int TILE = 2048;

    /**
     * Slices that a task has gathered are read once, by its one thread; whole vectors twice, by all processors. The bits are the same.
     *
     * @param positions p of shape (n,)
     */
    public static CentreAndSpread of(List<Vector> positions) {
        if (positions.size() == 1 && positions.get(0) instanceof HeapVector alone) {
            // Groups of one agent are common. A piece is copied, because a sharded agent frees its position in the next
            // round, while the centre is still needed.
            return new CentreAndSpread(SliceArrays.areOpen() ? alone.copy() : alone, List.of(ExactSum.of(0)));
        }
        int n = positions.get(0).length();
        if (n <= Slices.LENGTH && positions.stream().allMatch(Window.Source.class::isInstance)) {
            return inOnePass(positions.stream().map(Window.Source.class::cast).toList(), n);
        }
        return around(CentreOfMass.of(positions.stream().map(Vector::hostValues).toList()), positions);
    }

    /** Where the centre is known. */
    static CentreAndSpread around(Vector centre, List<? extends Vector> positions) {
        return new CentreAndSpread(
                centre,
                Threads.over(positions, centre.length())
                        .map(position -> Slices.squaredDistance(position, centre))
                        .toList());
    }

    private static CentreAndSpread inOnePass(List<Window.Source> positions, int n) {
        Sums sums = Sums.of(n);
        float[] centre = SliceArrays.take(n);
        double[][] partial = new double[positions.size()][Sums.LANES];
        Window[] tile = new Window[positions.size()];
        for (int begin = 0; begin < n; begin += TILE) {
            int end = Math.min(n, begin + TILE);
            for (int i = 0; i < tile.length; i++) {
                tile[i] = positions.get(i).window(begin, end);
            }
            sums.mean(tile, centre, begin, end);
            sums.addSquaredDistances(tile, centre, begin, end, partial);
        }
        return new CentreAndSpread(
                HeapVector.owning(centre),
                Arrays.stream(partial).map(s -> ExactSum.of(Sums.total(s))).toList());
    }
}
