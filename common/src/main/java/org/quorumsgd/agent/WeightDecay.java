package org.quorumsgd.agent;

import java.io.Serializable;
import java.util.List;
import org.quorumsgd.vector.Ranges;
import org.quorumsgd.vector.Vector;

/**
 * w &lt;- w - eta lambda w on a model's weights, not on its biases and norms, before each step and beside the gradient: the "W" of AdamW
 * (Loshchilov &amp; Hutter 2019).
 *
 * @param rate lambda, at least 0
 */
public record WeightDecay(double rate) implements Serializable {
    public static final WeightDecay NONE = new WeightDecay(0);

    void apply(Vector position, List<ParameterBlock> blocks, Ranges support, double learningRate) {
        int begin = 0;
        int first = 0;
        for (ParameterBlock block : blocks) {
            int end = begin + block.length();
            while (first < support.count() && support.end(first) <= begin) {
                first++;
            }
            for (int range = first;
                    block.kind() == ParameterBlock.Kind.WEIGHT && range < support.count() && support.begin(range) < end;
                    range++) {
                position.scale(
                        (float) (1 - learningRate * rate),
                        Math.max(begin, support.begin(range)),
                        Math.min(end, support.end(range)));
            }
            begin = end;
        }
    }
}
