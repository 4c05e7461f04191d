package org.example;

import java.util.List;
import org.quorumsgd.config.RuleSettings;
import org.quorumsgd.quorum.QuorumState;
import org.quorumsgd.rule.CouplingRule;
import org.quorumsgd.rule.Round;
import org.quorumsgd.rule.Tensor;
import org.quorumsgd.rule.Update;
import org.quorumsgd.vector.HeapVector;

/**
 * A nonlinear filter, as section 6.2 of Boffi and Slotine (2020) proposes. The quorum variable q follows the
 * agents' centre, but damps the weights that lag by much more than is typical:
 *
 * <pre>
 *   q' = q + d / sqrt(1 + (d / s)^2),   d = centre - q,   s = limit x the root mean square of d
 * </pre>
 *
 * Biases and other tensors of one dimension follow the centre at once.
 */
public final class SoftClipFilter implements CouplingRule {
    private static final long serialVersionUID = 1L;

    private final double limit;

    public SoftClipFilter(RuleSettings settings) {
        limit = settings.number("limit", 3, 0.01, 1000);
    }

    @Override
    public boolean beginsAtQuorum() {
        return false;
    }

    @Override
    public Update update(Round round) {
        List<Tensor> tensors = round.tensors();
        double squares =
                round.sum(slice -> slice.centre().squaredDistance(slice.state().quorum()));
        double typical = Math.sqrt(squares / tensors.get(tensors.size() - 1).end());
        round.report("typical_lag", typical);

        double s = limit * typical;
        List<Tensor> weights =
                tensors.stream().filter(tensor -> tensor.shape().size() > 1).toList();
        return slice -> {
            float[] quorum = slice.state().quorum().hostValues();
            float[] next = slice.centre().hostValues().clone();
            for (Tensor tensor : weights) {
                for (int i = slice.from(tensor); i < slice.to(tensor); i++) {
                    double d = next[i] - quorum[i];
                    next[i] = d == 0 ? quorum[i] : (float) (quorum[i] + d / Math.sqrt(1 + d * d / (s * s)));
                }
            }
            return QuorumState.of(HeapVector.owning(next));
        };
    }
}
