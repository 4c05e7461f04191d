package org.quorumsgd.model.evaluation;

import java.io.Serializable;
import java.util.Arrays;
import java.util.List;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.ModelQuestion;
import org.quorumsgd.agent.Objective;
import org.quorumsgd.agent.Predictor;
import org.quorumsgd.agent.Split;
import org.quorumsgd.random.RandomStreams;

/** Asks each agent for the sums of its predictions for at most {@code size} examples, under each of some changes to them. */
record MeanPredictions(
        Split split, Model model, ReportSums kind, RandomStreams streams, int size, int labels, List<Change> changes)
        implements ModelQuestion<MeanPredictions.Sums[]> {
    /** Gives all examples the same value of a column. */
    @SuppressWarnings("ArrayRecordComponent") // no one compares changes
    record Change(int column, float[] cell) implements Serializable {}

    /** The weighted sums of the {@link ReportSums#shown} predictions. */
    @SuppressWarnings("ArrayRecordComponent") // no one compares sums
    record Sums(long count, double weight, double[] predictions) implements Serializable {
        Sums plus(Sums other) {
            double[] both = new double[predictions.length];
            Arrays.setAll(both, j -> predictions[j] + other.predictions[j]);
            return new Sums(count + other.count, weight + other.weight, both);
        }

        double mean(int output) {
            return predictions[output] / weight;
        }
    }

    @Override
    public Sums[] answer(Objective objective) {
        return objective.predicting(split, model, this::all).orElseThrow();
    }

    private Sums[] all(Predictor predictor) {
        int[] positions = ImportanceSums.sample(predictor, size, streams);
        return changes.stream()
                .map(change -> sums(predictor, positions, change))
                .toArray(Sums[]::new);
    }

    private Sums sums(Predictor predictor, int[] positions, Change change) {
        double[] predictions = new double[kind.shownOutputs().size()];
        double[] total = {0};
        predictor.predictWith(positions, change.column, change.cell, batch -> {
            for (int example = 0; example < batch.targets().length / labels; example++) {
                double weight = kind.weight(batch, example);
                double[] shown = kind.shown(batch, example);
                Arrays.setAll(predictions, j -> predictions[j] + weight * shown[j]);
                total[0] += weight;
            }
        });
        return new Sums(positions.length, total[0], predictions);
    }
}
