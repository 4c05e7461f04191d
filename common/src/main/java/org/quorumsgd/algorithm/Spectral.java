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
 * A nonlinear filter (Boffi &amp; Slotine 2020, sec. 6.2) for many agents, which have no momentum of their own. They begin each round at q and
 * move by d^i, with the mean d. For each tensor:
 *
 * <pre>
 *   v' = m v + d
 *   q' = q + s flat(d + m v'),   s = rms |d^i| / |d| x exp(2 max(0, cos(d, v)))
 * </pre>
 *
 * {@link Flattening} is IsoLoCo's. The first factor of the stretch s gives the mean move the length of an agent's own: it is 1 where the agents
 * agree, and at most sqrt(p) where they only see noise. The second hurries a tensor that keeps its direction, such as a new head. Embeddings whose rows are not diluted follow the centre.
 *
 * <p>IsoLoCo flattens before the momentum, and this filter after it. A kernel counts as a matrix with a row for each
 * output, and the rows that lie in one slice are flattened together.
 */
final class Spectral extends SynchronousRule {
    private static final long serialVersionUID = 1L;
    private static final float MOMENTUM = 0.6f;
    private static final double HURRY = 2;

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
                        byLoss, steps.peakRate(), Math.max(1, Math.sqrt(byLoss.agents() / 2.0)) * steps.momentumGain());
    }

    @Override
    public QuorumState start(Vector centre) {
        return new QuorumState(centre, centre.zeros());
    }

    @Override
    public Update update(Round round) {
        List<Tensor> filtered =
                round.tensors().stream().filter(tensor -> !tensor.isUndiluted()).toList();
        return slice -> {
            float[] next = SliceArrays.copyOf(slice.centre().hostValues());
            float[] velocity = SliceArrays.copyOf(slice.state().rate().hostValues());
            for (Tensor tensor : filtered) {
                if (slice.from(tensor) < slice.to(tensor)) {
                    filter(slice, tensor, next, velocity);
                }
            }
            return new QuorumState(HeapVector.owning(next), HeapVector.owning(velocity));
        };
    }

    /** Moves the part of a tensor that lies in the slice. */
    private static void filter(Slice slice, Tensor tensor, float[] next, float[] velocity) {
        int from = slice.from(tensor);
        int to = slice.to(tensor);
        float[] quorum = slice.state().quorum().hostValues();
        float stretch = stretch(slice, from, to);
        for (int i = from; i < to; i++) {
            next[i] -= quorum[i];
        }
        stretch *= hurry(next, velocity, from, to);
        for (int i = from; i < to; i++) {
            velocity[i] = MOMENTUM * velocity[i] + next[i];
            next[i] += MOMENTUM * velocity[i];
        }
        if (tensor.shape().size() > 1) {
            int columns = (tensor.end() - tensor.begin()) / tensor.shape().get(0);
            int cutOff = Math.floorMod(
                    tensor.begin() - slice.begin() - from, columns); // the rest of a row of the slice before
            Flattening.apply(next, from + cutOff, (to - from - cutOff) / columns, columns);
        }
        for (int i = from; i < to; i++) {
            next[i] = quorum[i] + stretch * next[i];
        }
    }

    /** Only that part of the cosine counts which exceeds twice what chance would give. */
    private static float hurry(float[] move, float[] velocity, int from, int to) {
        Sums sums = Sums.of(move.length);
        double norms = Math.sqrt(sums.dot(move, move, from, to) * sums.dot(velocity, velocity, from, to));
        double cosine = sums.dot(move, velocity, from, to) / norms - 2 / Math.sqrt(to - from);
        return cosine > 0 ? (float) StrictMath.exp(HURRY * cosine) : 1;
    }

    private static float stretch(Slice slice, int from, int to) {
        Sums sums = Sums.of(slice.length());
        float[] quorum = slice.state().quorum().hostValues();
        int agents = slice.agents().size();
        double own = 0;
        for (Vector agent : slice.agents()) {
            own += sums.squaredDistance(agent.hostValues(), quorum, from, to) / agents;
        }
        double common = sums.squaredDistance(slice.centre().hostValues(), quorum, from, to);
        return common > 0 ? (float) Math.sqrt(Math.min(agents, own / common)) : 1;
    }
}
