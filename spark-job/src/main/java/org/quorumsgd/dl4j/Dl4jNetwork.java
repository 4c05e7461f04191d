package org.quorumsgd.dl4j;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import org.deeplearning4j.nn.conf.MultiLayerConfiguration;
import org.deeplearning4j.nn.multilayer.MultiLayerNetwork;
import org.deeplearning4j.util.ModelSerializer;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.config.BatchNormEvaluation;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.StartPoint;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.learning.Network;
import org.quorumsgd.model.learning.NetworkComputation;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.random.Purpose;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Vector;

/**
 * A Deeplearning4j network.
 *
 * @param dimension n, the number of trained parameters
 * @param json its configuration
 * @param input the shape of an example
 * @param streams of where agents start
 */
public record Dl4jNetwork(
        int dimension,
        String json,
        Input.Floats input,
        RandomStreams streams,
        StartPoint start,
        BatchNormEvaluation batchNormEvaluation)
        implements Network {
    /** Returns the network with the settings of a run. */
    public static Dl4jNetwork of(Configuration configuration, int dimension, String json, Input.Floats input) {
        return new Dl4jNetwork(
                dimension,
                json,
                input,
                new RandomStreams(configuration.value(Keys.SEED)),
                configuration.value(Keys.START),
                configuration.value(Keys.MODEL_BATCH_NORM_EVALUATION));
    }

    @Override
    public List<ParameterBlock> blocks() {
        Dl4jAcceleration.enable();
        return ParameterLayout.of(json).parameters();
    }

    @Override
    public AgentState start(int agent) {
        Dl4jAcceleration.enable();
        int drawnFor = start == StartPoint.COMMON ? 0 : agent;
        MultiLayerConfiguration configuration = configuration();
        float[] flat = InitialParameters.draw(configuration, streams.key(Purpose.START, drawnFor, 0));
        ParameterLayout layout = ParameterLayout.of(json);
        float[] position = new float[layout.count(ParameterLayout.Kind.PARAMETER)];
        float[] statistics = new float[layout.count(ParameterLayout.Kind.STATISTIC)];
        layout.split(flat, position, statistics);
        return new AgentState(
                agent,
                0,
                HeapVector.owning(position),
                HeapVector.zeros(position.length),
                HeapVector.owning(statistics));
    }

    @Override
    public String device() {
        return Dl4jAcceleration.enable().device();
    }

    @Override
    public String enable() {
        return Dl4jAcceleration.enable().line();
    }

    @Override
    public NetworkComputation open(NetworkLoss loss) {
        return PreparedComputation.of(this, loss).orElseGet(() -> openLayers(loss));
    }

    /** By Deeplearning4j's own layers, which can do any network. */
    public NetworkComputation openLayers(NetworkLoss loss) {
        Dl4jAcceleration.enable();
        return new Dl4jComputation(configuration(), input, loss, batchNormEvaluation);
    }

    /** Writes a model in Deeplearning4j's own format, to be read back by its {@code ModelSerializer}. */
    public void writeModel(OutputStream out, Vector parameters, Vector statistics) throws IOException {
        Dl4jAcceleration.enable();
        MultiLayerNetwork model = new MultiLayerNetwork(configuration());
        Temporaries.keptDuring(model::init);
        ParameterLayout layout = ParameterLayout.of(model);
        float[] flat = new float[layout.length()];
        layout.join(parameters.hostValues(), statistics.hostValues(), flat);
        HostTransfer.write(flat, model.params());
        ModelSerializer.writeModel(model, out, false);
        NativeMemory.free(model);
    }

    MultiLayerConfiguration configuration() {
        return MultiLayerConfiguration.fromJson(json);
    }
}
