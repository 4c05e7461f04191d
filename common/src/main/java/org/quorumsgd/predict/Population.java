package org.quorumsgd.predict;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.quorumsgd.model.features.Preprocessing;

/**
 * A weighted sample of the training rows, from which a trained model gets its {@link Background}.
 *
 * @param weights how much of the training rows' weight each record stands for
 */
public record Population(List<float[]> records, List<Double> weights, Map<String, String> elementNames)
        implements Serializable {
    /** Returns how many records are worth their time, which grows with their length. */
    public static int size(long recordBytes) {
        return (int) Math.max(256, Math.min(4096, (1 << 21) / recordBytes));
    }

    /** Returns a background of at most so many {@linkplain MadeUpRows made-up rows} that gives about the contributions which all rows would give. */
    public Background background(Preprocessing preprocessing, Members members, int rows) {
        RowModel model = new RowModel(preprocessing, members, null);
        double[][] values = records.parallelStream().map(model::explained).toArray(double[][]::new);
        int[] order = IntStream.range(0, values.length)
                .boxed()
                .sorted(Comparator.comparingDouble(row -> values[row][0]))
                .mapToInt(Integer::intValue)
                .toArray();
        double total = weights.stream().mapToDouble(Double::doubleValue).sum();
        double[] bases = new double[values[0].length];
        Arrays.setAll(
                bases,
                output -> IntStream.of(order)
                        .mapToDouble(row -> weights.get(row) / total * values[row][output])
                        .sum());
        List<float[]> chosen = MadeUpRows.like(this, preprocessing, Math.min(rows, records.size()));
        Explainer explainer = new Explainer(model, new Background(chosen, elementNames));
        int turns = (records.size() + explainer.walks() - 1) / explainer.walks();
        List<float[]> sample = IntStream.of(drawn(order, turns * explainer.walks()))
                .mapToObj(records::get)
                .toList();
        return new Background(chosen, elementNames, new Background.Centre(bases, explainer.meanCredits(sample)));
    }

    /** Cuts the ordered rows into so many parts of equal weight, and returns the row in the middle of each. */
    int[] drawn(int[] order, int count) {
        double part = weights.stream().mapToDouble(Double::doubleValue).sum() / count;
        List<Integer> drawn = new ArrayList<>();
        double passed = 0;
        for (int row : order) {
            passed += weights.get(row);
            while ((drawn.size() + 0.5) * part < passed) {
                drawn.add(row);
            }
        }
        return drawn.stream().mapToInt(Integer::intValue).toArray();
    }
}
