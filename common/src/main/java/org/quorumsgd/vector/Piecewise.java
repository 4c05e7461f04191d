package org.quorumsgd.vector;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Applies a function to one short piece of the vectors after another, so that its passes stay in the processor's cache. The vectors are those of the
 * function itself. Its sums are rounded at other places, but alike wherever the vectors lie.
 */
public record Piecewise(SliceFunction function) implements SliceFunction {
    /** Shorter pieces lose more in system calls than they gain, and would cut the chunks of a compression. */
    public static final int LENGTH = 1 << 16;

    /** A vector that gives a piece without reading the rest. */
    public interface Source {
        void read(int begin, float[] into);
    }

    /** Takes the pieces of the new results. */
    public interface Sink {
        /** The values last only for the call. */
        void write(int result, int begin, float[] values);
    }

    /** The {@link Origins} of the results, and the sums. */
    public record Streamed(List<Integer> origins, List<ExactSum> sums) {
        Streamed plus(Streamed next) {
            return new Streamed(next.origins, ExactSum.plus(sums, next.sums));
        }
    }

    @Override
    public Result apply(int begin, List<Vector> inputs) {
        Map<Integer, float[]> results = new ConcurrentHashMap<>();
        IntFunction<float[]> whole = result ->
                results.computeIfAbsent(result, first -> new float[inputs.get(0).length()]);
        Sink sink = (result, at, values) -> System.arraycopy(values, 0, whole.apply(result), at, values.length);
        Streamed done = SliceArrays.areOpen() ? stream(begin, inputs, sink) : onAllProcessors(begin, inputs, sink);
        return new Result(
                Origins.results(done.origins, inputs, result -> HeapVector.owning(whole.apply(result))), done.sums);
    }

    @SuppressWarnings("try") // the pieces find the arrays by their thread
    private Streamed onAllProcessors(int begin, List<Vector> inputs, Sink sink) {
        int length = inputs.get(0).length();
        return IntStream.range(0, Slices.count(length))
                .parallel()
                .mapToObj(slice -> {
                    try (SliceArrays unused = SliceArrays.open()) {
                        int from = slice * Slices.LENGTH;
                        return stream(begin, inputs, from, from + Slices.length(length, slice), sink);
                    }
                })
                .reduce(Streamed::plus)
                .orElseThrow();
    }

    /** Applies the function without joining the pieces of its results. */
    public Streamed stream(int begin, List<Vector> inputs, Sink sink) {
        return stream(begin, inputs, 0, inputs.get(0).length(), sink);
    }

    private Streamed stream(int begin, List<Vector> inputs, int from, int to, Sink sink) {
        Streamed done = new Streamed(List.of(), List.of());
        for (int next = from; next < to; next += Math.min(LENGTH, to - next)) {
            int at = next;
            IdentityHashMap<Vector, Vector> read = new IdentityHashMap<>();
            List<Vector> pieces = new ArrayList<>();
            for (Vector input : inputs) {
                pieces.add(input.length() == 0 ? input : read.computeIfAbsent(input, first -> piece(input, at)));
            }
            Result made = function.apply(begin + at, pieces);
            done = done.plus(new Streamed(
                    Origins.of(pieces, made.vectors(), (piece, result) -> sink.write(result, at, piece.hostValues())),
                    made.sums()));
            SliceArrays.reusePieces();
        }
        return done;
    }

    private static Vector piece(Vector vector, int begin) {
        float[] values = SliceArrays.take(Math.min(LENGTH, vector.length() - begin));
        if (vector instanceof Source source) {
            source.read(begin, values);
        } else {
            System.arraycopy(vector.hostValues(), begin, values, 0, values.length);
        }
        return HeapVector.owning(values);
    }
}
