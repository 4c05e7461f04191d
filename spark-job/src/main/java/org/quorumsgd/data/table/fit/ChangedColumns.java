package org.quorumsgd.data.table.fit;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.PlainLine;
import org.quorumsgd.data.table.scan.Slot;
import org.quorumsgd.data.table.scan.TableSource;
import org.quorumsgd.model.features.Cell;
import org.quorumsgd.model.features.Code;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.Derived;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.features.ShiftedNumber;
import org.quorumsgd.model.features.Transform;

/**
 * How a table differs from that of the model which a warm start continues.
 *
 * @param names the columns and elements of arrays that are learnt anew, among {@link Preprocessing#allColumns}
 * @param needFullTraining whether a column has changed, is new or is gone, or the grids no longer pay
 * @param areMost whether so few inputs are left that the earlier weights would be a worse start than random ones
 * @param warnings one line each
 */
public record ChangedColumns(Set<String> names, boolean needFullTraining, boolean areMost, List<String> warnings) {
    public static final ChangedColumns NONE = new ChangedColumns(Set.of(), false, false, List.of());

    private static final int MOST_NAMED = 10;

    /** @param fresh what a cold start makes of the table */
    public static ChangedColumns of(Preprocessing earlier, Preprocessing fresh, TableSource source) {
        Set<String> names = new HashSet<>();
        Map<String, String> shown = new LinkedHashMap<>();
        int inputs = 0;
        int kept = 0;
        ColumnComparison comparison = new ColumnComparison(earlier, fresh, source);
        for (int i = 0; i < fresh.columns().size(); i++) {
            Column column = fresh.columns().get(i);
            for (int j = 0; j < Math.max(1, column.numbers()); j++, inputs++) {
                Map<String, String> found = comparison.changes(new Slot(i, j));
                String name = source.columns().elementNames().getOrDefault(column.nameOf(j), column.nameOf(j));
                names.addAll(found.keySet());
                found.values().forEach(reason -> shown.putIfAbsent(name, reason));
                kept += found.isEmpty() && comparison.isKnown(i) ? 1 : 0;
            }
        }
        boolean areMost = source.columns().binned()
                && 2 * kept
                        < Math.min(
                                inputs,
                                earlier.columns().stream()
                                        .mapToInt(column -> Math.max(1, column.numbers()))
                                        .sum());
        List<String> warnings = new ArrayList<>();
        if (!shown.isEmpty()) {
            warnings.add("Columns that have changed since the earlier model are learnt anew: "
                    + shown.entrySet().stream()
                            .limit(MOST_NAMED)
                            .map(each -> each.getKey() + " (" + each.getValue() + ")")
                            .collect(Collectors.joining(", "))
                    + (shown.size() > MOST_NAMED ? " and " + (shown.size() - MOST_NAMED) + " more" : ""));
        }
        if (areMost) {
            warnings.add("Most columns differ from those of the earlier model, so training starts from random weights");
        }
        boolean losesGrids = source.statistics().detail().isDrowned()
                && earlier.derived().stream().anyMatch(Cell.class::isInstance);
        if (losesGrids) {
            warnings.add("The fine grids of the earlier model no longer pay, and are left out");
        }
        constrained(earlier).stream()
                .filter(name -> !constrained(fresh).contains(name))
                .forEach(name -> warnings.add("The earlier model has a monotone constraint on " + name
                        + " and this one has none; state it in " + Keys.DATA_MONOTONE_CONSTRAINTS.name()
                        + " to keep it"));
        return new ChangedColumns(
                names,
                losesGrids
                        || kept < inputs
                        || earlier.columns().size() > fresh.columns().size(),
                areMost,
                warnings.stream().map(PlainLine::of).toList());
    }

    private static List<String> constrained(Preprocessing model) {
        return model.derived().stream()
                .flatMap(each -> each instanceof ShiftedNumber number && number.direction() != 0
                        ? Stream.of(model.columns().get(number.source()).nameOf(number.element()))
                        : Stream.empty())
                .toList();
    }

    /** Returns the earlier preprocessing with the same features in the same places, of which the changed ones match nothing in a later one. */
    public Preprocessing remembered(Preprocessing earlier) {
        return earlier.with(earlier.columns().stream().map(this::remembered).toList())
                .withDerived(earlier.derived().stream().map(this::remembered).toList());
    }

    private Derived remembered(Derived derived) {
        if (derived instanceof Code code) {
            return new Code(remembered(code.column()), code.source(), code.element(), code.keys(), code.indices());
        }
        return derived instanceof ShiftedNumber number
                ? new ShiftedNumber(
                        remembered(number.column()),
                        number.source(),
                        number.element(),
                        number.origin(),
                        number.direction())
                : derived;
    }

    private Column remembered(Column column) {
        IntPredicate hasChanged = element -> names.contains(column.nameOf(element));
        if (column.transform() instanceof Transform.Standardize scaling) {
            float[] deviation = scaling.deviation().clone();
            IntStream.range(0, deviation.length)
                    .filter(hasChanged)
                    .forEach(j -> deviation[j] = 0); // as if it had never had a value
            return column.with(new Transform.Standardize(scaling.mean(), deviation));
        }
        if (column.isArray() && column.transform() instanceof Transform.Bins bins) {
            return column.with(new Transform.Bins(bins.binned().stream()
                    .map(number -> hasChanged.test(number.index()) ? number.withoutSource() : number)
                    .toList()));
        }
        return hasChanged.test(0) ? column.named("\0" + column.name()) : column; // no later column has such a name
    }
}
