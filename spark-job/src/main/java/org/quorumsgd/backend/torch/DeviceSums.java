package org.quorumsgd.backend.torch;

import org.bytedeco.javacpp.PointerScope;
import org.bytedeco.pytorch.Scalar;
import org.bytedeco.pytorch.Tensor;
import org.bytedeco.pytorch.global.torch;
import org.bytedeco.pytorch.global.torch.ScalarType;
import org.quorumsgd.agent.StepSums;
import org.quorumsgd.optimise.GradientClip;
import org.quorumsgd.vector.Vector;

/** The sums of one round, in double precision. */
final class DeviceSums implements StepSums {
    private final DeviceMemory memory;
    private final Tensor loss;
    private final Tensor norms;

    DeviceSums(DeviceMemory memory) {
        this.memory = memory;
        try (PointerScope passing = new PointerScope()) {
            loss = torch.zeros(new long[0], memory.options(ScalarType.Double)).retainReference();
            norms = torch.zeros_like(loss).retainReference();
        }
        memory.sumLossesIn(loss);
    }

    @Override
    public void addAndClip(Vector gradient, GradientClip clip) {
        try (PointerScope passing = new PointerScope()) {
            Tensor values = ((DeviceVector) gradient).tensor();
            Tensor norm = values.to(ScalarType.Double).square().sum().sqrt();
            norms.add_(norm);
            if (Double.isFinite(clip.norm())) {
                values.mul_(norm.reciprocal()
                        .mul(new Scalar(clip.norm()))
                        .clamp_max(new Scalar(1.0))
                        .to(ScalarType.Float));
            }
        }
    }

    @Override
    public Totals read() {
        return new Totals(memory.number(loss), memory.number(norms));
    }

    @Override
    public void close() {
        memory.sumLossesIn(null);
        loss.close();
        norms.close();
    }
}
