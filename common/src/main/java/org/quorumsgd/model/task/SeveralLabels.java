package org.quorumsgd.model.task;

/** What backends train by when an example has several labels, each with the same loss and with outputs of its own. */
record SeveralLabels(NetworkLoss ofLabel, int labels) implements NetworkLoss {
    @Override
    public int outputs() {
        return labels * ofLabel.outputs();
    }

    @Override
    public double of(float[] outputs, int first, float target, float[] gradient) {
        return ofLabel.of(outputs, first, target, gradient);
    }

    @Override
    public Link link() {
        return ofLabel.link();
    }
}
