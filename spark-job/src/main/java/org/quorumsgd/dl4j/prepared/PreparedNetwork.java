package org.quorumsgd.dl4j.prepared;

import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.nio.FloatBuffer;
import java.util.HashMap;
import java.util.Map;
import org.nd4j.linalg.factory.Nd4j;
import org.quorumsgd.agent.Model;
import org.quorumsgd.config.BatchNormEvaluation;
import org.quorumsgd.model.learning.ExampleBatch;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.vector.Vector;

/** Gradients and outputs of a {@link Blueprint}, for one thread at a time. No result depends on an earlier call. */
public final class PreparedNetwork implements AutoCloseable {
    /** Outputs of all layers for a batch. */
    public static final int MOST_ACTIVATIONS = Arena.LONGEST;

    private static final int MOST_SIZES = 16;

    private record Pass(Tensor features, Tape tape, Head head) {}

    private final Blueprint blueprint;
    private final Arena flat = new Arena();
    private final FloatBuffer parameters;
    private final FloatBuffer gradientSum;
    private final FloatBuffer statistics;
    /** That of the largest batch so far, in which smaller ones compute too. */
    private final Arena activations = new Arena();

    private final Map<Integer, Pass> passes = new HashMap<>();
    private int largest;
    private float[] mean = {};
    private Reference<Model> loaded = new WeakReference<>(null);

    public PreparedNetwork(Blueprint blueprint) {
        this.blueprint = blueprint;
        this.parameters = flat.piece(0, blueprint.parameters());
        this.gradientSum = flat.piece(1, blueprint.parameters());
        this.statistics = flat.piece(2, blueprint.statistics());
    }

    /** As {@link org.quorumsgd.model.learning.NetworkComputation#gradient} promises. */
    public double gradient(
            NetworkLoss loss, ExampleBatch batch, long key, Vector point, Vector running, Vector gradient) {
        float[] x = point.hostValues();
        load(x, running.hostValues());
        Nd4j.getRandom().setSeed(key);
        Pass pass = forward(batch, Tape.Mode.TRAINING);
        double lossSum = pass.head.loss(loss, batch);
        pass.tape.backward();

        takeMean(batch.size());
        double penalties = 0;
        for (Tape.Penalty penalty : pass.tape.penalties()) {
            penalties += add(penalty, x);
        }
        gradient.assign(mean);
        float[] moved = new float[statistics.capacity()];
        statistics.get(0, moved);
        running.assign(moved);
        return lossSum / batch.size() + penalties;
    }

    private void takeMean(int examples) {
        if (mean.length == 0) {
            mean = new float[gradientSum.capacity()];
        }
        gradientSum.get(0, mean);
        float share = 1f / examples;
        for (int j = 0; j < mean.length; j++) {
            mean[j] *= share;
        }
    }

    /** Adds its gradient, and gives its value. */
    private double add(Tape.Penalty penalty, float[] x) {
        float lambda = (float) penalty.lambda();
        int end = penalty.offset() + penalty.weights().values().capacity();
        for (int j = penalty.offset(); j < end; j++) {
            mean[j] += lambda * x[j];
        }
        double norm = penalty.weights().array().norm2Number().doubleValue();
        return penalty.lambda() * 0.5 * norm * norm;
    }

    /** Example after example, without dropout. A model is read once for all calls in a row with that very object. */
    @SuppressWarnings("ReferenceEquality")
    public float[] outputs(Model model, ExampleBatch batch, BatchNormEvaluation batchNorm) {
        if (loaded.get() != model) {
            load(model.parameters().hostValues(), model.statistics().hostValues());
            loaded = new WeakReference<>(model);
        }
        Head head = forward(
                        batch,
                        batchNorm == BatchNormEvaluation.BATCH
                                ? Tape.Mode.BATCH_STATISTICS
                                : Tape.Mode.RUNNING_STATISTICS)
                .head;
        return blueprint.endsInSoftmax() ? head.probabilities() : head.sums();
    }

    private void load(float[] x, float[] running) {
        loaded.clear();
        parameters.put(0, x, 0, parameters.capacity());
        statistics.put(0, running, 0, statistics.capacity());
    }

    private Pass forward(ExampleBatch batch, Tape.Mode mode) {
        if (batch.size() > largest || passes.size() > MOST_SIZES) {
            passes.clear();
            activations.close();
            largest = batch.size();
        }
        Pass pass = passes.computeIfAbsent(batch.size(), this::record);
        pass.features.write(batch.features());
        pass.tape.forward(mode);
        return pass;
    }

    private Pass record(int examples) {
        Tape tape = new Tape(activations, parameters, gradientSum, statistics);
        Variable features = tape.activations(blueprint.shape(examples));
        Variable last = features;
        for (Stage stage : blueprint.stages()) {
            last = stage.record(tape, last);
        }
        return new Pass(features.value(), tape, new Head(tape, last));
    }

    @Override
    public void close() {
        passes.clear();
        activations.close();
        flat.close();
    }
}
