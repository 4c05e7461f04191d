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
        int whole = wholeLanes(begin, end);
        double[] sums = new double[whole - begin];
        Arrays.fill(sums, -0.0);
        int i = 0;
        for (; i + 4 <= x.length; i += 4) {
            add(x[i], x[i + 1], x[i + 2], x[i + 3], begin, sums);
        }
        for (; i < x.length; i++) {
            add(x[i], begin, sums);
        }
        divide(sums, x.length, mean, begin);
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

    private static void divide(double[] sums, double count, float[] mean, int begin) {
        for (int j = 0; j < sums.length; j += LANES) {
            DoubleVector quotient = DoubleVector.fromArray(DOUBLES, sums, j).div(count);
            ((FloatVector) quotient.convertShape(VectorOperators.D2F, FLOATS, 0)).intoArray(mean, begin + j);
        }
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
}
