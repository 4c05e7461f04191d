package org.quorumsgd.backend.cpu;

import java.util.Arrays;
import java.util.List;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.agent.SparseGradient;
import org.quorumsgd.model.features.SparseRows;
import org.quorumsgd.model.learning.ExampleBatch;
import org.quorumsgd.model.learning.NetworkComputation;
import org.quorumsgd.model.learning.OutputGradient;
import org.quorumsgd.model.network.Architecture;
import org.quorumsgd.model.network.Layer;
import org.quorumsgd.model.network.Op;
import org.quorumsgd.model.network.ParameterSpec;
import org.quorumsgd.model.task.CrossEntropy;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Ranges;
import org.quorumsgd.vector.Vector;

/** Computes a network in plain Java. Its results have the same bits on every processor and JVM. */
final class JavaComputation implements NetworkComputation {
    private final NetworkLoss loss;
    private final double l2;
    private final Kernels kernels;
    private final Step network;
    private final List<ParameterSpec> weights;
    private final List<Layer> embeddings;

    /** The embeddings of which a step updates only the rows that it uses. */
    private final List<Layer> large;

    private float[] loaded = new float[0];

    /** @param l2 the coefficient c of the penalty c/2 |w|^2 on weights */
    JavaComputation(Architecture architecture, double l2, NetworkLoss loss, Kernels kernels) {
        this.loss = loss;
        this.l2 = l2;
        this.kernels = kernels;
        network = Steps.of(architecture);
        weights = architecture.penalized();
        embeddings = architecture.layers().stream()
                .filter(layer -> layer.op() instanceof Op.Embedding)
                .toList();
        List<String> sparse = architecture.blocks().stream()
                .filter(block -> block.sparseRow() > 0)
                .map(ParameterBlock::name)
                .toList();
        large = embeddings.stream()
                .filter(layer -> sparse.contains(layer.parameter("weight").name()))
                .toList();
    }

    @Override
    public double gradient(ExampleBatch batch, long key, Vector parameters, Vector statistics, Vector gradient) {
        embeddings.forEach(layer -> clear(layer, gradient));
        return backpropagate(batch, key, parameters, gradient);
    }

    @Override
    public SparseGradient sparseGradient(
            ExampleBatch batch, long key, Vector parameters, Vector statistics, Vector gradient) {
        embeddings.stream().filter(layer -> !large.contains(layer)).forEach(layer -> clear(layer, gradient));
        Ranges written = new Ranges();
        int end = 0;
        for (Layer layer : large) {
            ParameterSpec table = layer.parameter("weight");
            int width = layer.size();
            SparseRows rows = batch.inputs().sparse(layer.inputs().get(0)).unchained();
            written.add(end, table.offset());
            Arrays.stream(rows.indices(), 0, rows.begin(rows.rows()))
                    .sorted()
                    .distinct()
                    .forEachOrdered(
                            row -> written.add(table.offset() + row * width, table.offset() + (row + 1) * width));
            end = table.offset() + table.length();
        }
        written.add(end, gradient.length());
        return new SparseGradient(backpropagate(batch, key, parameters, gradient), written);
    }

    private static void clear(Layer embedding, Vector gradient) {
        ParameterSpec table = embedding.parameter("weight");
        Arrays.fill(gradient.hostValues(), table.offset(), table.offset() + table.length(), 0);
    }

    private double backpropagate(ExampleBatch batch, long key, Vector parameters, Vector gradient) {
        Step.Pass pass =
                new Step.Pass(batch.inputs(), batch.size(), parameters.hostValues(), kernels, RandomStreams.ofKey(key));
        OutputGradient ofOutputs = OutputGradient.of(loss, forward(pass), batch);
        float[] mean = ofOutputs.gradient();
        for (int j = 0; j < mean.length; j++) {
            mean[j] /= batch.size();
        }

        float[] found = ((HeapVector) gradient)
                .hostValues(); // the heap is this computation's residence, and the vector is ours to overwrite
        network.backward(pass, mean, found);
        return ofOutputs.lossSum() / batch.size() + (l2 == 0 ? 0 : addPenalty(pass.parameters(), found));
    }

    private double addPenalty(float[] parameters, float[] gradient) {
        double squares = 0;
        for (ParameterSpec spec : weights) {
            int end = spec.offset() + spec.length();
            float coefficient = (float) l2;
            squares += kernels.dot(parameters, spec.offset(), parameters, spec.offset(), spec.length());
            for (int j = spec.offset(); j < end; j++) {
                gradient[j] += coefficient * parameters[j];
            }
        }
        return l2 / 2 * squares;
    }

    private float[] forward(Step.Pass pass) {
        return Arrays.copyOf(network.forward(pass), pass.size() * loss.outputs());
    }

    @Override
    public void load(Model model) {
        loaded = model.parameters().hostValues();
    }

    @Override
    public void unload() {
        loaded = new float[0];
    }

    @Override
    public float[] outputs(ExampleBatch batch, long key) {
        float[] outputs = forward(new Step.Pass(batch.inputs(), batch.size(), loaded, kernels, null));
        if (loss instanceof CrossEntropy) {
            CrossEntropy.softmax(outputs, loss.outputs());
        }
        return outputs;
    }

    @Override
    public float[] recalibratedStatistics(Iterable<ExampleBatch> batches) {
        return new float[0];
    }

    @Override
    public void close() {}
}
