package org.quorumsgd.vector;

import java.util.Arrays;
import jdk.incubator.vector.DoubleVector;
import jdk.incubator.vector.FloatVector;
import jdk.incubator.vector.VectorOperators;
import jdk.incubator.vector.VectorSpecies;

/**
 * The sums in four lanes of the processor's vectors, one a partial sum. Each loop is a small method that is called for a block: the
 * compiler keeps vectors in registers only where it inlines all that they meet, and not in a loop that it enters midway.
 */
final class LaneSums implements Sums {
    private static final VectorSpecies<Float> FLOATS = FloatVector.SPECIES_128;
    private static final VectorSpecies<Double> DOUBLES = DoubleVector.SPECIES_256;
    private static final int BLOCK = 512;

    /** Three rows of a block's sums. Fresh ones would never be in the cache. */
    private static final ThreadLocal<double[][]> ROWS = ThreadLocal.withInitial(() -> new double[3][BLOCK]);

    static boolean fitProcessor() {
        return DoubleVector.SPECIES_PREFERRED.length() >= LANES && "amd64".equals(System.getProperty("os.arch"));
    }

    @Override
    public double dot(float[] x, float[] y, int begin, int end) {
        double[] s = new double[LANES];
        int whole = wholeLanes(begin, end);
        for (int j = begin; j < whole; j += Math.min(BLOCK, whole - j)) {
            addProducts(x, y, j, j + Math.min(BLOCK, whole - j), s);
        }
        for (int j = whole; j < end; j++) {
            s[0] += (double) x[j] * y[j];
        }
        return Sums.total(s);
    }

    private static void addProducts(float[] x, float[] y, int begin, int end, double[] s) {
        DoubleVector sum = DoubleVector.fromArray(DOUBLES, s, 0);
        for (int j = begin; j < end; j += LANES) {
            sum = sum.add(widened(x, j).mul(widened(y, j)));
        }
        sum.intoArray(s, 0);
    }

    /** Two sums side by side: each addition waits for the one before in its own sum only. */
    @Override
    public void addSquaredDistances(Window[] x, float[] y, int begin, int end, double[][] partial) {
        int whole = wholeLanes(begin, end);
        for (int j = begin; j < whole; j += Math.min(BLOCK, whole - j)) {
            int to = j + Math.min(BLOCK, whole - j);
            int i = 0;
            for (; i + 2 <= x.length; i += 2) {
                addSquares(x[i], x[i + 1], y, j, to, partial[i], partial[i + 1]);
            }
            if (i < x.length) {
                addSquares(x[i], y, j, to, partial[i]);
            }
        }
        if (whole < end) {
            PlainSums.LOOPS.addSquaredDistances(x, y, whole, end, partial);
        }
    }

    private static void addSquares(Window a, Window b, float[] y, int begin, int end, double[] sa, double[] sb) {
        DoubleVector ofA = DoubleVector.fromArray(DOUBLES, sa, 0);
        DoubleVector ofB = DoubleVector.fromArray(DOUBLES, sb, 0);
        for (int j = begin; j < end; j += LANES) {
            DoubleVector from = widened(y, j);
            DoubleVector da = widened(a, j).sub(from);
            DoubleVector db = widened(b, j).sub(from);
            ofA = ofA.add(da.mul(da));
            ofB = ofB.add(db.mul(db));
        }
        ofA.intoArray(sa, 0);
        ofB.intoArray(sb, 0);
    }

    private static void addSquares(Window x, float[] y, int begin, int end, double[] s) {
        DoubleVector sum = DoubleVector.fromArray(DOUBLES, s, 0);
        for (int j = begin; j < end; j += LANES) {
            DoubleVector d = widened(x, j).sub(widened(y, j));
            sum = sum.add(d.mul(d));
        }
        sum.intoArray(s, 0);
    }

    @Override
    public void mean(Window[] x, float[] mean, int begin, int end) {
        int whole = wholeBlocks(begin, end);
        double[] sums = ROWS.get()[0];
        for (int j = begin; j < whole; j += BLOCK) {
            if (x.length == 2) {
                addAndHalve(x[0], x[1], mean, j);
                continue;
            }
            Arrays.fill(sums, -0.0);
            int i = 0;
            for (; i + 4 <= x.length; i += 4) {
                add(x[i], x[i + 1], x[i + 2], x[i + 3], j, sums);
            }
            for (; i < x.length; i++) {
                add(x[i], j, sums);
            }
            divide(sums, x.length, mean, j);
        }
        if (whole < end) {
            PlainSums.LOOPS.mean(x, mean, whole, end);
        }
    }

    private static void add(Window a, Window b, Window c, Window d, int begin, double[] sums) {
        for (int j = 0; j < sums.length; j += LANES) {
            DoubleVector.fromArray(DOUBLES, sums, j)
                    .add(widened(a, begin + j))
                    .add(widened(b, begin + j))
                    .add(widened(c, begin + j))
                    .add(widened(d, begin + j))
                    .intoArray(sums, j);
        }
    }

    private static void add(Window a, int begin, double[] sums) {
        for (int j = 0; j < sums.length; j += LANES) {
            DoubleVector.fromArray(DOUBLES, sums, j).add(widened(a, begin + j)).intoArray(sums, j);
        }
    }

    private static void addAndHalve(Window a, Window b, float[] mean, int begin) {
        for (int j = begin; j < begin + BLOCK; j += LANES) {
            narrowed(widened(a, j).add(widened(b, j)).mul(0.5)).intoArray(mean, j);
        }
    }

    private static void divide(double[] sums, double count, float[] mean, int begin) {
        for (int j = 0; j < sums.length; j += LANES) {
            DoubleVector quotient = DoubleVector.fromArray(DOUBLES, sums, j).div(count);
            narrowed(quotient).intoArray(mean, begin + j);
        }
    }

    @Override
    public void undilutedMean(float[][] x, float[] start, float[] mean, int begin, int end) {
        int whole = wholeBlocks(begin, end);
        double[][] rows = ROWS.get();
        for (int j = begin; j < whole; j += BLOCK) {
            for (double[] row : rows) {
                Arrays.fill(row, 0);
            }
            for (float[] each : x) {
                addMoves(each, start, j, rows[0], rows[1], rows[2]);
            }
            undilute(start, j, rows[0], rows[1], rows[2], mean);
        }
        PlainSums.LOOPS.undilutedMean(x, start, mean, whole, end);
    }

    private static void addMoves(
            float[] x, float[] start, int begin, double[] sums, double[] distances, double[] longest) {
        for (int j = 0; j < BLOCK; j += LANES) {
            DoubleVector move = widened(x, begin + j).sub(widened(start, begin + j));
            DoubleVector distance = move.abs();
            DoubleVector.fromArray(DOUBLES, sums, j).add(move).intoArray(sums, j);
            DoubleVector.fromArray(DOUBLES, distances, j).add(distance).intoArray(distances, j);
            DoubleVector.fromArray(DOUBLES, longest, j).max(distance).intoArray(longest, j);
        }
    }

    private static void undilute(
            float[] start, int begin, double[] sums, double[] distances, double[] longest, float[] mean) {
        for (int j = 0; j < BLOCK; j += LANES) {
            DoubleVector distance = DoubleVector.fromArray(DOUBLES, distances, j);
            DoubleVector moved = DoubleVector.fromArray(DOUBLES, sums, j)
                    .mul(DoubleVector.fromArray(DOUBLES, longest, j))
                    .div(distance)
                    .add(widened(start, begin + j));
            narrowed(widened(mean, begin + j)
                            .blend(moved, DoubleVector.zero(DOUBLES).lt(distance)))
                    .intoArray(mean, begin + j);
        }
    }

    private static FloatVector narrowed(DoubleVector x) {
        return (FloatVector) x.convertShape(VectorOperators.D2F, FLOATS, 0);
    }

    private static DoubleVector widened(Window x, int j) {
        return widened(x.values(), x.offset() + j);
    }

    private static DoubleVector widened(float[] x, int j) {
        return (DoubleVector) FloatVector.fromArray(FLOATS, x, j).convertShape(VectorOperators.F2D, DOUBLES, 0);
    }

    private static int wholeLanes(int begin, int end) {
        return end - Math.max(0, end - begin) % LANES;
    }

    private static int wholeBlocks(int begin, int end) {
        return end - (end - begin) % BLOCK;
    }
}
