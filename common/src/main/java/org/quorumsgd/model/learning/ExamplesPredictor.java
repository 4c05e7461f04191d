package org.quorumsgd.model.learning;

import java.util.List;
import java.util.function.Consumer;
import org.quorumsgd.agent.Predictor;
import org.quorumsgd.config.Batch;

/**
 * The predictions of a loaded model on some examples.
 *
 * @param computation holds the model
 */
record ExamplesPredictor(LearningProblem problem, NetworkComputation computation, Examples examples)
        implements Predictor {
    @Override
    public int size() {
        return examples.size();
    }

    @Override
    public List<String> columns() {
        return examples.columns();
    }

    @Override
    public double time(int position) {
        return examples.time(position);
    }

    @Override
    public void predict(int[] positions, Consumer<Batch> consumer) {
        predictAll(examples.select(positions), consumer);
    }

    @Override
    public void predictPermuted(int[] positions, int column, int[] donors, Consumer<Batch> consumer) {
        predictAll(examples.select(positions).permuted(column, donors), consumer);
    }

    @Override
    public float[][] cells(int[] positions, int column) {
        return examples.select(positions).cells(column);
    }

    @Override
    public void predictWith(int[] positions, int column, float[] cell, Consumer<Batch> consumer) {
        predictAll(examples.select(positions).with(column, cell), consumer);
    }

    void predictAll(Consumer<Batch> consumer) {
        predictAll(examples, consumer);
    }

    /** Cuts the examples into the batches of an evaluation, so that the predictions are the evaluated ones. */
    private void predictAll(Examples chosen, Consumer<Batch> consumer) {
        problem.forEachEvaluationBatch(chosen, (batch, begin) -> {
            float[] outputs = computation.outputs(batch, begin);
            float[] values = new float[batch.size() * problem.loss().outputs()];
            for (int i = 0; i < values.length; i++) {
                values[i] = (float) problem.loss().link().prediction(outputs[i]);
            }
            consumer.accept(new Batch(values, batch.targets(), batch.weights(), batch.offsets(), batch.bases()));
        });
    }
}
