package org.quorumsgd.agent;

import java.util.Arrays;
import java.util.List;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Ranges;
import org.quorumsgd.vector.Vector;

/** Finds the coordinates that a step has to update: all but the rows of large embeddings that the minibatch did not use. */
final class GradientSupport {
    private static final float[] ZEROS = new float[4096];

    private GradientSupport() {}

    /** A gradient on a device counts as dense, and {@link Residence#updateSparsely} restores the unused rows there. */
    static boolean isDense(Vector gradient, List<ParameterBlock> blocks) {
        return !(gradient instanceof HeapVector) || blocks.stream().allMatch(block -> block.sparseRow() == 0);
    }

    /** Makes the large embeddings 0 again, for the next step. */
    static void clear(Vector gradient, List<ParameterBlock> blocks, Ranges support) {
        if (!isDense(gradient, blocks)) {
            for (int range = 0; range < support.count(); range++) {
                Arrays.fill(gradient.hostValues(), support.begin(range), support.end(range), 0);
            }
        }
    }

    /** Looks only at the coordinates that have been written. */
    static Ranges of(Vector gradient, List<ParameterBlock> blocks, Ranges written) {
        if (isDense(gradient, blocks)) {
            return Ranges.whole(gradient.length());
        }
        Ranges support = new Ranges();
        int begin = 0;
        for (ParameterBlock block : blocks) {
            if (block.sparseRow() == 0) {
                support.add(begin, begin + block.length());
            } else {
                for (int range = 0; range < written.count(); range++) {
                    addRows(
                            gradient.hostValues(),
                            Math.max(begin, written.begin(range)),
                            Math.min(begin + block.length(), written.end(range)),
                            block.sparseRow(),
                            support);
                }
            }
            begin += block.length();
        }
        return support;
    }

    private static void addRows(float[] gradient, int begin, int end, int row, Ranges support) {
        int at = begin;
        while (at < end) {
            int length = Math.min(ZEROS.length, end - at);
            int found = Arrays.mismatch(gradient, at, at + length, ZEROS, 0, length);
            if (found < 0) {
                at += length;
            } else {
                int first = at + found - (at + found - begin) % row;
                at = first + row;
                support.add(first, at);
            }
        }
    }
}
