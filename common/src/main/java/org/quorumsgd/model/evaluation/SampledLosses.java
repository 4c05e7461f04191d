package org.quorumsgd.model.evaluation;

import java.io.Serializable;
import java.util.Arrays;
import java.util.List;
import java.util.stream.DoubleStream;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.ModelQuestion;
import org.quorumsgd.agent.Objective;
import org.quorumsgd.agent.Predictor;
import org.quorumsgd.agent.Split;
import org.quorumsgd.random.RandomStreams;

/** Asks each agent for the losses of at most {@code size} examples, and for their cells in some columns. */
record SampledLosses(Split split, Model model, ReportSums kind, RandomStreams streams, int size, List<Integer> columns)
        implements ModelQuestion<SampledLosses.Answer> {
    /** An agent's sample. Each column's cells stand in one array, which is much faster to send than many. */
    @SuppressWarnings("ArrayRecordComponent") // no one compares answers
    record Answer(double[] losses, double[] weights, float[][] cells) implements Serializable {
        float[] cell(int column, int example) {
            int width = cells[column].length / losses.length;
            return Arrays.copyOfRange(cells[column], example * width, (example + 1) * width);
        }
    }

    @Override
    public Answer answer(Objective objective) {
        return objective.predicting(split, model, this::sample).orElseThrow();
    }

    private Answer sample(Predictor predictor) {
        int[] positions = ImportanceSums.sample(predictor, size, streams);
        DoubleStream.Builder losses = DoubleStream.builder();
        DoubleStream.Builder weights = DoubleStream.builder();
        predictor.predict(positions, batch -> {
            double[] errors = kind.errors(batch);
            for (int example = 0; example < errors.length; example++) {
                losses.add(errors[example]);
                weights.add(kind.weight(batch, example));
            }
        });
        return new Answer(
                losses.build().toArray(),
                weights.build().toArray(),
                columns.stream()
                        .map(column -> joined(predictor.cells(positions, column)))
                        .toArray(float[][]::new));
    }

    private static float[] joined(float[][] cells) {
        int width = cells.length == 0 ? 0 : cells[0].length;
        float[] all = new float[cells.length * width];
        for (int at = 0; at < cells.length; at++) {
            System.arraycopy(cells[at], 0, all, at * width, width);
        }
        return all;
    }
}
