package org.quorumsgd.dl4j;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.deeplearning4j.nn.conf.MultiLayerConfiguration;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.Model;
import org.quorumsgd.dl4j.prepared.Blueprint;
import org.quorumsgd.dl4j.prepared.PreparedNetwork;
import org.quorumsgd.model.learning.ExampleBatch;
import org.quorumsgd.model.learning.NetworkComputation;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.vector.Vector;

/** The numbers of {@link Dl4jComputation}, sooner. It leaves recalibration to that one, and batches too large for Java's buffers. */
final class PreparedComputation implements NetworkComputation {
    private static final Remembered<List<Object>, Optional<PreparedNetworks>> SHARED = new Remembered<>();

    private final Dl4jNetwork network;
    private final NetworkLoss loss;
    private final PreparedNetworks prepared;
    private final double largestBatch;
    private @Nullable NetworkComputation general;
    private @Nullable Model judged;
    private boolean closed;

    private PreparedComputation(Dl4jNetwork network, NetworkLoss loss, PreparedNetworks prepared) {
        this.network = network;
        this.loss = loss;
        this.prepared = prepared;
        this.largestBatch = PreparedNetwork.MOST_ACTIVATIONS
                / NetworkMemory.of(network.json(), network.input()).activations();
        prepared.join();
    }

    /** None for a network without a {@link Blueprint}, on a GPU, and without oneDNN. */
    static Optional<NetworkComputation> of(Dl4jNetwork network, NetworkLoss loss) {
        NativeReport library = Dl4jAcceleration.enable();
        if (!library.accelerated() || !library.device().equals(NativeReport.CPU)) {
            return Optional.empty();
        }
        return SHARED.of(List.of(network.json(), network.input()), () -> {
                    MultiLayerConfiguration layers = network.configuration();
                    return Blueprint.of(layers, FirstLayer.inputArrayShape(layers, network.input(), 1))
                            .map(PreparedNetworks::new);
                })
                .filter(prepared -> prepared.blueprint().trainsBy(loss))
                .map(prepared -> new PreparedComputation(network, loss, prepared));
    }

    @Override
    public double gradient(ExampleBatch batch, long key, Vector parameters, Vector statistics, Vector gradient) {
        return batch.size() > largestBatch
                ? general().gradient(batch, key, parameters, statistics, gradient)
                : prepared.use(one -> one.gradient(loss, batch, key, parameters, statistics, gradient));
    }

    @Override
    public void load(Model model) {
        judged = new Model(model.parameters(), model.statistics());
    }

    @Override
    public void unload() {
        judged = null;
    }

    @Override
    public float[] outputs(ExampleBatch batch, long key) {
        return batch.size() > largestBatch
                ? loadedGeneral().outputs(batch, key)
                : prepared.use(one -> one.outputs(judged(), batch, network.batchNormEvaluation()));
    }

    @Override
    public float[] recalibratedStatistics(Iterable<ExampleBatch> batches) {
        return loadedGeneral().recalibratedStatistics(batches);
    }

    private Model judged() {
        return Objects.requireNonNull(judged, "no model loaded");
    }

    private NetworkComputation loadedGeneral() {
        general().load(judged());
        return general();
    }

    private NetworkComputation general() {
        if (general == null) {
            general = network.openLayers(loss);
        }
        return general;
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            prepared.leave();
            if (general != null) {
                general.close();
            }
        }
    }
}
