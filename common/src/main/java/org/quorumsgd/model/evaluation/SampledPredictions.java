package org.quorumsgd.model.evaluation;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.ModelQuestion;
import org.quorumsgd.agent.Objective;
import org.quorumsgd.agent.Predictor;
import org.quorumsgd.agent.Split;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.run.HeldOutProfile;

/** Asks each agent for at most {@code size} examples, with their predictions and their values in some columns. */
record SampledPredictions(
        Split split, Model model, ReportSums kind, RandomStreams streams, int size, List<Integer> columns)
        implements ModelQuestion<SampledPredictions.Example[]> {

    /** @param values the first number of each column's cell */
    @SuppressWarnings("ArrayRecordComponent") // no one compares examples
    record Example(double time, double weight, double[] predictions, float[] values) implements Serializable {}

    @Override
    public Example[] answer(Objective objective) {
        return objective.predicting(split, model, this::sample).orElseThrow();
    }

    private Example[] sample(Predictor predictor) {
        int[] positions = ImportanceSums.sample(predictor, size, streams);
        float[][] values = new float[positions.length][columns.size()];
        for (int column = 0; column < columns.size(); column++) {
            float[][] cells = predictor.cells(positions, columns.get(column));
            for (int at = 0; at < cells.length; at++) {
                values[at][column] = cells[at][0];
            }
        }
        List<Example> examples = new ArrayList<>();
        predictor.predict(positions, batch -> {
            int count = kind.errors(batch).length;
            for (int inBatch = 0; inBatch < count; inBatch++) {
                int at = examples.size();
                double[] shown = kind.shown(batch, inBatch);
                examples.add(new Example(
                        predictor.time(positions[at]),
                        kind.weight(batch, inBatch),
                        Arrays.copyOf(shown, Math.min(shown.length, HeldOutProfile.MOST_CLASSES)),
                        values[at]));
            }
        });
        return examples.toArray(Example[]::new);
    }
}
