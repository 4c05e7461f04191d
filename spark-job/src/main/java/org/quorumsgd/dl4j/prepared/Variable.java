package org.quorumsgd.dl4j.prepared;

/** Numbers, and the derivative by them of the loss summed over a batch. */
record Variable(Tensor value, Tensor gradient) {
    Variable rows() {
        return new Variable(value.rows(), gradient.rows());
    }
}
