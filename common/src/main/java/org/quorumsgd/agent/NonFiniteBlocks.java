package org.quorumsgd.agent;

import java.util.ArrayList;
import java.util.List;
import org.quorumsgd.vector.Slices;
import org.quorumsgd.vector.Vector;

/** Names the blocks of a model that hold a value which is not finite. Looked up only when something is not. */
final class NonFiniteBlocks {
    private static final int MOST_NAMED = 3;

    private NonFiniteBlocks() {}

    /**
     * The blocks in words, in the model's order.
     *
     * @param vector shape (n,)
     * @param blocks whose lengths add up to n
     * @return such as "not finite in 0_W, 0_b"; empty where every value is finite
     */
    static String of(Vector vector, List<ParameterBlock> blocks) {
        float[] values = {};
        List<String> names = new ArrayList<>();
        int begin = 0;
        for (ParameterBlock block : blocks) {
            int end = begin + block.length();
            boolean finite = true;
            for (int i = begin; i < end; i++) {
                if (i % Slices.LENGTH == 0) {
                    values = Slices.of(vector, i / Slices.LENGTH);
                }
                finite &= Float.isFinite(values[i % Slices.LENGTH]);
            }
            if (!finite) {
                names.add(block.name());
            }
            begin = end;
        }
        if (names.isEmpty()) {
            return "";
        }
        int others = names.size() - MOST_NAMED;
        String named = String.join(", ", names.subList(0, Math.min(MOST_NAMED, names.size())));
        return "not finite in " + named
                + (others > 0 ? " and " + others + " more of " + blocks.size() + " blocks" : "");
    }
}
