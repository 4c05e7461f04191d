package org.quorumsgd.model.learning;

import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.Residence;
import org.quorumsgd.model.network.MonotoneWeights;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.vector.Vector;

/** A network that computes with the {@link MonotoneWeights} of its parameters.  */
public record MonotoneNetwork(Network network, MonotoneWeights constraints) implements ForwardingNetwork {

    @Override
    public NetworkComputation open(NetworkLoss loss) {
        return new Computation(network.open(loss), constraints);
    }

    private record Computation(NetworkComputation inner, MonotoneWeights constraints) implements NetworkComputation {
        @Override
        public double gradient(ExampleBatch batch, long key, Vector parameters, Vector statistics, Vector gradient) {
            return inner.monotoneGradient(constraints, batch, key, parameters, statistics, gradient);
        }

        @Override
        public Residence residence() {
            return inner.residence();
        }

        @Override
        public void load(Model model) {
            inner.load(new Model(constraints.weights(model.parameters()), model.statistics()));
        }

        @Override
        public void unload() {
            inner.unload();
        }

        @Override
        public float[] outputs(ExampleBatch batch, long key) {
            return inner.outputs(batch, key);
        }

        @Override
        public float[] recalibratedStatistics(Iterable<ExampleBatch> batches) {
            return inner.recalibratedStatistics(batches);
        }

        @Override
        public void close() {
            inner.close();
        }
    }
}
