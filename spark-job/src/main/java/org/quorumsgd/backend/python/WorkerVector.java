package org.quorumsgd.backend.python;

import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Vector;

/** A vector that is a tensor on a worker's device, known here by its number. The operations are those of {@code vectors.py}. */
final class WorkerVector implements Vector {
    private final WorkerResidence home;
    private final Worker worker;
    private final long number;
    private final int length;
    private boolean freed;

    WorkerVector(WorkerResidence home, Worker worker, long number, int length) {
        this.home = home;
        this.worker = worker;
        this.number = number;
        this.length = length;
    }

    long number() {
        return number;
    }

    WorkerResidence home() {
        return home;
    }

    @Override
    public int length() {
        return length;
    }

    @Override
    public Vector copy() {
        return home.copyOf(this);
    }

    @Override
    public Vector zeros() {
        return home.zeros(length);
    }

    @Override
    public void assign(float[] values) {
        assign(HeapVector.owning(values));
    }

    @Override
    public void assign(Vector x) {
        worker.send("assign", number, operand(x));
    }

    @Override
    public void scale(float a) {
        scale(a, 0, length);
    }

    @Override
    public void scale(float a, int begin, int end) {
        worker.send("scale", number, a, begin, end);
    }

    @Override
    public void axpy(float a, Vector x) {
        worker.send("axpy", number, a, operand(x));
    }

    @Override
    public void rebase(Vector before, Vector after) {
        worker.send("rebase", number, operand(before), operand(after));
    }

    @Override
    public void axpby(float a, Vector x, float b) {
        worker.send("axpby", number, a, operand(x), b);
    }

    @Override
    public void addSquares(float a, Vector x, float b) {
        worker.send("add_squares", number, a, operand(x), b);
    }

    @Override
    public void addOverRoots(float a, Vector x, Vector squares, float epsilon) {
        worker.send("add_over_roots", number, a, operand(x), operand(squares), epsilon);
    }

    @Override
    public void moveTowards(Vector target, float a) {
        worker.send("pull", number, operand(target), a);
    }

    @Override
    public double dot(Vector x) {
        return worker.ask(Double.class, "dot", number, operand(x));
    }

    @Override
    public double squaredDistance(Vector x) {
        return worker.ask(Double.class, "squared_distance", number, operand(x));
    }

    /** A freed vector equals none: a gradient that was started early may still refer to one. */
    @Override
    public boolean sameBits(Vector x) {
        return !freed && length == x.length() && worker.ask(Boolean.class, "same_bits", number, operand(x));
    }

    @Override
    public float[] hostValues() {
        return length == 0
                ? new float[0]
                : home.crossed(HeapVector.owning(worker.ask(float[].class, "values", number)))
                        .hostValues();
    }

    @Override
    public void free() {
        if (!freed) {
            freed = true;
            worker.send("free", number);
        }
    }

    private Object operand(Vector x) {
        if (x.length() != length) {
            throw new IllegalArgumentException("Invalid length: " + x.length() + " (expected " + length + ")");
        }
        return home.operand(x);
    }
}
