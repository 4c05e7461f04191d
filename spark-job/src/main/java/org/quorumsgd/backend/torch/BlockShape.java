package org.quorumsgd.backend.torch;

import java.io.Serializable;
import java.util.List;
import org.quorumsgd.agent.ParameterBlock;

/**
 * One array of a TorchScript module.
 *
 * @param name as the module calls it, such as {@code features.0.weight}
 * @param shape as libtorch has it, in row-major order
 */
record BlockShape(String name, Kind kind, List<Long> shape) implements Serializable {
    enum Kind {
        /** Trained. */
        PARAMETER,
        /** A trained parameter that the penalty shrinks. */
        WEIGHT,
        /** In the parameter vector and left as it is: its gradient is 0. */
        FROZEN,
        /** A running statistic of batch norm. */
        STATISTIC
    }

    static BlockShape weight(String name, long... shape) {
        return new BlockShape(name, Kind.WEIGHT, boxed(shape));
    }

    static BlockShape parameter(String name, long... shape) {
        return new BlockShape(name, Kind.PARAMETER, boxed(shape));
    }

    static BlockShape frozen(String name, long... shape) {
        return new BlockShape(name, Kind.FROZEN, boxed(shape));
    }

    static BlockShape statistic(String name, long... shape) {
        return new BlockShape(name, Kind.STATISTIC, boxed(shape));
    }

    private static List<Long> boxed(long[] shape) {
        return java.util.Arrays.stream(shape).boxed().toList();
    }

    /** The same in the flat parameter vector. */
    ParameterBlock named(String unique) {
        return new ParameterBlock(
                unique,
                length(),
                kind == Kind.WEIGHT ? ParameterBlock.Kind.WEIGHT : ParameterBlock.Kind.OTHER,
                0,
                shape.stream().map(Long::intValue).toList());
    }

    boolean isStatistic() {
        return kind == Kind.STATISTIC;
    }

    int length() {
        return Math.toIntExact(shape.stream().reduce(1L, Math::multiplyExact));
    }

    long[] extents() {
        return shape.stream().mapToLong(Long::longValue).toArray();
    }
}
