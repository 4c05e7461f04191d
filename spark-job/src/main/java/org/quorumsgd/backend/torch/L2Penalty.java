package org.quorumsgd.backend.torch;

import static org.bytedeco.pytorch.global.torch.zeros;

import java.util.ArrayList;
import java.util.List;
import org.bytedeco.pytorch.Scalar;
import org.bytedeco.pytorch.Tensor;
import org.bytedeco.pytorch.global.torch.ScalarType;
import org.quorumsgd.model.network.Architecture;

/**
 * The penalty (c / 2) |w|^2 on a network's weights and its gradient c w.
 *
 * @param ranges where weights stand in the parameter vector
 */
record L2Penalty(float coefficient, List<Range> ranges) {
    /** Positions {@code begin .. end - 1}. */
    record Range(int begin, int end) {}

    static L2Penalty of(Architecture network, double coefficient) {
        List<Range> ranges = network.penalized().stream()
                .filter(spec -> coefficient != 0)
                .map(spec -> new Range(spec.offset(), spec.offset() + spec.length()))
                .toList();
        return new L2Penalty((float) coefficient, ranges);
    }

    /** @param blocks in the order of the flat vectors; those of the parameter vector count */
    static L2Penalty of(List<BlockShape> blocks, double coefficient) {
        List<Range> ranges = new ArrayList<>();
        int offset = 0;
        for (BlockShape block : blocks) {
            if (block.kind() == BlockShape.Kind.WEIGHT) {
                ranges.add(new Range(offset, offset + block.length()));
            }
            offset += block.isStatistic() ? 0 : block.length();
        }
        return new L2Penalty((float) coefficient, coefficient == 0 ? List.of() : List.copyOf(ranges));
    }

    /**
     * g := g + c w, each product and sum rounded by itself; returns the penalty, in double precision.
     *
     * @param w parameters, [n]
     * @param g their gradient, [n]
     */
    double addTo(Tensor w, Tensor g, DeviceMemory memory) {
        if (ranges.isEmpty()) {
            return 0;
        }
        Tensor squares = zeros(new long[0], memory.options(ScalarType.Double));
        for (Range range : ranges) {
            Tensor weights = w.narrow(0, range.begin(), range.end() - range.begin());
            g.narrow(0, range.begin(), range.end() - range.begin()).add_(weights.mul(new Scalar(coefficient)));
            squares.add_(weights.to(ScalarType.Double).square().sum());
        }
        return memory.loss(squares.mul(new Scalar(coefficient / 2.0)));
    }
}
