package org.quorumsgd.measure;

import java.util.List;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.SliceFunction;
import org.quorumsgd.vector.Slices;
import org.quorumsgd.vector.Vector;
import org.quorumsgd.vector.VectorStore;

/**
 * The noise of the minibatch gradients, estimated from each agent's difference of two of them at one point (half its square has the
 * noise's variance as mean).
 *
 * @param agent mean over the agents of |d^i|^2 / 2: estimates tr Sigma / b, the noise one agent feels
 * @param centre |(1/p) sum_i d^i|^2 / 2: estimates tr Sigma / (b p), what is left of it in the centre of mass
 */
public record GradientNoise(double agent, double centre) {
    /** @param differences d^i, shape (n,), in agent order */
    public static GradientNoise of(List<float[]> differences) {
        return of(
                VectorStore.HEAP,
                differences.stream().<Vector>map(HeapVector::owning).toList());
    }

    /** The same wherever they lie. */
    public static GradientNoise of(VectorStore store, List<Vector> differences) {
        SliceFunction.Result sums = store.map("noise of the gradients", differences, (first, slices) -> {
            List<float[]> d = slices.stream().map(Vector::hostValues).toList();
            return SliceFunction.Result.of(List.of(
                    Slices.sum(d.get(0).length, (begin, end) -> squares(d, begin, end)),
                    Slices.squaredNorm(CentreOfMass.of(d))));
        });
        double mean = Math.sqrt(sums.sum(1));
        return new GradientNoise(sums.sum(0) / (2 * differences.size()), mean * mean / 2);
    }

    private static double squares(List<float[]> differences, int begin, int end) {
        double squares = 0;
        for (float[] difference : differences) {
            double sum = 0;
            for (int j = begin; j < end; j++) {
                sum += (double) difference[j] * difference[j];
            }
            squares += sum;
        }
        return squares;
    }

    /** Standard deviation at the centre over that at an agent; 1 / sqrt(p) for independent agents (Boffi &amp; Slotine 2020, Thm. 3.2). */
    public double ratio() {
        return Math.sqrt(centre / agent);
    }
}
