package org.quorumsgd.quorum;

import java.io.Serializable;
import java.util.List;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.SliceArrays;
import org.quorumsgd.vector.Sums;
import org.quorumsgd.vector.Vector;

/**
 * The parts of a model in which a plain mean of the agents would do harm.
 *
 * @param embeddings the parameters most of whose rows few agents touch in a round
 * @param indivisible the running statistics whose mean may mean nothing, such as a codebook in which agents replace unused codes
 */
public record Merging(List<Span> embeddings, List<Span> indivisible) implements Serializable {
    public static final Merging MEAN = new Merging(List.of(), List.of());

    private static final double NEARLY_ALL = 0.99;

    /** A short loop in a method of its own is compiled sooner and better. */
    private static final int PIECE = 1024;

    /** The coordinates from {@code begin} until before {@code end}. */
    public record Span(int begin, int end) implements Serializable {}

    public Merging {
        embeddings = List.copyOf(embeddings);
        indivisible = List.copyOf(indivisible);
    }

    public boolean isNearlyAllEmbeddings(int parameters) {
        return embeddings.stream().mapToLong(span -> span.end - span.begin).sum() >= NEARLY_ALL * parameters;
    }

    /** Returns the agents' mean statistics with the first agent's in the indivisible ones, as DistributedDataParallel shares all buffers. */
    public Vector statistics(Vector mean, float[] ofFirstAgent) {
        float[] merged = mean.hostValues().clone();
        // The statistics in a checkpoint may end before the last span.
        indivisible.stream()
                .filter(span -> span.end <= merged.length)
                .forEach(span -> System.arraycopy(ofFirstAgent, span.begin, merged, span.begin, span.end - span.begin));
        return HeapVector.owning(merged);
    }

    /**
     * Returns the centre of some coordinates, and changes no argument. An optimiser such as Adam moves a touched row equally far whatever the
     * size of the batch, so the mean would dilute that move by p. With the moves d_i = x_i - q, a coordinate of an embedding becomes
     *
     * <pre>
     *   c = q + (sum d_i) max |d_i| / sum |d_i|
     * </pre>
     *
     * That is the agent's own position if only one has moved, and the mean if all have moved equally far.
     *
     * @param begin the first of these coordinates
     * @param quorum q, at which the agents began the round
     */
    public Vector undiluted(int begin, Vector centre, Vector quorum, List<Vector> positions) {
        if (embeddings.isEmpty()) {
            return centre;
        }
        float[] merged = SliceArrays.copyOf(centre.hostValues());
        float[] start = quorum.hostValues();
        float[][] agents = positions.stream().map(Vector::hostValues).toArray(float[][]::new);
        for (Span span : embeddings) {
            int end = Math.min(merged.length, span.end - begin);
            for (int i = Math.max(0, span.begin - begin); i < end; i += PIECE) {
                Sums.of(merged.length).undilutedMean(agents, start, merged, i, Math.min(end, i + PIECE));
            }
        }
        return HeapVector.owning(merged);
    }
}
