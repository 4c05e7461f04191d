package org.quorumsgd.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.math3.distribution.PoissonDistribution;
import org.apache.commons.math3.random.Well19937c;
import org.quorumsgd.predict.TableModel;

/**
 * A made-up table of 20 shops, in which accidents can happen. Its label is the number sold, or whether a rare complaint came. Of the rows without a
 * complaint, one in five was kept, and has that weight.
 */
final class SpoiltSales {
    static final int ROWS_PER_DAY = 20;
    static final int DAYS = 60;
    static final List<String> COLUMNS = List.of("day", "shop", "price", "visits", "label", "weight");

    private final boolean counts;
    private final List<Map<String, Object>> rows;

    private SpoiltSales(boolean counts, List<Map<String, Object>> rows) {
        this.counts = counts;
        this.rows = rows;
    }

    static SpoiltSales of(boolean counts, int days, long seed) {
        Random random = new Random(seed);
        Well19937c source = new Well19937c(seed);
        List<Map<String, Object>> rows = new ArrayList<>();
        for (int row = 0; row < days * ROWS_PER_DAY; row++) {
            double price = random.nextInt(500, 1500) / 100.0;
            int visits = random.nextInt(9);
            double effect = 0.3 - price / 10 + visits / 6.0 + row % ROWS_PER_DAY % 3 / 5.0;
            int label = counts
                    ? new PoissonDistribution(source, Math.exp(3 + effect), 1e-12, 1000).sample()
                    : random.nextDouble() < 1 / (1 + Math.exp(1 - 4 * effect)) ? 1 : 0;
            rows.add(new HashMap<>(Map.of(
                    "day",
                    LocalDate.ofEpochDay(20_000 + row / ROWS_PER_DAY).toString(),
                    "shop",
                    "s" + row % ROWS_PER_DAY,
                    "price",
                    price,
                    "visits",
                    visits,
                    "label",
                    label,
                    "weight",
                    counts ? 1 + row % 3 : label == 1 ? 1 : 5)));
        }
        return new SpoiltSales(counts, rows);
    }

    String settings() {
        return "data { time-column = day, weight-column = weight }, selection.refit = true"
                + (counts ? ", model.loss = poisson" : "");
    }

    /** Returns a copy with other values of a column in some rows. An empty text is a null. */
    SpoiltSales with(String column, IntPredicate where, UnaryOperator<Object> change) {
        List<Map<String, Object>> changed = new ArrayList<>();
        for (Map<String, Object> row : rows) {
            Map<String, Object> copy = new HashMap<>(row);
            if (where.test(changed.size())) {
                copy.computeIfPresent(column, (name, value) -> change.apply(value));
            }
            changed.add(copy);
        }
        return new SpoiltSales(counts, changed);
    }

    /** Returns a copy in which some rows have the values of other rows. */
    SpoiltSales shuffled(String column, IntPredicate where, Random random) {
        List<Object> values = rows.stream().map(row -> row.get(column)).collect(Collectors.toList());
        Collections.shuffle(values, random);
        return with(column, where, value -> values.remove(values.size() - 1));
    }

    void write(Path file) throws IOException {
        Files.write(
                file,
                Stream.concat(
                                Stream.of(String.join(",", COLUMNS)),
                                rows.stream()
                                        .map(row -> COLUMNS.stream()
                                                .map(column -> String.valueOf(row.get(column)))
                                                .collect(Collectors.joining(","))))
                        .toList());
    }

    /** Returns a model's weighted Poisson deviance or log loss on clean rows of the ten days after the second night. */
    double laterLoss(TableModel model) {
        List<Map<String, Object>> later = of(counts, DAYS + 11, 2).rows;
        double[] sums = new double[2];
        IntStream.range((DAYS + 1) * ROWS_PER_DAY, later.size())
                .mapToObj(later::get)
                .forEach(row -> {
                    int label = (Integer) row.getOrDefault("label", 0);
                    int weight = (Integer) row.getOrDefault("weight", 0);
                    sums[0] += weight
                            * (counts
                                    ? deviance(label, model.predict(row).value())
                                    : -Math.log(model.predict(row).value(String.valueOf(label))));
                    sums[1] += weight;
                });
        return sums[0] / sums[1];
    }

    private static double deviance(int label, double mean) {
        return 2 * ((label == 0 ? 0 : label * Math.log(label / mean)) - label + mean);
    }
}
