package org.quorumsgd.vector;

import java.util.Arrays;
import java.util.List;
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
    private static final int LANES = 4;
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
        return (s[0] + s[1]) + (s[2] + s[3]);
    }

    private static void addProducts(float[] x, float[] y, int begin, int end, double[] s) {
        DoubleVector sum = DoubleVector.fromArray(DOUBLES, s, 0);
        for (int j = begin; j < end; j += LANES) {
            sum = sum.add(widened(x, j).mul(widened(y, j)));
        }
        sum.intoArray(s, 0);
    }

    @Override
    public double squaredDistance(float[] x, float[] y, int begin, int end) {
        double[] s = new double[LANES];
        int whole = wholeLanes(begin, end);
        for (int j = begin; j < whole; j += Math.min(BLOCK, whole - j)) {
            addSquares(x, y, j, j + Math.min(BLOCK, whole - j), s);
        }
        return withLastSquares(s, x, y, whole, end);
    }

    /** Two sums side by side: each addition waits for the one before in its own sum only. */
    @Override
    public double[] squaredDistances(List<float[]> x, float[] y, int begin, int end) {
        double[][] s = new double[x.size()][LANES];
        int whole = wholeLanes(begin, end);
        for (int j = begin; j < whole; j += Math.min(BLOCK, whole - j)) {
            int to = j + Math.min(BLOCK, whole - j);
            int i = 0;
            for (; i + 2 <= x.size(); i += 2) {
                addSquares(x.get(i), x.get(i + 1), y, j, to, s[i], s[i + 1]);
            }
            if (i < x.size()) {
                addSquares(x.get(i), y, j, to, s[i]);
            }
        }
        double[] sums = new double[x.size()];
        Arrays.setAll(sums, i -> withLastSquares(s[i], x.get(i), y, whole, end));
        return sums;
    }

    private static void addSquares(float[] a, float[] b, float[] y, int begin, int end, double[] sa, double[] sb) {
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

    private static double withLastSquares(double[] s, float[] x, float[] y, int whole, int end) {
        for (int j = whole; j < end; j++) {
            s[0] += PlainSums.square((double) x[j] - y[j]);
        }
        return (s[0] + s[1]) + (s[2] + s[3]);
    }

    private static void addSquares(float[] x, float[] y, int begin, int end, double[] s) {
        DoubleVector sum = DoubleVector.fromArray(DOUBLES, s, 0);
        for (int j = begin; j < end; j += LANES) {
            DoubleVector d = widened(x, j).sub(widened(y, j));
            sum = sum.add(d.mul(d));
        }
        sum.intoArray(s, 0);
    }

    @Override
    public void mean(List<float[]> x, float[] mean, int begin, int end) {
        int whole = wholeLanes(begin, end);
        double[] sums = new double[whole - begin];
        Arrays.fill(sums, -0.0);
        int i = 0;
        for (; i + 4 <= x.size(); i += 4) {
            add(x.get(i), x.get(i + 1), x.get(i + 2), x.get(i + 3), begin, sums);
        }
        for (; i < x.size(); i++) {
            add(x.get(i), begin, sums);
        }
        divide(sums, x.size(), mean, begin);
        if (whole < end) {
            PlainSums.LOOPS.mean(x, mean, whole, end);
        }
    }

    private static void add(float[] a, float[] b, float[] c, float[] d, int begin, double[] sums) {
        for (int j = 0; j < sums.length; j += LANES) {
            DoubleVector.fromArray(DOUBLES, sums, j)
                    .add(widened(a, begin + j))
                    .add(widened(b, begin + j))
                    .add(widened(c, begin + j))
                    .add(widened(d, begin + j))
                    .intoArray(sums, j);
        }
    }

    private static void add(float[] a, int begin, double[] sums) {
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

    private static DoubleVector widened(float[] x, int j) {
        return (DoubleVector) FloatVector.fromArray(FLOATS, x, j).convertShape(VectorOperators.F2D, DOUBLES, 0);
    }

    private static int wholeLanes(int begin, int end) {
        return end - Math.max(0, end - begin) % LANES;
    }
}
