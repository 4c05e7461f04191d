package org.quorumsgd.cpu;

import java.util.Arrays;
import org.quorumsgd.features.SparseRows;
import org.quorumsgd.network.Layer;
import org.quorumsgd.network.Op;

/**
 * An embedding with a learned factor for each group of rows. With G the gradient of the rows as if the factors were 1, the gradient of a
 * group's rows W is factor x G, and that of its factor is the inner product of G and W.
 */
final class GatedEmbedding extends Step {
    private final String input;
    private final int weights;
    private final int gates;
    private final float gain;
    private final int[] groups;
    private final int[] groupOfIndex;
    private final SparseRows scaled = new SparseRows();

    GatedEmbedding(Layer layer, Op.GatedEmbedding op) {
        super(layer.size());
        input = layer.inputs().get(0);
        weights = layer.parameter("weight").offset();
        gates = layer.parameter("gate").offset();
        gain = (float) op.gain();
        groups = op.groups().stream().mapToInt(Integer::intValue).toArray();
        groupOfIndex = op.groupOfIndex();
    }

    @Override
    void forward(Pass pass) {
        SparseRows rows = pass.inputs().sparse(input);
        float[] parameters = pass.parameters();
        int[] indices = rows.indices();
        float[] values = rows.values();
        scaled.clear();
        for (int row = 0; row < rows.rows(); row++) {
            for (int entry = rows.begin(row), end = rows.begin(row + 1); entry < end; entry++) {
                scaled.add(indices[entry], values[entry] * (gain * parameters[gates + groupOfIndex[indices[entry]]]));
            }
            scaled.endRow();
        }
        pass.kernels().gather(scaled, Matrix.of(parameters, weights, groupOfIndex.length, width), output);
    }

    @Override
    void backward(Pass pass, float[] parameterGradient) {
        float[] parameters = pass.parameters();
        Arrays.fill(parameterGradient, weights, weights + groupOfIndex.length * width, 0);
        pass.kernels()
                .scatter(
                        pass.inputs().sparse(input),
                        gradient,
                        Matrix.of(parameterGradient, weights, groupOfIndex.length, width));
        int begin = weights;
        for (int group = 0; group < groups.length; group++) {
            int end = begin + groups[group] * width;
            parameterGradient[gates + group] = gain * pass.kernels().dot(parameterGradient, parameters, begin, end);
            float factor = gain * parameters[gates + group];
            for (int j = begin; j < end; j++) {
                parameterGradient[j] *= factor;
            }
            begin = end;
        }
    }
}
