package org.quorumsgd.simulate;

import java.util.Arrays;
import java.util.stream.IntStream;
import org.apache.commons.math3.distribution.NormalDistribution;

/**
 * (1/n) sum_i phi_h(x - x_i), phi_h the Gaussian density of deviation h: an estimate of the density that points were drawn from.
 *
 * <p>h is the lower quartile of the lengths of the intervals that span 0.35 n^(4/5) neighbouring points. For a normal distribution that is close to
 * the rule of Silverman (1986), 0.9 s n^(-1/5). For points in several wells it follows the width of a well, where s measures the way between them.
 */
public final class KernelDensity {
    private final double[] points;
    private final NormalDistribution kernel;

    /**
     * Estimates a density.
     *
     * @param points at least one, finite; kept
     * @param narrowest the least h, which a point mass gets
     */
    public KernelDensity(double[] points, double narrowest) {
        this.points = points;
        kernel = new NormalDistribution(0, Math.max(narrowest, width(points)));
    }

    private static double width(double[] points) {
        double[] sorted = points.clone();
        Arrays.sort(sorted);
        int steps = (int) Math.round(0.35 * Math.pow(points.length, 0.8));
        double[] lengths = IntStream.range(0, points.length - steps)
                .mapToDouble(i -> sorted[i + steps] - sorted[i])
                .sorted()
                .toArray();
        return lengths[lengths.length / 4];
    }

    public double at(double x) {
        double sum = 0;
        for (double point : points) {
            sum += kernel.density(x - point);
        }
        return sum / points.length;
    }
}
