package org.quorumsgd.measure;

import java.util.ArrayList;
import java.util.List;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.vector.ExactSum;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Slices;
import org.quorumsgd.vector.Vector;

/** The spread, block by block of the parameter vector: which layers the agents disagree about. */
public final class BlockSpread {
    private BlockSpread() {}

    /** (1/p) sum_i |x^i - xbar|^2 over the coordinates of each block, in the blocks' order; the sum is the whole spread. */
    public static double[] of(List<HeapVector> positions, Vector centre, List<ParameterBlock> blocks) {
        return sums(0, positions, centre, blocks).stream()
                .mapToDouble(ExactSum::value)
                .toArray();
    }

    /** The same of slices, which add up; {@code first} is their first coordinate. */
    public static List<ExactSum> sums(
            int first, List<HeapVector> positions, Vector centre, List<ParameterBlock> blocks) {
        List<ExactSum> sums = new ArrayList<>();
        int next = -first;
        for (ParameterBlock block : blocks) {
            int from = next;
            int to = from + block.length();
            sums.add(Slices.sum(
                    centre.length(),
                    (begin, end) -> over(Math.max(from, begin), Math.min(to, end), positions, centre)));
            next = to;
        }
        return sums;
    }

    private static double over(int begin, int end, List<HeapVector> positions, Vector centre) {
        if (begin >= end) {
            return 0;
        }
        double spread = 0;
        for (double square : Threads.over(positions, end - begin)
                .map(x -> x.squaredDistance(centre, begin, end))
                .toList()) {
            spread += square / positions.size();
        }
        return spread;
    }
}
