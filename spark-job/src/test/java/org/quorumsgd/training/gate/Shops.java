package org.quorumsgd.training.gate;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.quorumsgd.config.SplitBy;
import org.quorumsgd.model.task.Classification;
import org.quorumsgd.model.task.Poisson;
import org.quorumsgd.model.task.Regression;
import org.quorumsgd.model.task.Task;
import org.quorumsgd.run.SplitRule;
import org.quorumsgd.run.TimeColumn;
import org.quorumsgd.training.gate.Sample.Example;
import org.quorumsgd.values.ColumnType;

/**
 * Nights of a made-up table without Spark. Ten shops sell more with x, and both models know that rule. Days before 0 are for training, and the
 * last good night ends with day 29.
 */
final class Shops {
    static final Task SALES = Task.of(new Poisson(), List.of());
    static final Task CHURN = Classification.of("label", List.of("no", "yes"));
    private static final ObjectMapper JSON = new ObjectMapper();

    /** @param more a further column, which the table lacks while it is NaN */
    record Sale(double day, String shop, double x, double label, double more) {
        Sale labelled(double other) {
            return new Sale(day, shop, x, other, more);
        }

        Sale at(String other) {
            return new Sale(day, other, x, label, more);
        }

        Sale withX(double other) {
            return new Sale(day, shop, other, label, more);
        }

        Sale withMore(double value) {
            return new Sale(day, shop, x, label, value);
        }

        Sale on(double other) {
            return new Sale(other, shop, x, label, more);
        }
    }

    final SplittableRandom random = new SplittableRandom(1);
    Task task = SALES;
    boolean isTimed = true;
    Set<String> unimportant = Set.of();
    ToLongFunction<Sale> id = sale -> 0;
    Function<Sale, double[]> lastModel = this::rule;
    Function<Sale, double[]> tonightsModel = this::rule;

    private NightRecord delivered = NightRecord.ofSize(0);

    double[] rule(Sale sale) {
        double x = Double.isNaN(sale.x) ? 0.5 : Math.min(1, sale.x);
        double size = sale.shop.matches("s[0-4]") ? 1.5 : 0.5;
        return task instanceof Regression ? new double[] {(1 + 9 * x) * size} : new double[] {1 - x, x};
    }

    /** Draws the rows from one day until before another. */
    List<Sale> days(int from, int until, int perDay) {
        return IntStream.range(from * perDay, until * perDay)
                .mapToObj(i -> {
                    Sale sale = new Sale(
                            Math.floorDiv(i, perDay), "s" + Math.floorMod(i, 10), random.nextDouble(), 0, Double.NaN);
                    return sale.labelled(
                            task instanceof Regression
                                    ? rule(sale)[0] * random.nextDouble(0.5, 1.5)
                                    : random.nextDouble() < sale.x ? 1 : 0);
                })
                .toList();
    }

    static List<Sale> only(List<Sale> rows, Predicate<Sale> which) {
        return rows.stream().filter(which).toList();
    }

    static List<Sale> changed(List<Sale> rows, Predicate<Sale> which, UnaryOperator<Sale> change) {
        return rows.stream()
                .map(sale -> which.test(sale) ? change.apply(sale) : sale)
                .toList();
    }

    /** Returns the findings, of which the refusals begin with an exclamation mark. The record goes through its JSON. */
    List<String> gate(List<Sale> then, List<Sale> now) {
        return gate(NightRecord.of(night(then, lastModel, NightRecord.ofSize(0)), List.of()), now);
    }

    /** Returns those of another night, after the last one was delivered whatever its findings. */
    List<String> next(List<Sale> rows) {
        return gate(delivered, rows);
    }

    private List<String> gate(NightRecord written, List<Sale> now) {
        NightRecord record;
        try {
            record = JSON.readValue(JSON.writeValueAsBytes(written), NightRecord.class);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Night night = night(now, tonightsModel, record);
        List<Finding> findings =
                Gate.findings(night, Optional.of(new LastGood(record, Optional.of(split()), unimportant, true, false)));
        delivered = NightRecord.of(night, findings);
        return findings.stream()
                .map(finding -> (finding.refuses() ? "!" : "") + finding.text())
                .toList();
    }

    private SplitRule split() {
        return SplitRule.of(isTimed ? SplitBy.TIME : SplitBy.RANDOM, List.of("day"), List.of(), 0.2, 0.2)
                .from(0, 15);
    }

    private Night night(List<Sale> rows, Function<Sale, double[]> model, NightRecord last) {
        Map<String, ColumnType> types = new LinkedHashMap<>();
        types.put("label", task instanceof Regression ? ColumnType.NUMBER : ColumnType.TEXT);
        types.put("shop", ColumnType.TEXT);
        Stream.of("x", "day", "more").forEach(name -> types.put(name, ColumnType.NUMBER));
        Set<Sale> seen = new HashSet<>();
        List<Example> examples = rows.stream()
                .map(sale -> new Example(
                        id.applyAsLong(sale),
                        isTimed ? sale.day : Double.NaN,
                        !isTimed || sale.day >= 0,
                        !seen.add(sale),
                        1,
                        Arrays.asList(
                                task instanceof Regression
                                        ? (Object) sale.label
                                        : task.classes().get((int) sale.label),
                                sale.shop,
                                Double.isNaN(sale.x) ? null : sale.x,
                                isTimed ? sale.day : null,
                                Double.isNaN(sale.more) ? null : sale.more),
                        new double[] {sale.label},
                        model.apply(sale),
                        lastModel.apply(sale)))
                .toList();
        Sample sample = new Sample(Sample.Layout.of(types, examples, last.table()), examples);
        boolean hasClasses = !task.classes().isEmpty();
        return new Night(
                List.of("label"),
                Optional.of(task),
                hasClasses,
                List.copyOf(types.keySet()).subList(0, Double.isNaN(rows.get(0).more) ? 4 : 5),
                Optional.of(new TimeColumn("day", true)).filter(time -> isTimed),
                split(),
                rows.size(),
                hasClasses
                        ? sample.column("label").stream()
                                .map(String::valueOf)
                                .collect(Collectors.toCollection(TreeSet::new))
                        : Set.of(),
                sample,
                sample.where(row -> row.time() >= last.end()));
    }
}
