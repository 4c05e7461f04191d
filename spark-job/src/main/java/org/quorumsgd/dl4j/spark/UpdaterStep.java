package org.quorumsgd.dl4j.spark;

import org.quorumsgd.optimise.Memory;
import org.quorumsgd.optimise.Optimiser;
import org.quorumsgd.schedule.Schedule;
import org.quorumsgd.vector.Vector;

/**
 * x' = x - f u, where the network's own updater has made the update u, learning rate included, of the gradient, and f is the round's factor on that rate.
 *
 * @param ownRate the rate without the factor
 */
record UpdaterStep(Schedule ownRate) implements Optimiser {
    @Override
    public Vector gradientPoint(Vector position, Vector velocity) {
        return position;
    }

    @Override
    public boolean keepsVelocity() {
        return false;
    }

    @Override
    public void step(Vector position, Memory memory, Vector update, double learningRate) {
        double own = ownRate.at(memory.steps());
        position.axpy(own > 0 ? (float) (-learningRate / own) : -1, update);
    }
}
