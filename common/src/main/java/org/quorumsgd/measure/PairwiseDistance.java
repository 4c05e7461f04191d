package org.quorumsgd.measure;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.quorumsgd.vector.ExactSum;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Piecewise;
import org.quorumsgd.vector.SliceFunction;
import org.quorumsgd.vector.Slices;
import org.quorumsgd.vector.Vector;
import org.quorumsgd.vector.VectorStore;

/**
 * How far the two agents that are farthest apart are from each other.
 *
 * <p>All p (p - 1) / 2 pairs, unless they are few, are looked at in single precision, which the processor does several coordinates at a time and chunk by
 * chunk, so that a chunk of all agents stays in its cache. Only pairs that may be the farthest by the error of that are measured in double
 * precision: the result is that of measuring all of them, to the bit.
 */
public final class PairwiseDistance {
    /** Sums that are added up side by side. */
    private static final int LANES = 512;
    /** Squares that one lane adds up. */
    private static final int ROWS = 8;
    /** Coordinates of a chunk: of 64 agents a megabyte. */
    private static final int CHUNK = ROWS * LANES;
    /** More than single precision errs in differences, squares and ROWS sums: some 10 roundings of 6e-8. */
    private static final double RELATIVE_ERROR = 1e-5;
    /** Below this single precision loses squares. */
    private static final double SMALLEST_SURE = 1e-20;

    /** Fewer pairs are measured at once. */
    private static final int WORTH_LOOKING = 16;

    private PairwiseDistance() {}

    /** max over i, j of |x^i - x^j|; 0 for one agent. Spread over all processors. */
    public static double maximum(List<HeapVector> positions) {
        return maximum(VectorStore.HEAP, List.copyOf(positions), firstLook(positions));
    }

    /** Squared distances of all pairs, rough unless these are few; of slices they add up. */
    public static List<ExactSum> firstLook(List<HeapVector> positions) {
        return pair(positions.size(), 0) < WORTH_LOOKING
                ? squares(positions, pairs(positions.size(), pair -> true))
                : Arrays.stream(roughSquares(positions)).mapToObj(ExactSum::of).toList();
    }

    /** The same, after the {@link #firstLook} at all coordinates. */
    public static double maximum(VectorStore store, List<Vector> positions, List<ExactSum> firstLook) {
        double largest = largest(firstLook);
        if (firstLook.size() < WORTH_LOOKING) {
            return Math.sqrt(largest);
        }
        boolean sure = largest > SMALLEST_SURE && Double.isFinite(largest);
        double ruledOut = sure ? largest * (1 - 2 * RELATIVE_ERROR) : 0;
        List<int[]> left = pairs(positions.size(), pair -> !(firstLook.get(pair).value() < ruledOut));
        // Only agents of these pairs are read again.
        List<Integer> agents =
                left.stream().flatMapToInt(Arrays::stream).distinct().boxed().toList();
        left.forEach(two -> Arrays.setAll(two, each -> agents.indexOf(two[each])));
        SliceFunction measure = (begin, slices) -> SliceFunction.Result.of(squares(slices, left));
        return Math.sqrt(largest(store.map(
                        "the farthest agents",
                        agents.stream().map(positions::get).toList(),
                        measure)
                .sums()));
    }

    private static double largest(List<ExactSum> squares) {
        return squares.stream().mapToDouble(ExactSum::value).max().orElse(0);
    }

    private static List<int[]> pairs(int agents, IntPredicate wanted) {
        List<int[]> pairs = new ArrayList<>();
        for (int i = 0; i < agents; i++) {
            for (int j = 0; j < i; j++) {
                if (wanted.test(pair(i, j))) {
                    pairs.add(new int[] {i, j});
                }
            }
        }
        return pairs;
    }

    private static List<ExactSum> squares(List<? extends Vector> x, List<int[]> pairs) {
        return Threads.over(pairs, x.get(0).length())
                .map(two -> Slices.squaredDistance(x.get(two[0]), x.get(two[1])))
                .toList();
    }

    private static double[] roughSquares(List<HeapVector> positions) {
        int pairs = pair(positions.size(), 0);
        float[][] x = positions.stream().map(HeapVector::hostValues).toArray(float[][]::new);
        int n = x[0].length;
        List<Integer> pieces = IntStream.range(0, 1 + (n - 1) / Piecewise.LENGTH)
                .mapToObj(piece -> piece * Piecewise.LENGTH)
                .toList();
        return Threads.over(pieces, (long) Piecewise.LENGTH * x.length)
                .map(begin -> roughSquares(x, begin, begin + Math.min(Piecewise.LENGTH, n - begin)))
                .reduce(new double[pairs], PairwiseDistance::sum);
    }

    private static double[] roughSquares(float[][] x, int begin, int end) {
        double[] squares = new double[pair(x.length, 0)];
        float[][][] rows = new float[x.length][ROWS][LANES];
        for (int from = begin; from < end; from += Math.min(CHUNK, end - from)) {
            fill(rows, x, from, end);
            addRoughSquares(rows, squares);
        }
        return squares;
    }

    /**
     * Copies a chunk of every agent into rows of their own, filled up with zeros. The compiler uses vector instructions only where all arrays of a loop
     * have the same index: four times as fast, the copying included.
     */
    private static void fill(float[][][] rows, float[][] x, int begin, int end) {
        for (int i = 0; i < x.length; i++) {
            int from = begin;
            for (float[] row : rows[i]) {
                int count = Math.min(LANES, end - from);
                System.arraycopy(x[i], from, row, 0, count);
                Arrays.fill(row, count, LANES, 0);
                from += count;
            }
        }
    }

    private static void addRoughSquares(float[][][] rows, double[] squares) {
        float[] lanes = new float[LANES];
        for (int i = 0; i < rows.length; i++) {
            for (int j = 0; j < i; j++) {
                Arrays.fill(lanes, 0);
                for (int row = 0; row < ROWS; row++) {
                    addSquares(rows[i][row], rows[j][row], lanes);
                }
                squares[pair(i, j)] += sum(lanes);
            }
        }
    }

    private static void addSquares(float[] a, float[] b, float[] lanes) {
        for (int k = 0; k < lanes.length; k++) {
            float d = a[k] - b[k];
            lanes[k] += d * d;
        }
    }

    private static double sum(float[] lanes) {
        double s0 = 0;
        double s1 = 0;
        double s2 = 0;
        double s3 = 0;
        for (int k = 0; k < LANES; k += 4) {
            s0 += lanes[k];
            s1 += lanes[k + 1];
            s2 += lanes[k + 2];
            s3 += lanes[k + 3];
        }
        return (s0 + s1) + (s2 + s3);
    }

    private static double[] sum(double[] a, double[] b) {
        return IntStream.range(0, a.length).mapToDouble(k -> a[k] + b[k]).toArray();
    }

    /** Where the pair of i and j below i stands among all; also how many pairs i agents have. */
    private static int pair(int i, int j) {
        return i * (i - 1) / 2 + j;
    }
}
