package org.quorumsgd.model.network;

import java.util.ArrayList;
import java.util.List;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.features.Preprocessing;

/**
 * The table preset: fully connected layers with ReLU, each followed by dropout. The first layer is the sum of a product with the dense
 * features and of the rows that the sparse inputs look up. An input with very many rows looks up a narrow embedding, which is then
 * multiplied. Each number and each categorical column has a learned gate. Together with the penalty on weights, the gates turn useless
 * columns off, as trees ignore them (the scaling layer of RealMLP: Holzm&uuml;ller, Grinsztajn and Steinwart 2024).
 */
final class TableNetwork {
    /** An input of a single column looks up rows of the first layer if it has at most so many. */
    private static final int MOST_WIDE_ROWS = 4096;

    private static final int EMBEDDING_WIDTH = 16;

    /** Gates learn so many times faster than weights. */
    private static final double GATE_GAIN = 5;

    /** Rows that training seldom sees stay near their initial values, which must therefore say little. */
    private static final Initializer EMBEDDING = Initializer.normal(0.01);

    private TableNetwork() {}

    static Architecture of(List<Input> inputs, List<Integer> hidden, double dropout, int outputs) {
        List<Integer> widths = new ArrayList<>(hidden);
        widths.add(outputs);
        ArchitectureBuilder net = Architecture.builder(inputs);
        String x = firstLayer(net, inputs, widths.get(0));
        for (int i = 1; i < widths.size(); i++) {
            x = net.dropout(dropout, net.add(Op.Activation.RELU, x));
            Op linear = new Op.Linear(widths.get(i), Initializer.xavier(net.width(x), widths.get(i)), Initializer.ZERO);
            x = net.add("fc" + (i + 1), linear, List.of(x));
        }
        return net.build();
    }

    private static String firstLayer(ArchitectureBuilder net, List<Input> inputs, int width) {
        int features = inputs.stream()
                .filter(input -> !isNarrow(input))
                .mapToInt(Input::size)
                .sum();
        Initializer weight = Initializer.xavier(features, width);
        List<String> terms = new ArrayList<>();
        for (Input input : inputs) {
            List<String> from = List.of(input.name());
            if (input instanceof Input.Floats) {
                String gated = net.add("input_gate", new Op.Gate(GATE_GAIN), from);
                terms.add(net.add("fc1", new Op.Linear(width, weight, Initializer.ZERO), List.of(gated)));
            } else if (isNarrow(input)) {
                String embedded =
                        net.add(input.name() + "_embedding", new Op.Embedding(EMBEDDING_WIDTH, EMBEDDING), from);
                Op widening = new Op.Linear(width, Initializer.xavier(EMBEDDING_WIDTH, width), Initializer.ZERO);
                terms.add(net.add(input.name() + "_fc", widening, List.of(embedded)));
            } else {
                terms.add(net.add(
                        input.name() + "_embedding",
                        new Op.GatedEmbedding(width, ((Input.Sparse) input).groups(), GATE_GAIN, weight),
                        from));
            }
        }
        return terms.size() == 1 ? terms.get(0) : net.add(new Op.Add(), terms.toArray(String[]::new));
    }

    private static boolean isNarrow(Input input) {
        return input instanceof Input.Indices
                || (input instanceof Input.Sparse
                        && !input.name().equals(Preprocessing.LOOKUPS)
                        && input.size() > MOST_WIDE_ROWS);
    }
}
