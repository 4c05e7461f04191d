package org.quorumsgd.dl4j.prepared;

import java.nio.FloatBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/** The steps of a network for batches of one size, there and back, as its stages have recorded them. */
final class Tape {
    /** What a pass is for. */
    enum Mode {
        TRAINING,
        BATCH_STATISTICS,
        RUNNING_STATISTICS
    }

    /** (lambda / 2) |w|^2 on weights that begin at an offset of the parameters. */
    record Penalty(Tensor weights, int offset, double lambda) {}

    private final Arena arena;
    private final FloatBuffer parameters;
    private final FloatBuffer gradient;
    private final FloatBuffer statistics;
    private final List<Consumer<Mode>> there = new ArrayList<>();
    private final Deque<Runnable> back = new ArrayDeque<>();
    private final List<Penalty> penalties = new ArrayList<>();
    private int pieces;

    Tape(Arena arena, FloatBuffer parameters, FloatBuffer gradient, FloatBuffer statistics) {
        this.arena = arena;
        this.parameters = parameters.duplicate();
        this.gradient = gradient.duplicate();
        this.statistics = statistics.duplicate();
    }

    /** Its numbers last through one pass. */
    Tensor scratch(char order, long... shape) {
        return Tensor.over(arena.piece(pieces++, Tensor.length(shape)), order, shape);
    }

    Variable activations(long... shape) {
        return new Variable(scratch('c', shape), scratch('c', shape));
    }

    /** The next block of the parameters. */
    Variable parameters(int length) {
        return weights(0, 'c', length);
    }

    /** The same with a shape and a penalty. */
    Variable weights(double lambda, char order, long... shape) {
        int offset = parameters.position();
        Variable block = new Variable(next(parameters, order, shape), next(gradient, order, shape));
        if (lambda != 0) {
            penalties.add(new Penalty(block.value(), offset, lambda));
        }
        return block;
    }

    /** The next block of the running statistics. */
    Tensor statistics(int length) {
        return next(statistics, 'c', length);
    }

    private static Tensor next(FloatBuffer flat, char order, long... shape) {
        FloatBuffer block = flat.slice(flat.position(), Tensor.length(shape));
        flat.position(flat.position() + block.capacity());
        return Tensor.over(block, order, shape);
    }

    /** Whether anything so far is trained, so that the gradient of what it gives is of use. */
    boolean hasParameters() {
        return parameters.position() > 0;
    }

    List<Penalty> penalties() {
        return penalties;
    }

    void there(Consumer<Mode> step) {
        there.add(step);
    }

    void back(Runnable step) {
        back.addFirst(step);
    }

    void forward(Mode mode) {
        there.forEach(step -> step.accept(mode));
    }

    void backward() {
        back.forEach(Runnable::run);
    }
}
