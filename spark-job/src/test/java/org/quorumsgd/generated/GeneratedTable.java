package org.quorumsgd.generated;

import com.typesafe.config.ConfigUtil;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A table of 3 to 200 columns whose label can be learnt from one of them, and the settings that its owner adds to those of {@code init}. The
 * seed chooses among 7 tasks, 5 splits and 4 formats in turn, so that 140 seeds in a row have every combination.
 */
final class GeneratedTable {
    enum Task {
        BINARY,
        MULTICLASS,
        REGRESSION,
        COUNTS,
        QUANTILES,
        SEVERAL_LABELS,
        AMOUNTS
    }

    enum Split {
        RANDOM,
        TIME,
        ENTITY,
        ID,
        COLUMN
    }

    private static final int NEW_ROWS = 40;

    final Task task;
    final Split split;

    /** The format in which its owner has it. */
    final Format format;

    private final SplittableRandom random;
    private final Names names;
    private final int firstRows;
    private final int rows;
    private final List<Column> columns = new ArrayList<>();
    private final List<String> labels = new ArrayList<>();
    private final List<String> settings = new ArrayList<>();
    private final boolean newRowsHaveLabels;

    GeneratedTable(int seed) {
        task = Task.values()[seed % Task.values().length];
        split = Split.values()[seed % Split.values().length];
        format = Format.values()[seed % Format.values().length];
        random = new SplittableRandom(seed);
        names = new Names(random.split());
        int width = (int) Math.min(200, 3 * Math.pow(80, Math.pow(random.nextDouble(), 1.5)));
        firstRows = random.nextInt(400, 800);
        rows = firstRows + firstRows / 10 + NEW_ROWS;
        newRowsHaveLabels = random.nextBoolean();
        double[] signal = random.doubles(rows, -1, 1).toArray();
        add(Kind.MONEY, row -> BigDecimal.valueOf(Math.round(5000 + 4000 * signal[row]), 2));
        addLabels(signal);
        addSplit();
        if (columns.size() < width && random.nextInt(5) == 0) {
            set("data.weight-column", add(Kind.SMALL_INTEGER, row -> random.nextInt(1, 4)));
        }
        addOthers(width);
        Collections.shuffle(columns, new Random(random.nextLong()));
    }

    private void addLabels(double[] signal) {
        IntFunction<Double> noisy = row -> signal[row] + 0.15 * random.nextGaussian();
        int form = random.nextInt(3);
        double scale = Math.pow(10, random.nextInt(-3, 7));
        switch (task) {
            case BINARY -> {
                List<?> classes = List.of(List.of(false, true), List.of(0, 1), List.of("stays", "hat gekündigt"))
                        .get(form);
                addLabel(
                        List.of(Kind.BOOLEAN, Kind.SMALL_INTEGER, Kind.CATEGORY).get(form),
                        row -> classes.get(noisy.apply(row) > 0.3 ? 1 : 0));
            }
            case MULTICLASS -> {
                int classes = random.nextInt(3, 7);
                IntFunction<Integer> index =
                        row -> (int) Math.max(0, Math.min(classes - 1, (noisy.apply(row) + 1) / 2 * classes));
                addLabel(
                        form == 0 ? Kind.SMALL_INTEGER : Kind.CATEGORY,
                        row -> form == 0 ? (Object) (index.apply(row) + 3) : Kind.WORDS.get(index.apply(row)));
            }
            case REGRESSION -> {
                addLabel(Kind.MEASUREMENT, row -> scale * noisy.apply(row));
                settings.add("model.loss = "
                        + List.of("squared", "huber", "absolute").get(form));
            }
            case COUNTS -> {
                double[] exposure = random.doubles(rows, 0.5, 1.5)
                        .map(years -> form == 0 ? years : 1)
                        .toArray();
                addLabel(Kind.INTEGER, row -> (long) (exposure[row] * Math.exp(1 + 2 * noisy.apply(row))));
                settings.add("model.loss = poisson");
                if (form == 0) {
                    set("data.exposure-column", add(Kind.MEASUREMENT, row -> exposure[row]));
                }
            }
            case QUANTILES -> {
                addLabel(Kind.MEASUREMENT, row -> scale * (5 + noisy.apply(row)));
                settings.add("model.loss = quantile, model.quantiles = [0.1, 0.5, 0.9]");
            }
            case SEVERAL_LABELS -> {
                for (double threshold : new double[] {-0.3, 0.3}) {
                    addLabel(
                            form == 0 ? Kind.BOOLEAN : Kind.MEASUREMENT,
                            row -> form == 0 ? (Object) (noisy.apply(row) > threshold) : threshold * noisy.apply(row));
                }
                settings.add("model.loss = " + (form == 0 ? "logistic" : "squared"));
                settings.add(labels.stream()
                        .map(ConfigUtil::quoteString)
                        .collect(Collectors.joining(", ", "data.label-columns = [", "]")));
            }
            case AMOUNTS -> {
                addLabel(
                        Kind.MONEY,
                        row -> BigDecimal.valueOf(
                                form == 0 && noisy.apply(row) < -0.3 ? 0 : Math.round(Math.exp(9 + noisy.apply(row))),
                                2));
                settings.add("model.loss = " + (form == 0 ? "tweedie" : "gamma"));
            }
        }
    }

    private void addLabel(Kind kind, IntFunction<@Nullable Object> value) {
        labels.add(add(kind, withGaps(random.nextInt(4) == 0 ? 0.02 : 0, value)));
    }

    private void addSplit() {
        int form = random.nextInt(3);
        switch (split) {
            case RANDOM -> {}
            case TIME ->
                set(
                        "data.time-column",
                        switch (form) {
                            case 0 ->
                                add(Kind.DATE, row -> LocalDate.of(2024, 12, 1).plusDays(row / 6));
                            case 1 ->
                                add(
                                        Kind.TIMESTAMP,
                                        row -> Instant.parse("2024-12-01T08:00:00Z")
                                                .plusSeconds(4001L * row));
                            default -> add(Kind.INTEGER, row -> 1_733_000_000L + 3600L * (row / 2));
                        });
            case ENTITY ->
                set(
                        "data.entity-column",
                        form == 0
                                ? add(Kind.INTEGER, row -> 1000L + random.nextInt(120))
                                : add(Kind.REPEATED_ID, row -> "P" + row / 5));
            case ID -> {
                Kind kind = form == 0 ? Kind.ROW_NUMBER : Kind.UNIQUE_ID;
                set("data.id-column", add(kind, kind.values(random)));
            }
            case COLUMN ->
                set(
                        "data.split-column",
                        add(
                                Kind.CATEGORY,
                                row -> List.of("train", "train", "train", "validation", "test")
                                        .get(random.nextInt(5))));
        }
        if (random.nextInt(split == Split.TIME ? 2 : 6) == 0) {
            settings.add("selection.refit = true");
        }
    }

    /** Half of the tables have only the kinds that every format can hold. */
    private void addOthers(int width) {
        boolean portable = random.nextBoolean();
        List<Kind> kinds = Stream.of(Kind.values())
                .filter(kind -> portable ? Stream.of(Format.values()).allMatch(kind::fits) : kind.fits(format))
                .toList();
        while (columns.size() < width) {
            Kind kind = kinds.get(random.nextInt(kinds.size()));
            add(kind, withGaps(List.of(0.0, 0.0, 0.01, 0.2, 0.9).get(random.nextInt(5)), kind.values(random)));
        }
    }

    private IntFunction<@Nullable Object> withGaps(double share, IntFunction<@Nullable Object> value) {
        return row -> random.nextDouble() < share ? null : value.apply(row);
    }

    private String add(Kind kind, IntFunction<@Nullable Object> value) {
        String name = names.next();
        columns.add(Column.of(name, kind, rows, value));
        return name;
    }

    private void set(String key, String column) {
        settings.add(key + " = " + ConfigUtil.quoteString(column));
    }

    String label() {
        return labels.get(0);
    }

    /** Returns what {@code init} has written, as the table's owner edits it. */
    String edited(String configuration) {
        return (labels.size() == 1 ? configuration : configuration.replaceFirst("(?m)^data.label-column = .*", ""))
                + String.join("\n", settings) + "\n";
    }

    /** Returns the other formats that can hold all its columns. */
    List<Format> otherFormats() {
        return Stream.of(Format.values())
                .filter(other -> other != format
                        && columns.stream().allMatch(column -> column.kind().fits(other)))
                .toList();
    }

    List<Column> firstNight() {
        return columns.stream().map(column -> column.rows(0, firstRows)).toList();
    }

    /** Returns the table with a tenth more rows. */
    List<Column> secondNight() {
        return columns.stream().map(column -> column.rows(0, rows - NEW_ROWS)).toList();
    }

    List<Column> newRows() {
        return columns.stream()
                .filter(column -> newRowsHaveLabels || !labels.contains(column.name()))
                .map(column -> column.rows(rows - NEW_ROWS, rows))
                .toList();
    }

    @Override
    public String toString() {
        return task + ", split by " + split + ", " + columns.size() + " columns in " + format;
    }
}
