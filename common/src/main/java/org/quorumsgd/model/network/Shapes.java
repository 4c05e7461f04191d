package org.quorumsgd.model.network;

import java.util.List;
import java.util.stream.Collectors;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.model.features.Input;

/** Checks and arithmetic on the shapes of one example. */
public final class Shapes {
    private Shapes() {}

    /** Returns the three extents with which networks from a file get an input. A table's row has [features, 1, 1]. */
    public static List<Integer> asImage(Input.Floats input) {
        return input.shape().size() == 3 ? input.shape() : List.of(input.size(), 1, 1);
    }

    /** Returns those extents for a message, such as {@code 3 x 32 x 32}. */
    public static String text(Input.Floats input) {
        return asImage(input).stream().map(String::valueOf).collect(Collectors.joining(" x "));
    }

    /** Returns the number of values as a double, because a description may claim more than a long holds. */
    static double size(List<Integer> shape) {
        return shape.stream().mapToDouble(Integer::doubleValue).reduce(1, (a, b) -> a * b);
    }

    static List<Integer> only(List<List<Integer>> inputs) {
        require(inputs.size() == 1, inputs, "one input");
        return inputs.get(0);
    }

    /** Returns the length of the only input, which must be a vector. */
    static int vector(List<List<Integer>> inputs) {
        require(only(inputs).size() == 1, inputs, "a vector");
        return inputs.get(0).get(0);
    }

    /** Returns the shape of the only input, which must be an image. */
    static List<Integer> image(List<List<Integer>> inputs) {
        require(only(inputs).size() == 3, inputs, "channels, height and width");
        return inputs.get(0);
    }

    /** Returns the shape that a square window gives as it slides over an image: floor((side + 2 padding - kernel) / stride) + 1. */
    static List<Integer> windows(List<Integer> image, int channels, int kernel, int stride, int padding) {
        require(
                kernel >= 1 && stride >= 1 && padding >= 0,
                "kernel " + kernel + ", stride " + stride + ", padding " + padding,
                "a positive kernel and stride, and no negative padding");
        return List.of(
                channels,
                Math.floorDiv(image.get(1) + 2 * padding - kernel, stride) + 1,
                Math.floorDiv(image.get(2) + 2 * padding - kernel, stride) + 1);
    }

    static void require(boolean condition, Object value, String expected) {
        if (!condition) {
            throw new Mismatch(value + " (expected " + expected + ")");
        }
    }

    /** An operation does not fit its inputs. */
    static final class Mismatch extends IllegalArgumentException {
        private static final long serialVersionUID = 1L;

        private Mismatch(String message) {
            super(message);
        }

        InvalidInputException at(String node) {
            return InvalidInputException.of("Invalid layer " + node + ": " + getMessage());
        }
    }
}
