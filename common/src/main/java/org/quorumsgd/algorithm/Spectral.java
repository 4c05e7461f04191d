package org.quorumsgd.algorithm;

import java.util.List;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.OptimiserName;
import org.quorumsgd.config.RuleSettings;
import org.quorumsgd.quorum.QuorumState;
import org.quorumsgd.rule.Round;
import org.quorumsgd.rule.Slice;
import org.quorumsgd.rule.Tensor;
import org.quorumsgd.rule.Update;
import org.quorumsgd.schedule.RateSteering;
import org.quorumsgd.schedule.RoundRule;
import org.quorumsgd.schedule.Steering;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.SliceArrays;
import org.quorumsgd.vector.Sums;
import org.quorumsgd.vector.Vector;

/**
 * A nonlinear filter (Boffi &amp; Slotine 2020, sec. 6.2) for agents that have no momentum of their own. They begin each round at q and
 * move by d^i, with the mean d. For each tensor:
 *
 * <pre>
 *   v' = m v + d
 *   q' = q + s flat(d + m v'),   s = l / |d| x exp(2 e max(0, cos(d, v)))
 * </pre>
 *
 * {@link Flattening} is IsoLoCo's. The first factor of the stretch s gives the mean move the length of an agent's own: it is 1 where the agents
 * agree, and at most sqrt(p) where they only see noise. The second hurries a tensor that keeps its direction, such as a new head. Embeddings whose rows are not diluted follow the centre.
 *
 * <p>A rare label gives one agent a long move, and must not be stretched more than the other rows are. So l^2 is the harmonic mean of |d^i|^2, and
 * the evenness e is its ratio to their plain mean. No move is longer than half of the tensor's norm, unless the agents' own moves are,
 * because long moves of several layers multiply each other. The last matrix is usually a head that must grow to many times its first size, and may move further.
 *
 * <p>Uneven moves keep the filter swinging, and with it the rate of a rare event. So in the last min(1, 2 - 2 e) of the run, q' passes evenly over to the
 * agents' mean q + d.
 *
 * <p>IsoLoCo flattens before the momentum, and this filter after it. A kernel counts as a matrix with a row for each
 * output, and the rows that lie in one slice are flattened together.
 */
final class Spectral extends SynchronousRule {
    private static final long serialVersionUID = 1L;
    private static final float MOMENTUM = 0.6f;
    private static final double HURRY = 2;
    private static final double LONGEST_SHARE = 0.5;
    private static final double LONGEST_SHARE_OF_HEAD = 8;
    private static final double SETTLING = 2;

    Spectral(RuleSettings settings) {
        super(settings);
        settings.byDefault(Keys.COUPLING_PERIOD, 5);
        if (settings.value(Keys.OPTIMISER_NAME) != OptimiserName.PYTHON) {
            settings.byDefault(Keys.OPTIMISER_MOMENTUM, 0.0);
        }
    }

    @Override
    public boolean beginsAtQuorum() {
        return true;
    }

    @Override
    public boolean readsAgents() {
        return true;
    }

    @Override
    public boolean takesMomentum() {
        return true;
    }

    @Override
    public RoundRule steer(Steering byLoss, Configuration configuration, Stepping steps) {
        return steps.findsOwnRate()
                ? byLoss
                : new RateSteering(
                        byLoss,
                        steps.peakRate(),
                        Math.max(1, Math.sqrt(byLoss.agents() / 2.0)) * steps.momentumGain(),
                        !steps.isAdaptive() && steps.momentumGain() > 1);
    }

    @Override
    public QuorumState start(Vector centre) {
        return new QuorumState(centre, centre.zeros());
    }

    @Override
    public Update update(Round round) {
        List<Tensor> filtered =
                round.tensors().stream().filter(tensor -> !tensor.isUndiluted()).toList();
        double remaining = round.remaining();
        int head = filtered.stream()
                .filter(tensor -> tensor.shape().size() > 1)
                .mapToInt(Tensor::begin)
                .max()
                .orElse(-1);
        return slice -> {
            float[] next = SliceArrays.copyOf(slice.centre().hostValues());
            float[] velocity = SliceArrays.copyOf(slice.state().rate().hostValues());
            for (Tensor tensor : filtered) {
                if (slice.from(tensor) < slice.to(tensor)) {
                    double longestShare = tensor.begin() == head ? LONGEST_SHARE_OF_HEAD : LONGEST_SHARE;
                    filter(slice, tensor, longestShare, remaining, next, velocity);
                }
            }
            return new QuorumState(HeapVector.owning(next), HeapVector.owning(velocity));
        };
    }

    /** Moves the part of a tensor that lies in the slice. */
    private static void filter(
            Slice slice, Tensor tensor, double longestShare, double remaining, float[] next, float[] velocity) {
        int from = slice.from(tensor);
        int to = slice.to(tensor);
        float[] quorum = slice.state().quorum().hostValues();
        float[] centre = slice.centre().hostValues();
        Sums sums = Sums.of(slice.length());
        Moves moves = Moves.of(slice, from, to);
        for (int i = from; i < to; i++) {
            next[i] -= quorum[i];
        }
        double wanted =
                moves.stretch(sums.dot(next, next, from, to), slice.agents().size())
                        * hurry(next, velocity, from, to, moves.evenness());
        for (int i = from; i < to; i++) {
            velocity[i] = MOMENTUM * velocity[i] + next[i];
            next[i] += MOMENTUM * velocity[i];
        }
        double size = sums.dot(quorum, quorum, from, to);
        double longest = Math.sqrt(Math.max(longestShare * longestShare * size, moves.meanSquare));
        double length = wanted * Math.sqrt(sums.dot(next, next, from, to));
        float kept = size > 0 && length > longest ? (float) (longest / length) : 1;
        if (tensor.shape().size() > 1) {
            int columns = (tensor.end() - tensor.begin()) / tensor.shape().get(0);
            int cutOff = Math.floorMod(
                    tensor.begin() - slice.begin() - from, columns); // the rest of a row of the slice before
            Flattening.apply(next, from + cutOff, (to - from - cutOff) / columns, columns);
            keepWhereAgentsAgree(slice, velocity, next, from, to);
        }
        double settling = Math.min(1, SETTLING * (1 - moves.evenness()));
        float filtered = remaining < settling ? (float) (remaining / settling) : 1;
        float stretch = filtered * kept * (float) wanted;
        for (int i = from; i < to; i++) {
            next[i] = quorum[i] + stretch * next[i] + (1 - filtered) * (centre[i] - quorum[i]);
            velocity[i] *= kept;
        }
    }

    /** A weight that all agents move alike has had no gradient, but only a decay. It may be masked, and must not get its neighbours' moves. */
    private static void keepWhereAgentsAgree(Slice slice, float[] velocity, float[] flattened, int from, int to) {
        float[][] values = slice.agents().stream().map(Vector::hostValues).toArray(float[][]::new);
        float[] centre = slice.centre().hostValues();
        float[] quorum = slice.state().quorum().hostValues();
        for (int i = from; i < to && values.length > 1; i++) {
            int agreeing = 1;
            while (agreeing < values.length && values[agreeing][i] == values[0][i]) {
                agreeing++;
            }
            if (agreeing == values.length) {
                flattened[i] = centre[i] - quorum[i] + MOMENTUM * velocity[i];
            }
        }
    }

    /** Only that part of the cosine counts which exceeds twice what chance would give. */
    private static double hurry(float[] move, float[] velocity, int from, int to, double evenness) {
        Sums sums = Sums.of(move.length);
        double norms = Math.sqrt(sums.dot(move, move, from, to) * sums.dot(velocity, velocity, from, to));
        double cosine = sums.dot(move, velocity, from, to) / norms - 2 / Math.sqrt(to - from);
        return cosine > 0 ? StrictMath.exp(HURRY * evenness * cosine) : 1;
    }

    /**
     * The agents' own moves in a part of a tensor.
     *
     * @param meanSquare of their lengths
     * @param evenness in (0, 1], among the agents that have used the tensor
     */
    private record Moves(double meanSquare, double evenness) {
        static Moves of(Slice slice, int from, int to) {
            Sums sums = Sums.of(slice.length());
            float[] quorum = slice.state().quorum().hostValues();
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

        /** @param common the squared length of the mean move */
        double stretch(double common, int agents) {
            return common > 0 ? Math.sqrt(Math.max(1, Math.min(agents, evenness * meanSquare / common))) : 1;
        }
    }
}
