package org.quorumsgd.measure;

import java.util.List;
import java.util.stream.Stream;
import org.quorumsgd.vector.SliceArrays;

/** Spreads work over the processors where that saves more than it costs. */
final class Threads {
    /** Coordinates of all pieces together. */
    private static final int WORTH_IT = 1 << 18;

    private Threads() {}

    /** @param coordinates that the work on one piece reads */
    static <T> Stream<T> over(List<T> pieces, long coordinates) {
        return pieces.size() * coordinates < WORTH_IT || SliceArrays.areOpen()
                ? pieces.stream()
                : pieces.parallelStream();
    }
}
