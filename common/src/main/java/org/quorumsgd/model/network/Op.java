package org.quorumsgd.model.network;

import static org.quorumsgd.model.network.ParameterSpec.Kind.OTHER;
import static org.quorumsgd.model.network.ParameterSpec.Kind.STATISTIC;
import static org.quorumsgd.model.network.ParameterSpec.Kind.WEIGHT;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * An operation of a network. Shapes are those of one example. An operation that PyTorch has under the same name computes the same.
 *
 * <p>A new operation is a record here and a branch in each of {@code backend.torch.TorchOps} and {@code backend.onnx.OnnxOps}. The names of the records
 * and of their components are part of {@code model.json}.
 */
public sealed interface Op extends Serializable {
    /** Returns the shape of the output, and checks that the inputs fit. By default it is the shape of the only input. */
    default List<Integer> shape(List<List<Integer>> inputs) {
        return Shapes.only(inputs);
    }

    /** Returns whether the operation takes an input of indices or a sparse input, and not dense values. */
    default boolean takesEntries() {
        return false;
    }

    /** Returns the arrays in the order of the flat vectors, given the shape of the first input. */
    default List<ParameterSpec> parameters(List<Integer> input) {
        return List.of();
    }

    /** Returns the multiply-adds for one example, given the shapes of the first input and of the output. */
    default double multiplyAdds(List<Integer> input, List<Integer> output) {
        return 0;
    }

    /** A fully connected layer y = W x + b, with W of shape [outputs, inputs]. */
    record Linear(int outputs, Initializer weight, Initializer bias) implements Op {
        @Override
        public List<Integer> shape(List<List<Integer>> inputs) {
            Shapes.vector(inputs);
            return List.of(outputs);
        }

        @Override
        public List<ParameterSpec> parameters(List<Integer> input) {
            return List.of(
                    ParameterSpec.of("weight", WEIGHT, weight, outputs, input.get(0)),
                    ParameterSpec.of("bias", OTHER, bias, outputs));
        }

        @Override
        public double multiplyAdds(List<Integer> input, List<Integer> output) {
            return Shapes.size(input) * outputs;
        }
    }

    /**
     * A convolution with a square kernel. Its bias, which starts at 0, comes before its weights [channels, input channels, kernel, kernel].
     *
     * @param padding the zeros on each side of the image
     */
    record Conv2d(int channels, int kernel, int stride, int padding, Initializer weight) implements Op {
        @Override
        public List<Integer> shape(List<List<Integer>> inputs) {
            return Shapes.windows(Shapes.image(inputs), channels, kernel, stride, padding);
        }

        @Override
        public List<ParameterSpec> parameters(List<Integer> input) {
            return List.of(
                    ParameterSpec.of("bias", OTHER, Initializer.ZERO, channels),
                    ParameterSpec.of("weight", WEIGHT, weight, channels, input.get(0), kernel, kernel));
        }

        @Override
        public double multiplyAdds(List<Integer> input, List<Integer> output) {
            return Shapes.size(output) * input.get(0) * kernel * kernel;
        }
    }

    /** Batch normalization of each channel or feature: weight (x - mean) / sqrt(variance + epsilon) + bias (Ioffe and Szegedy 2015). */
    record BatchNorm() implements Op {
        public static final double EPSILON = 1e-5;

        @Override
        public List<ParameterSpec> parameters(List<Integer> input) {
            int channels = input.get(0);
            return List.of(
                    ParameterSpec.of("weight", OTHER, Initializer.ONE, channels),
                    ParameterSpec.of("bias", OTHER, Initializer.ZERO, channels),
                    ParameterSpec.of("running_mean", STATISTIC, Initializer.ZERO, channels),
                    ParameterSpec.of("running_var", STATISTIC, Initializer.ONE, channels));
        }
    }

    /**
     * The sum of value x W[index] over the entries of an input of indices or of a sparse input, with W of shape [cardinality, width]. An
     * example without entries gives zeros. This is PyTorch's {@code EmbeddingBag} with {@code mode="sum"}.
     */
    record Embedding(int width, Initializer weight) implements Op {
        @Override
        public boolean takesEntries() {
            return true;
        }

        @Override
        public List<Integer> shape(List<List<Integer>> inputs) {
            Shapes.vector(inputs);
            return List.of(width);
        }

        @Override
        public List<ParameterSpec> parameters(List<Integer> input) {
            return List.of(ParameterSpec.of("weight", WEIGHT, weight, input.get(0), width));
        }

        /** Counts one entry, because the description does not know how many an example has. */
        @Override
        public double multiplyAdds(List<Integer> input, List<Integer> output) {
            return width;
        }
    }

    /**
     * A learned factor for each feature of a vector: y_j = gain gate_j x_j. The gates start at 1 / gain, so the layer starts as the identity.
     *
     * @param gain how many times faster than other parameters the factors move under Adam
     */
    record Gate(double gain) implements Op {
        @Override
        public List<Integer> shape(List<List<Integer>> inputs) {
            Shapes.require(gain > 0, "gain " + gain, "a positive number");
            return List.of(Shapes.vector(inputs));
        }

        @Override
        public List<ParameterSpec> parameters(List<Integer> input) {
            return List.of(ParameterSpec.of("gate", OTHER, Initializer.constant(1 / gain), input.get(0)));
        }
    }

    /**
     * An {@link Embedding} with a {@link Gate} for each group of indices: the sum of value x gain x gate[group of index] x W[index].
     *
     * @param groups the sizes of consecutive ranges of indices, which add up to the input's dimension
     */
    record GatedEmbedding(int width, List<Integer> groups, double gain, Initializer weight) implements Op {
        public GatedEmbedding {
            groups = List.copyOf(groups);
        }

        @Override
        public boolean takesEntries() {
            return true;
        }

        @Override
        public List<Integer> shape(List<List<Integer>> inputs) {
            int dimension = Shapes.vector(inputs);
            Shapes.require(gain > 0, "gain " + gain, "a positive number");
            Shapes.require(
                    groups.stream().allMatch(size -> size > 0)
                            && groups.stream().mapToLong(Integer::longValue).sum() == dimension,
                    "groups " + groups,
                    "positive sizes that add up to " + dimension);
            return List.of(width);
        }

        @Override
        public List<ParameterSpec> parameters(List<Integer> input) {
            return List.of(
                    ParameterSpec.of("weight", WEIGHT, weight, input.get(0), width),
                    ParameterSpec.of("gate", OTHER, Initializer.constant(1 / gain), groups.size()));
        }

        /** Counts one entry for each group. */
        @Override
        public double multiplyAdds(List<Integer> input, List<Integer> output) {
            return (double) width * groups.size();
        }

        /** Returns the group of each index. */
        public int[] groupOfIndex() {
            return IntStream.range(0, groups.size())
                    .flatMap(group -> IntStream.range(0, groups.get(group)).map(index -> group))
                    .toArray();
        }
    }

    /** A function of each value. */
    record Activation(Function function) implements Op {
        public static final Activation RELU = new Activation(Function.RELU);
        public static final Activation SILU = new Activation(Function.SILU);

        /** The function. */
        public enum Function {
            /** max(x, 0). */
            RELU,
            /** x / (1 + exp(-x)). */
            SILU
        }
    }

    /** The maximum of each square window. Rows and columns that fill no window are left out. */
    record MaxPool(int kernel, int stride, int padding) implements Op {
        @Override
        public List<Integer> shape(List<List<Integer>> inputs) {
            List<Integer> image = Shapes.image(inputs);
            Shapes.require(padding <= kernel / 2, "padding " + padding, "at most half the kernel");
            return Shapes.windows(image, image.get(0), kernel, stride, padding);
        }
    }

    /** The mean of each channel of an image, as a vector. */
    record GlobalAveragePool() implements Op {
        @Override
        public List<Integer> shape(List<List<Integer>> inputs) {
            return List.of(Shapes.image(inputs).get(0));
        }
    }

    /** In training, sets each value to 0 with this probability and divides the others by 1 - probability. */
    record Dropout(double probability) implements Op {
        @Override
        public List<Integer> shape(List<List<Integer>> inputs) {
            Shapes.require(probability >= 0 && probability < 1, probability, "a probability in [0, 1)");
            return Shapes.only(inputs);
        }
    }

    /** The sum of inputs of one shape, added in their order. */
    record Add() implements Op {
        @Override
        public List<Integer> shape(List<List<Integer>> inputs) {
            Shapes.require(inputs.stream().distinct().count() == 1, inputs, "inputs of one shape");
            return inputs.get(0);
        }
    }

    /** The inputs joined along their first axis, which holds features or channels. */
    record Concat() implements Op {
        @Override
        public List<Integer> shape(List<List<Integer>> inputs) {
            long rests = inputs.stream()
                    .map(shape -> shape.subList(1, shape.size()))
                    .distinct()
                    .count();
            Shapes.require(rests == 1, inputs, "shapes that differ only in their first extent");
            List<Integer> shape = new ArrayList<>(inputs.get(0));
            shape.set(0, inputs.stream().mapToInt(each -> each.get(0)).sum());
            return List.copyOf(shape);
        }
    }

    /** The values as a vector, in row-major order. */
    record Flatten() implements Op {
        @Override
        public List<Integer> shape(List<List<Integer>> inputs) {
            return List.of((int) Shapes.size(Shapes.only(inputs)));
        }
    }
}
