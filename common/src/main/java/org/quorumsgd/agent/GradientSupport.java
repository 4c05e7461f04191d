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

    /** A gradient on a device counts as dense, because a pass over it there costs less than looking at it. */
    static Ranges of(Vector gradient, List<ParameterBlock> blocks) {
        if (!(gradient instanceof HeapVector) || blocks.stream().allMatch(block -> block.sparseRow() == 0)) {
            return Ranges.whole(gradient.length());
        }
        Ranges support = new Ranges();
        int begin = 0;
        for (ParameterBlock block : blocks) {
            if (block.sparseRow() == 0) {
                support.add(begin, begin + block.length());
            } else {
                addRows(gradient.hostValues(), begin, begin + block.length(), block.sparseRow(), support);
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
