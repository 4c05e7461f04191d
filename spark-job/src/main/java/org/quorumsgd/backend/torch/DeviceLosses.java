package org.quorumsgd.backend.torch;

import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;
import org.bytedeco.pytorch.Scalar;
import org.bytedeco.pytorch.Tensor;
import org.bytedeco.pytorch.global.torch;
import org.bytedeco.pytorch.global.torch.ScalarType;
import org.quorumsgd.model.task.Absolute;
import org.quorumsgd.model.task.CrossEntropy;
import org.quorumsgd.model.task.Gamma;
import org.quorumsgd.model.task.Huber;
import org.quorumsgd.model.task.Logistic;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.model.task.Pinball;
import org.quorumsgd.model.task.Poisson;
import org.quorumsgd.model.task.Squared;
import org.quorumsgd.model.task.Tweedie;

/** Quorum's losses as operators of libtorch, so that a network's outputs can stay on the device. */
final class DeviceLosses {
    private DeviceLosses() {}

    /**
     * Returns the function from the outputs of n labels, [n, outputs], and their targets, [n, 1], to their losses, [n, 1]. Returns nothing for a loss
     * that only Java can compute.
     */
    static Optional<BinaryOperator<Tensor>> of(NetworkLoss loss) {
        if (loss instanceof CrossEntropy entropy) {
            return Optional.of((o, t) -> crossEntropy(o.log_softmax(1), t, entropy.smoothing()));
        } else if (loss instanceof Squared) {
            return Optional.of((o, t) -> times(o.sub(t).square(), 0.5));
        } else if (loss instanceof Absolute) {
            return Optional.of((o, t) -> o.sub(t).abs());
        } else if (loss instanceof Huber) {
            return Optional.of((o, t) -> torch.smooth_l1_loss(o, t, TorchLoss.EACH_EXAMPLE, 1));
        } else if (loss instanceof Logistic) {
            return Optional.of((o, t) -> torch.softplus(o).sub(t.mul(o)));
        } else if (loss instanceof Poisson) {
            return Optional.of((o, t) -> o.exp().sub(t.mul(o)));
        } else if (loss instanceof Gamma) {
            return Optional.of((o, t) -> t.mul(o.neg().exp()).add(o));
        } else if (loss instanceof Tweedie tweedie) {
            return Optional.of((o, t) -> power(o, 2 - tweedie.power()).sub(t.mul(power(o, 1 - tweedie.power()))));
        } else if (loss instanceof Pinball) {
            return Optional.of((o, t) -> pinball(t.sub(o), loss.quantiles()));
        }
        return Optional.empty();
    }

    private static Tensor crossEntropy(Tensor logarithms, Tensor targets, double smoothing) {
        Tensor ofClass = logarithms.gather(1, targets.to(ScalarType.Long));
        return smoothing == 0
                ? ofClass.neg()
                : times(ofClass, smoothing - 1).sub(times(logarithms.mean(1).unsqueeze(1), smoothing));
    }

    private static Tensor power(Tensor outputs, double exponent) {
        return times(times(outputs, exponent).exp(), 1 / exponent);
    }

    private static Tensor pinball(Tensor distances, List<Double> levels) {
        Tensor sum = distances.neg().relu().sum(1).unsqueeze(1);
        for (int j = 0; j < levels.size(); j++) {
            sum = sum.add(times(distances.narrow(1, j, 1), levels.get(j)));
        }
        return times(sum, 1.0 / levels.size());
    }

    private static Tensor times(Tensor values, double factor) {
        return values.mul(new Scalar(factor));
    }
}
