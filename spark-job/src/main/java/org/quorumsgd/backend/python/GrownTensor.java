package org.quorumsgd.backend.python;

import java.nio.FloatBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.quorumsgd.run.Safetensors;

/** The shapes of a tensor that has become smaller along no axis. Each earlier value keeps its indices. */
record GrownTensor(List<Integer> before, List<Integer> after) {
    /** For padding, masks and the like. */
    private static final int MOST_SPARE_ROWS = 3;

    /** Returns such tensors by their names. */
    static Map<String, GrownTensor> between(List<Safetensors.Tensor> earlier, List<Safetensors.Tensor> later) {
        Map<String, List<Integer>> shapes = new HashMap<>();
        earlier.forEach(tensor -> shapes.put(tensor.name(), tensor.shape()));
        Map<String, GrownTensor> grown = new HashMap<>();
        for (Safetensors.Tensor tensor : later) {
            List<Integer> before = shapes.get(tensor.name());
            List<Integer> after = tensor.shape();
            if (before != null
                    && before.size() == after.size()
                    && IntStream.range(0, after.size()).allMatch(axis -> before.get(axis) <= after.get(axis))) {
                grown.put(tensor.name(), new GrownTensor(before, after));
            }
        }
        return grown;
    }

    /** Returns whether it has grown along another axis than the first. */
    boolean isWider() {
        return IntStream.range(1, after.size()).anyMatch(axis -> after.get(axis) > before.get(axis));
    }

    /** Returns whether its rows have grown as those of two or all vocabularies together, given their earlier and later sizes. */
    boolean joins(Map<String, Integer> earlier, Map<String, Integer> later) {
        Predicate<Set<String>> fits = names -> {
            int spare = before.get(0) - total(earlier, names);
            return spare >= 0 && spare <= MOST_SPARE_ROWS && after.get(0) == total(later, names) + spare;
        };
        Set<String> all = later.keySet();
        return !before.isEmpty()
                && before.get(0) < after.get(0)
                && all.stream().noneMatch(name -> fits.test(Set.of(name)))
                && (fits.test(all)
                        || all.stream()
                                .anyMatch(one -> all.stream()
                                        .anyMatch(other -> !one.equals(other) && fits.test(Set.of(one, other)))));
    }

    private static int total(Map<String, Integer> sizes, Set<String> names) {
        return names.stream().mapToInt(name -> sizes.getOrDefault(name, 0)).sum();
    }

    /**
     * Hands on consecutive earlier values in pieces, each with its place in the grown tensor.
     *
     * @param begin the earlier place of the first
     * @param width the floats that make up one value
     */
    void place(int begin, float[] values, int width, BiConsumer<Integer, FloatBuffer> target) {
        int run = unbrokenLength();
        int end = begin + values.length / width;
        for (int at = begin; at < end; ) {
            int length = Math.min(end - at, run - at % run);
            target.accept(
                    placeOf(at),
                    FloatBuffer.wrap(values, width * (at - begin), width * length)
                            .slice());
            at += length;
        }
    }

    /** Returns how many earlier values stay next to each other. */
    private int unbrokenLength() {
        int length = 1;
        for (int axis = before.size() - 1; axis >= 0; axis--) {
            length *= before.get(axis);
            if (!before.get(axis).equals(after.get(axis))) {
                break;
            }
        }
        return length;
    }

    private int placeOf(int earlier) {
        int place = 0;
        int stride = 1;
        int rest = earlier;
        for (int axis = before.size() - 1; axis >= 0; axis--) {
            place += rest % before.get(axis) * stride;
            rest /= before.get(axis);
            stride *= after.get(axis);
        }
        return place;
    }
}
