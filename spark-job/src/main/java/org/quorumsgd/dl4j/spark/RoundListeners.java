package org.quorumsgd.dl4j.spark;

import java.util.Collection;
import java.util.List;
import org.deeplearning4j.nn.gradient.DefaultGradient;
import org.deeplearning4j.nn.gradient.Gradient;
import org.deeplearning4j.optimize.api.TrainingListener;
import org.quorumsgd.dl4j.TrainableNetwork;
import org.quorumsgd.ensemble.QuorumLoop;

/** The user's listeners, called in the driver. */
final class RoundListeners {
    private List<TrainingListener> listeners = List.of();

    void set(Collection<TrainingListener> listeners) {
        this.listeners = List.copyOf(listeners);
    }

    void epochStart(TrainableNetwork network) {
        listeners.forEach(listener -> listener.onEpochStart(network.network()));
    }

    void epochEnd(TrainableNetwork network) {
        listeners.forEach(listener -> listener.onEpochEnd(network.network()));
    }

    /**
     * Shows the network as it is reported after a round, with how far it came as the gradient.
     *
     * @param examples that the agents took in it
     */
    void roundDone(TrainableNetwork network, QuorumLoop loop, int examples) {
        if (listeners.isEmpty()) {
            return;
        }
        Gradient update = new DefaultGradient();
        network.network().paramTable().forEach((name, array) -> update.setGradientFor(name, array.dup()));
        network.setParameters(loop.reported());
        network.network()
                .paramTable()
                .forEach((name, array) -> update.getGradientFor(name).subi(array));
        network.setUpdate(update);
        network.takeCount(examples);
        listeners.forEach(listener -> listener.iterationDone(network.network(), network.iteration(), network.epoch()));
        network.release();
    }
}
