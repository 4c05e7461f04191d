package org.quorumsgd.vector;

import java.util.Arrays;
import java.util.List;

/** The sums as loops: for every JVM, and the oracle of {@link LaneSums}. */
enum PlainSums implements Sums {
    LOOPS;

    @Override
    public double dot(float[] x, float[] y, int begin, int end) {
        double s0 = 0;
        double s1 = 0;
        double s2 = 0;
        double s3 = 0;
        int j = begin;
        for (; j < end - 3; j += 4) {
            s0 += (double) x[j] * y[j];
            s1 += (double) x[j + 1] * y[j + 1];
            s2 += (double) x[j + 2] * y[j + 2];
            s3 += (double) x[j + 3] * y[j + 3];
        }
        for (; j < end; j++) {
            s0 += (double) x[j] * y[j];
        }
        return (s0 + s1) + (s2 + s3);
    }

    @Override
    public double squaredDistance(float[] x, float[] y, int begin, int end) {
        double s0 = 0;
        double s1 = 0;
        double s2 = 0;
        double s3 = 0;
        int j = begin;
        for (; j < end - 3; j += 4) {
            s0 += square((double) x[j] - y[j]);
            s1 += square((double) x[j + 1] - y[j + 1]);
            s2 += square((double) x[j + 2] - y[j + 2]);
            s3 += square((double) x[j + 3] - y[j + 3]);
        }
        for (; j < end; j++) {
            s0 += square((double) x[j] - y[j]);
        }
        return (s0 + s1) + (s2 + s3);
    }

    @Override
    public void mean(List<float[]> x, float[] mean, int begin, int end) {
        double[] sums = new double[end - begin];
        // A sum begun at -0.0 keeps a mean of negative zeros negative, so the mean of one vector is that vector to the
        // bit.
        Arrays.fill(sums, -0.0);
        int i = 0;
        // Four at a time: the same additions, with a quarter of the sums' loads and stores.
        for (; i + 4 <= x.size(); i += 4) {
            float[] a = x.get(i);
            float[] b = x.get(i + 1);
            float[] c = x.get(i + 2);
            float[] d = x.get(i + 3);
            for (int j = 0; j < sums.length; j++) {
                sums[j] = sums[j] + a[begin + j] + b[begin + j] + c[begin + j] + d[begin + j];
            }
        }
        for (float[] rest : x.subList(i, x.size())) {
            for (int j = 0; j < sums.length; j++) {
                sums[j] += rest[begin + j];
            }
        }
        for (int j = 0; j < sums.length; j++) {
            mean[begin + j] = (float) (sums[j] / x.size());
        }
    }

    static double square(double d) {
        return d * d;
    }
}
