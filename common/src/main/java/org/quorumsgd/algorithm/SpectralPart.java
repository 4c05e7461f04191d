package org.quorumsgd.algorithm;

import org.quorumsgd.rule.Slice;
import org.quorumsgd.rule.Tensor;
import org.quorumsgd.vector.Sums;
import org.quorumsgd.vector.Vector;

/** One round of {@link Spectral} for the part of a tensor that lies in a slice. */
final class SpectralPart {
    private static final float MOMENTUM = 0.6f;
    private static final double HURRY = 2;
    private static final double WARM_UP = 0.15;
    private static final double SETTLING = 2;

    private final Slice slice;
    private final Tensor tensor;
    private final int from;
    private final int to;
    private final Sums sums;
    private final float[] quorum;
    private final float[] centre;
    /** Holds the move until {@link #arrive} makes it the next quorum variable. */
    private final float[] move;

    private final float[] velocity;

    /** The arrays are the slice's next quorum variable and its velocity, of which {@link #filter} overwrites this part. */
    SpectralPart(Slice slice, Tensor tensor, float[] next, float[] velocity) {
        this.slice = slice;
        this.tensor = tensor;
        this.from = slice.from(tensor);
        this.to = slice.to(tensor);
        this.sums = Sums.of(slice.length());
        this.quorum = slice.state().quorum().hostValues();
        this.centre = slice.centre().hostValues();
        this.move = next;
        this.velocity = velocity;
    }

    /**
     * @param lengthening a factor on the move, as far as the agents' moves are even
     * @param longestShare of the tensor's norm
     * @param remaining see {@link org.quorumsgd.rule.Round#remaining}
     */
    void filter(double lengthening, double longestShare, double remaining) {
        for (int i = from; i < to; i++) {
            move[i] = centre[i] - quorum[i];
        }
        Moves moves = moves();
        double warmth = remaining < 1 ? Math.min(1, (1 - remaining) / WARM_UP) : 1;
        double exponent = StrictMath.log(lengthening) + warmth * HURRY * persistence();
        double wanted = moves.stretch(square(move), slice.agents().size()) * StrictMath.exp(moves.evenness * exponent);
        for (int i = from; i < to; i++) {
            velocity[i] = MOMENTUM * velocity[i] + move[i];
            move[i] += MOMENTUM * velocity[i];
        }
        float kept = keptShare(wanted * Math.sqrt(square(move)), longestShare, moves);
        if (tensor.shape().size() > 1) {
            flatten();
        }
        double settling = Math.min(1, SETTLING * (1 - moves.evenness));
        arrive((float) wanted, kept, remaining < settling ? (float) (remaining / settling) : 1);
    }

    private double square(float[] values) {
        return sums.dot(values, values, from, to);
    }

    /** Returns that part of the cosine of move and velocity which exceeds twice what chance would give. */
    private double persistence() {
        double cosine = sums.dot(move, velocity, from, to) / Math.sqrt(square(move) * square(velocity));
        double excess = cosine - 2 / Math.sqrt(to - from);
        return excess > 0 ? excess : 0;
    }

    private float keptShare(double length, double longestShare, Moves moves) {
        double size = square(quorum);
        double longest = Math.sqrt(Math.max(longestShare * longestShare * size, moves.meanSquare));
        return size > 0 && length > longest ? (float) (longest / length) : 1;
    }

    private void flatten() {
        int columns = (tensor.end() - tensor.begin()) / tensor.shape().get(0);
        int restOfEarlierRow = Math.floorMod(tensor.begin() - slice.begin() - from, columns);
        Flattening.apply(move, from + restOfEarlierRow, (to - from - restOfEarlierRow) / columns, columns);
        keepWhereAgentsAgree();
    }

    /** A weight that all agents move alike has had no gradient, but only a decay. It may be masked, and must not get its neighbours' moves. */
    private void keepWhereAgentsAgree() {
        float[][] values = slice.agents().stream().map(Vector::hostValues).toArray(float[][]::new);
        for (int i = from; i < to && values.length > 1; i++) {
            int agreeing = 1;
            while (agreeing < values.length && values[agreeing][i] == values[0][i]) {
                agreeing++;
            }
            if (agreeing == values.length) {
                move[i] = centre[i] - quorum[i] + MOMENTUM * velocity[i];
            }
        }
    }

    /** @param filtered the share of the filter's move, beside that of the agents' mean */
    private void arrive(float stretch, float kept, float filtered) {
        float factor = filtered * kept * stretch;
        for (int i = from; i < to; i++) {
            move[i] = quorum[i] + factor * move[i] + (1 - filtered) * (centre[i] - quorum[i]);
            velocity[i] *= kept;
        }
    }

    private Moves moves() {
        double squares = 0;
        double inverses = 0;
        double moved = 0;
        for (Vector agent : slice.agents()) {
            double square = sums.squaredDistance(agent.hostValues(), quorum, from, to);
            if (square > 0) {
                squares += square;
                inverses += 1 / square;
                moved++;
            }
        }
        return new Moves(squares / slice.agents().size(), moved > 0 ? moved * moved / (squares * inverses) : 1);
    }

    /**
     * The agents' own moves.
     *
     * @param meanSquare of their lengths
     * @param evenness in (0, 1], among the agents that have used the tensor
     */
    private record Moves(double meanSquare, double evenness) {
        /** @param common the squared length of the mean move */
        double stretch(double common, int agents) {
            return common > 0 ? Math.sqrt(Math.max(1, Math.min(agents, evenness * meanSquare / common))) : 1;
        }
    }
}
