package org.quorumsgd.model.evaluation;

import java.io.Serializable;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.apache.commons.rng.sampling.PermutationSampler;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.Predictor;
import org.quorumsgd.model.metric.Metric;
import org.quorumsgd.random.Purpose;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.run.EvaluationReport.ColumnImportance;
import org.quorumsgd.run.EvaluationReport.Importance;

/** The sums behind permutation importance: how each sampled example's loss changes when it takes one column from another example. */
final class ImportanceSums implements Serializable {
    private static final long serialVersionUID = 1L;

    /** The sample of all agents is chosen to cost about this many forward passes of one example through one network. */
    private static final int BUDGET = 40_000;

    private static final int FEWEST_EXAMPLES = 200;
    private static final int MOST_EXAMPLES = 4_000;

    /** Too few examples cause more error than too few members, so members are left out to keep this many. */
    private static final int EXAMPLES_BEFORE_MEMBERS = 500;

    /** The cost grows with the square of the width, so wider tables get no importance. */
    private static final int MOST_COLUMNS = 300;

    private final String[] columns;
    private final double[] increases;
    private final double[] squaredIncreases;
    private final int members;
    private long count;
    private double weight;
    private double lossSum;

    private ImportanceSums(List<String> columns, int members) {
        this.members = members;
        this.columns = columns.size() > MOST_COLUMNS ? new String[0] : columns.toArray(String[]::new);
        this.increases = new double[this.columns.length];
        this.squaredIncreases = new double[this.columns.length];
    }

    /** Returns how many of an ensemble's members the budget allows for a table with this many columns. */
    static int affordableMembers(int columns, int members) {
        return Math.max(1, Math.min(members, BUDGET / Math.max(1, columns) / EXAMPLES_BEFORE_MEMBERS));
    }

    /**
     * Measures one agent's part of the sample. The sample is in random order and each example takes the column from the next one, which
     * is a random permutation without fixed points.
     *
     * @param members the number of networks that a prediction costs
     */
    static ImportanceSums of(Predictor predictor, ReportSums kind, int agents, int members, RandomStreams streams) {
        ImportanceSums sums = new ImportanceSums(predictor.columns(), members);
        if (sums.columns.length == 0 || predictor.size() < 2) {
            return sums;
        }
        int examples = Math.max(FEWEST_EXAMPLES, Math.min(MOST_EXAMPLES, BUDGET / sums.columns.length / members));
        int size = Math.min(predictor.size(), Math.max(2, (examples + agents - 1) / agents));
        int[] sample = sample(predictor, size, streams);
        int[] donors = IntStream.range(0, size).map(i -> (i + 1) % size).toArray();
        DoubleStream.Builder found = DoubleStream.builder();
        double[] own = losses(
                kind,
                consumer -> predictor.predict(
                        sample,
                        consumer.andThen(batch -> IntStream.range(0, kind.errors(batch).length)
                                .forEach(at -> found.add(kind.weight(batch, at))))));
        double[] weights = found.build().toArray();
        sums.count = size;
        sums.weight = Arrays.stream(weights).sum();
        sums.lossSum =
                IntStream.range(0, size).mapToDouble(i -> weights[i] * own[i]).sum();
        IntStream.range(0, sums.columns.length).forEach(column -> {
            double[] permuted = losses(kind, consumer -> predictor.predictPermuted(sample, column, donors, consumer));
            for (int i = 0; i < size; i++) {
                double increase = weights[i] * (permuted[i] - own[i]);
                sums.increases[column] += increase;
                sums.squaredIncreases[column] += increase * increase;
            }
        });
        return sums;
    }

    /** Draws the positions of at most this many examples, in random order. */
    static int[] sample(Predictor predictor, int most, RandomStreams streams) {
        int all = predictor.size();
        return all == 0
                ? new int[0]
                : new PermutationSampler(streams.stream(Purpose.IMPORTANCE, 0, all), all, Math.min(all, most)).sample();
    }

    private static double[] losses(ReportSums kind, Consumer<Consumer<Predictor.Batch>> predictions) {
        DoubleStream.Builder losses = DoubleStream.builder();
        predictions.accept(batch -> Arrays.stream(kind.errors(batch)).forEach(losses));
        return losses.build().toArray();
    }

    void add(ImportanceSums other) {
        Arrays.setAll(increases, column -> increases[column] + other.increases[column]);
        Arrays.setAll(squaredIncreases, column -> squaredIncreases[column] + other.squaredIncreases[column]);
        count += other.count;
        weight += other.weight;
        lossSum += other.lossSum;
    }

    /** Returns null if nothing was measured. */
    @Nullable
    Importance importance(String metric) {
        if (count == 0) {
            return null;
        }
        return new Importance(
                metric,
                count,
                members,
                IntStream.range(0, columns.length)
                        .mapToObj(column -> of(column, metric))
                        .sorted(Comparator.comparingDouble(ColumnImportance::increase)
                                .reversed())
                        .toList());
    }

    /** An increase d of the mean squared error m raises the RMSE by d / (sqrt(m + d) + sqrt(m)); its error is scaled alike. */
    private ColumnImportance of(int column, String metric) {
        double increase = increases[column] / count;
        double error = Math.sqrt(Math.max(0, squaredIncreases[column] / count - increase * increase) / (count - 1));
        double meanWeight = weight / count;
        double loss = lossSum / weight;
        double roots = Math.sqrt(Math.max(0, loss + increase / meanWeight)) + Math.sqrt(loss);
        double factor = (metric.equals(Metric.RMSE) && roots > 0 ? 1 / roots : 1) / meanWeight;
        return new ColumnImportance(columns[column], factor * increase, factor * error);
    }
}
