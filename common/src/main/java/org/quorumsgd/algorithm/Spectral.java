package org.quorumsgd.algorithm;

import java.util.List;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.OptimiserName;
import org.quorumsgd.config.RuleSettings;
import org.quorumsgd.quorum.QuorumState;
import org.quorumsgd.rule.Round;
import org.quorumsgd.rule.Tensor;
import org.quorumsgd.rule.Update;
import org.quorumsgd.schedule.RateSteering;
import org.quorumsgd.schedule.RoundRule;
import org.quorumsgd.schedule.Steering;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.SliceArrays;
import org.quorumsgd.vector.Vector;

/**
 * A nonlinear filter (Boffi &amp; Slotine 2020, sec. 6.2) for agents that have no momentum of their own. They begin each round at q and
 * move by d^i, with the mean d. For each tensor:
 *
 * <pre>
 *   v' = m v + d
 *   q' = q + s flat(d + m v'),   s = l / |d| x exp(2 e w max(0, cos(d, v))) x b^e
 * </pre>
 *
 * {@link Flattening} is IsoLoCo's. The first factor of the stretch s gives the mean move the length of an agent's own: it is 1 where the agents
 * agree, and at most sqrt(p) where they only see noise. The second hurries a tensor that keeps its direction, such as a new head. At the start all tensors do so, because they
 * correct the mean output together, and would overshoot it. So w rises from 0 to 1 in the first 15 % of a steered run. The third lengthens the move of a round that has few minibatches.
 * Embeddings whose rows are not diluted follow the centre.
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
    private static final double LONGEST_SHARE = 0.5;
    private static final double LONGEST_SHARE_OF_HEAD = 8;

    /** A round with fewer minibatches, over all agents, has b above 1. */
    private static final double MINIBATCHES = 32;

    /** From 1.45 on, the momentum would make the filter unstable where the agents reach the minimum in each round. */
    private static final double MOST_LENGTHENING = 1.4;

    private final int period;

    Spectral(RuleSettings settings) {
        super(settings);
        settings.byDefault(Keys.COUPLING_PERIOD, 5);
        period = settings.value(Keys.COUPLING_PERIOD);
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
                        !steps.isAdaptive() && steps.momentumGain() > 1,
                        steps.movesRows());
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
            double shortfall = MINIBATCHES / period / slice.agents().size();
            double lengthening = Math.min(MOST_LENGTHENING, Math.sqrt(Math.max(1, shortfall)));
            for (Tensor tensor : filtered) {
                if (slice.from(tensor) < slice.to(tensor)) {
                    double longestShare = tensor.begin() == head ? LONGEST_SHARE_OF_HEAD : LONGEST_SHARE;
                    new SpectralPart(slice, tensor, next, velocity).filter(lengthening, longestShare, remaining);
                }
            }
            return new QuorumState(HeapVector.owning(next), HeapVector.owning(velocity));
        };
    }
}
