package org.quorumsgd.model.network;

import java.io.Serializable;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.vector.HeapVector;

/**
 * The description of a network. The last node gives its output, a vector of logits or numbers. Its n trained parameters lie in one flat
 * vector and its m running statistics in another, both in the order of the nodes.
 *
 * <p>The methods derive their results on each call, so a backend asks once and keeps them.
 *
 * @param nodes the operations, each after those whose outputs it takes
 */
public record Architecture(List<Input> inputs, List<Node> nodes) implements Serializable {
    /** A step updates all rows of an embedding that has at most so many. On a text's 16,384 hashed words, sparse updates cost accuracy. */
    private static final int MOST_DENSELY_UPDATED = 1 << 15;

    /** @throws InvalidInputException if the nodes do not fit together */
    public Architecture {
        inputs = List.copyOf(inputs);
        nodes = List.copyOf(nodes);
        List<Layer> layers = layers(inputs, nodes);
        if (layers.isEmpty() || layers.get(layers.size() - 1).shape().size() != 1) {
            throw InvalidInputException.of("Invalid network: " + layers.size()
                    + " layers that end in no vector (expected a last layer that gives a vector)");
        }
    }

    public static ArchitectureBuilder builder(List<Input> inputs) {
        return new ArchitectureBuilder(inputs);
    }

    /** Returns the nodes with their shapes and arrays. */
    public List<Layer> layers() {
        return layers(inputs, nodes);
    }

    private static List<Layer> layers(List<Input> inputs, List<Node> nodes) {
        Layout layout = new Layout(inputs);
        nodes.forEach(layout::add);
        return layout.layers();
    }

    /** Returns the length of the output for one example. */
    public int outputs() {
        return layers().get(nodes.size() - 1).size();
    }

    /** Returns all arrays, including running statistics, in the order of the nodes. */
    public List<ParameterSpec> parameters() {
        return layers().stream().flatMap(layer -> layer.parameters().stream()).toList();
    }

    /**
     * Returns the arrays that the L2 penalty applies to. These are all weights, or only those of the gated embeddings if there are any:
     * there the penalty works through the gates to select columns, and on the hidden layers it would only cost accuracy.
     * Large embeddings are never among them, because a penalty would give every row a gradient.
     */
    public List<ParameterSpec> penalized() {
        List<ParameterSpec> gated = layers().stream()
                .filter(layer -> layer.op() instanceof Op.GatedEmbedding)
                .map(layer -> layer.parameter("weight"))
                .toList();
        Set<ParameterSpec> sparse = sparselyUpdated();
        return gated.isEmpty()
                ? parameters().stream()
                        .filter(spec -> spec.kind() == ParameterSpec.Kind.WEIGHT && !sparse.contains(spec))
                        .toList()
                : gated;
    }

    private Set<ParameterSpec> sparselyUpdated() {
        return layers().stream()
                .filter(layer -> layer.op() instanceof Op.Embedding)
                .map(layer -> layer.parameter("weight"))
                .filter(spec -> spec.shape().get(0) > MOST_DENSELY_UPDATED)
                .collect(Collectors.toSet());
    }

    /** Returns n, the number of trained parameters. */
    public int parameterCount() {
        return count(false);
    }

    /** Returns m, the number of running statistics. */
    public int statisticCount() {
        return count(true);
    }

    private int count(boolean statistics) {
        return parameters().stream()
                .filter(spec -> spec.isStatistic() == statistics)
                .mapToInt(ParameterSpec::length)
                .sum();
    }

    /** Returns the arrays of the parameter vector as optimizers see them. */
    public List<ParameterBlock> blocks() {
        Set<ParameterSpec> sparse = sparselyUpdated();
        return parameters().stream()
                .filter(spec -> !spec.isStatistic())
                .map(spec -> new ParameterBlock(
                        spec.name(),
                        spec.length(),
                        spec.kind() == ParameterSpec.Kind.WEIGHT
                                ? ParameterBlock.Kind.WEIGHT
                                : ParameterBlock.Kind.OTHER,
                        sparse.contains(spec) ? spec.shape().get(1) : 0,
                        spec.shape()))
                .toList();
    }

    /**
     * Draws initial parameters and statistics. Each array has its own random stream, named by the key and the array's name, so its values
     * do not depend on the other layers.
     *
     * @param key a key from {@link RandomStreams#key}
     */
    public Model initialModel(long key) {
        float[] parameters = new float[parameterCount()];
        float[] statistics = new float[statisticCount()];
        for (ParameterSpec spec : parameters()) {
            long ofArray = spec.name().chars().asLongStream().reduce(key, RandomStreams::absorb);
            spec.initializer()
                    .fill(
                            spec.isStatistic() ? statistics : parameters,
                            spec.offset(),
                            spec.offset() + spec.length(),
                            RandomStreams.ofKey(ofArray));
        }
        return new Model(HeapVector.owning(parameters), HeapVector.owning(statistics));
    }

    /** Returns the sizes from which memory and work are estimated. */
    public NetworkSize size() {
        double activations = Shapes.size(Input.dense(inputs).shape());
        double columns = 0;
        double multiplyAdds = 0;
        for (Layer layer : layers()) {
            Op op = layer.op();
            double work = op.multiplyAdds(layer.inputShapes().get(0), layer.shape());
            multiplyAdds += work;
            if (op instanceof Op.Conv2d convolution) {
                columns = Math.max(columns, work / convolution.channels());
            }
            // NetworkSize counts three arrays for each output, which covers the activation and dropout that follow it.
            if (!(op instanceof Op.Activation || op instanceof Op.Dropout || op instanceof Op.Flatten)) {
                activations += Shapes.size(layer.shape());
            }
        }
        return new NetworkSize((double) parameterCount() + statisticCount(), activations, columns, multiplyAdds);
    }
}
