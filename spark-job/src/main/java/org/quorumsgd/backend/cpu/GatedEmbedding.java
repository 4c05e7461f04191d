package org.quorumsgd.backend.cpu;

import java.util.Arrays;
import org.quorumsgd.model.features.SparseRows;
import org.quorumsgd.model.network.Layer;
import org.quorumsgd.model.network.Op;

/**
 * An embedding with a learned factor for each group of rows. With G the gradient of the rows as if the factors were 1, the gradient of a
 * group's rows W is factor x G, and that of its factor is the inner product of G and W.
 *
 * <p>Entries look up a table whose row i is the sum of factor x W along the {@link SparseRows#chain chain} from i to its end. It is made
 * once for a batch, so a number costs two rows however many bins it has.
 */
final class GatedEmbedding implements Step {
    private final String input;
    private final int width;
    private final int weights;
    private final int gates;
    private final float gain;
    private final int[] groups;
    private final int[] groupOfIndex;
    private final float[] zeros;

    /** Holds the table in the forward pass and G in the backward pass. */
    private final float[] table;

    private float[] output = new float[0];

    GatedEmbedding(Layer layer, Op.GatedEmbedding op) {
        input = layer.inputs().get(0);
        width = layer.size();
        weights = layer.parameter("weight").offset();
        gates = layer.parameter("gate").offset();
        gain = (float) op.gain();
        groups = op.groups().stream().mapToInt(Integer::intValue).toArray();
        groupOfIndex = op.groupOfIndex();
        zeros = new float[width];
        table = new float[groupOfIndex.length * width];
    }

    @Override
    public int width() {
        return width;
    }

    @Override
    public float[] forward(Pass pass) {
        SparseRows rows = pass.inputs().sparse(input);
        byte[] links = rows.links();
        for (int i = 0; i < groupOfIndex.length; i++) {
            if (links.length == 0 || links[i] == 0) {
                setRow(pass, i, zeros, 0);
            } else if (links[i] < 0) {
                setRow(pass, i, table, (i - 1) * width);
            }
        }
        for (int i = links.length - 1; i >= 0; i--) {
            if (links[i] > 0) {
                setRow(pass, i, table, (i + 1) * width);
            }
        }
        output = Step.reserved(output, pass.size() * width);
        pass.kernels().gather(rows, Matrix.of(table, 0, groupOfIndex.length, width), output);
        return output;
    }

    private void setRow(Pass pass, int row, float[] rest, int restAt) {
        float factor = gain * pass.parameters()[gates + groupOfIndex[row]];
        pass.kernels()
                .multiplyAdd(factor, pass.parameters(), weights + row * width, rest, restAt, table, row * width, width);
    }

    @Override
    public void backward(Pass pass, float[] gradient, float[] parameterGradient) {
        SparseRows rows = pass.inputs().sparse(input);
        Kernels kernels = pass.kernels();
        Arrays.fill(table, 0);
        kernels.scatter(rows, gradient, Matrix.of(table, 0, groupOfIndex.length, width));
        byte[] links = rows.links();
        for (int i = 0; i < links.length; i++) {
            if (links[i] > 0) {
                addRow(kernels, i, i + 1);
            }
        }
        for (int i = links.length - 1; i >= 0; i--) {
            if (links[i] < 0) {
                addRow(kernels, i, i - 1);
            }
        }
        float[] parameters = pass.parameters();
        int begin = 0;
        for (int group = 0; group < groups.length; group++) {
            int end = begin + groups[group] * width;
            parameterGradient[gates + group] =
                    gain * kernels.dot(table, begin, parameters, weights + begin, end - begin);
            float factor = gain * parameters[gates + group];
            for (int at = begin; at < end; at += width) {
                kernels.multiplyAdd(factor, table, at, zeros, 0, parameterGradient, weights + at, width);
            }
            begin = end;
        }
    }

    private void addRow(Kernels kernels, int from, int to) {
        kernels.multiplyAdd(1, table, from * width, table, to * width, table, to * width, width);
    }
}
