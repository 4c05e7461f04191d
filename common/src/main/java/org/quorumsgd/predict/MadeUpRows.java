package org.quorumsgd.predict;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.commons.rng.UniformRandomProvider;
import org.apache.commons.rng.sampling.PermutationSampler;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.features.RecordLayout;
import org.quorumsgd.model.features.RecordReader;
import org.quorumsgd.random.RandomStreams;

/**
 * Makes up rows whose columns are distributed as those of a population, and that describe nobody. Each column gets its own quantiles in a
 * random order. The result so depends on each column's distribution alone, and knowing the seed tells nothing about which values belong together.
 */
final class MadeUpRows {
    /** A value that fewer rows have may identify them. */
    private static final int FEWEST_ROWS = 5;

    private final Population population;
    private final Preprocessing preprocessing;
    private final RecordLayout layout;
    private final int count;
    private final UniformRandomProvider random = RandomStreams.ofKey(0);

    private MadeUpRows(Population population, Preprocessing preprocessing, int count) {
        this.population = population;
        this.preprocessing = preprocessing;
        this.layout = preprocessing.layout();
        this.count = count;
    }

    /** Returns so many records. */
    static List<float[]> like(Population population, Preprocessing preprocessing, int count) {
        return new MadeUpRows(population, preprocessing, count).records();
    }

    private List<float[]> records() {
        List<RecordReader> readers = population.records().stream()
                .map(record -> new RecordReader(preprocessing, record))
                .toList();
        List<double[]> numbers = new ArrayList<>();
        List<float[][]> entries = new ArrayList<>();
        for (int index = 0; index < preprocessing.columns().size(); index++) {
            Column column = preprocessing.columns().get(index);
            for (int element = 0; element < column.numbers(); element++) {
                double[] values = new double[readers.size()];
                for (int row = 0; row < values.length; row++) {
                    Number value = readers.get(row).number(index, element);
                    values[row] = value == null ? Double.NaN : value.doubleValue();
                }
                numbers.add(quantiles(column, values));
            }
            if (column.kind().hasEntries()) {
                entries.add(entries(index));
            }
        }
        return IntStream.range(0, count)
                .mapToObj(row -> entries.stream()
                        .map(column -> column[row])
                        .reduce(
                                layout.record(numbers.stream()
                                        .mapToDouble(column -> column[row])
                                        .toArray()),
                                MadeUpRows::joined))
                .toList();
    }

    /** A rare category becomes an unseen one, and a rare number the mean of its neighbours. */
    private double[] quantiles(Column column, double[] values) {
        double[] sorted =
                Arrays.stream(values).filter(Double::isFinite).sorted().toArray();
        return Arrays.stream(shuffledQuantiles(values))
                .map(value -> {
                    if (Double.isNaN(value)
                            || Arrays.stream(sorted)
                                            .filter(other -> other == value)
                                            .count()
                                    >= FEWEST_ROWS) {
                        return value;
                    }
                    if (column.isCategory()) {
                        return Column.UNSEEN;
                    }
                    int width = Math.min(FEWEST_ROWS + 1, sorted.length);
                    int first = Math.max(
                            0, Math.min(Arrays.binarySearch(sorted, value) - width / 2, sorted.length - width));
                    double mean = Arrays.stream(sorted, first, first + width)
                            .average()
                            .orElseThrow();
                    return column.isDate() && value % 1 == 0 ? Math.rint(mean) : mean;
                })
                .toArray();
    }

    private double[] shuffledQuantiles(double[] values) {
        int[] order = IntStream.range(0, values.length)
                .boxed()
                .sorted(Comparator.comparingDouble(row -> values[row]))
                .mapToInt(Integer::intValue)
                .toArray();
        int[] drawn = population.drawn(order, count);
        PermutationSampler.shuffle(random, drawn);
        return IntStream.of(drawn).mapToDouble(row -> values[row]).toArray();
    }

    /** A text, list or map has a usual length, and each of its entries comes from any row that shares it with enough others. */
    private float[][] entries(int column) {
        double[] lengths = new double[population.records().size()];
        Map<Float, List<Float>> valuesByIndex = new TreeMap<>();
        for (int row = 0; row < lengths.length; row++) {
            float[] record = population.records().get(row);
            int begin = layout.begin(column, record, 0);
            lengths[row] = record[begin];
            for (int at = begin + 1; at < begin + layout.length(column, record, begin); at += 2) {
                valuesByIndex
                        .computeIfAbsent(record[at], index -> new ArrayList<>())
                        .add(record[at + 1]);
            }
        }
        List<float[]> pool = new ArrayList<>();
        valuesByIndex.forEach((index, values) -> {
            if (values.size() >= FEWEST_ROWS) {
                double mean = values.stream()
                        .mapToDouble(Float::doubleValue)
                        .average()
                        .orElseThrow();
                pool.addAll(Collections.nCopies(values.size(), new float[] {index, (float) mean}));
            }
        });
        return Arrays.stream(shuffledQuantiles(lengths))
                .mapToObj(length -> {
                    Map<Float, float[]> drawn = new TreeMap<>();
                    for (int entry = 0; entry < length && !pool.isEmpty(); entry++) {
                        float[] pair = pool.get(random.nextInt(pool.size()));
                        drawn.put(pair[0], pair);
                    }
                    return drawn.values().stream().reduce(new float[] {drawn.size()}, MadeUpRows::joined);
                })
                .toArray(float[][]::new);
    }

    private static float[] joined(float[] first, float[] second) {
        float[] both = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, both, first.length, second.length);
        return both;
    }
}
