package org.quorumsgd.data.table.fit;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorumsgd.data.table.column.ColumnKind;
import org.quorumsgd.data.table.column.NumberStorage;
import org.quorumsgd.data.table.column.TextKind;
import org.quorumsgd.data.table.scan.CountHistogram;
import org.quorumsgd.data.table.scan.SampleColumns;
import org.quorumsgd.data.table.scan.Slot;
import org.quorumsgd.data.table.scan.TableSource;
import org.quorumsgd.model.features.BinnedNumber;
import org.quorumsgd.model.features.CalendarPart;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.Derived;
import org.quorumsgd.model.features.NumberChange;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.features.ShiftedNumber;
import org.quorumsgd.model.features.Transform;
import org.quorumsgd.run.Part;

/**
 * Tests whether the transform that an earlier model has for a column still suits the table. Further training follows a drift, but cannot recover
 * what a transform has lost.
 */
final class ColumnComparison {
    /** The share of rows with unknown categories may grow by so much. */
    private static final double NEW_CATEGORIES = 0.25;

    private static final double NEW_IDS = 0.9;

    /** The range of a standardized number may grow or shrink by this factor. */
    private static final double WIDER = 8;

    private final Preprocessing earlier;
    private final Preprocessing fresh;
    private final TableSource source;
    private final EarlierColumns before;
    private final Map<String, Integer> indices = new HashMap<>();

    /** A number's transform, the name that it goes by, and what is subtracted before it. */
    private record Binned(BinnedNumber number, String name, double origin) {}

    /** @param fresh what a cold start makes of the table */
    ColumnComparison(Preprocessing earlier, Preprocessing fresh, TableSource source) {
        this.earlier = earlier;
        this.fresh = fresh;
        this.source = source;
        this.before = EarlierColumns.of(earlier, fresh);
        earlier.columns().forEach(column -> indices.put(column.name(), indices.size()));
    }

    /** Returns whether the earlier model has a column of this one's name. */
    boolean isKnown(int feature) {
        return indices.containsKey(fresh.columns().get(feature).name());
    }

    /** Returns what has changed about a value, by the name of each earlier column that no longer suits it. */
    Map<String, String> changes(Slot slot) {
        Column is = fresh.columns().get(slot.feature());
        Integer index = indices.get(is.name());
        if (index == null) {
            return Map.of();
        }
        Column was = earlier.columns().get(index);
        String name = is.nameOf(slot.element());
        if (!(isText(was) && isText(is))
                && (was.kind() != is.kind()
                        || (was.length() != is.length() && !is.kind().hasKeys()))) {
            return Map.of(name, "another type or length");
        }
        if (is.kind().hasKeys()) {
            double factor =
                    ((Transform.Entries) is.transform()).scale() / ((Transform.Entries) was.transform()).scale();
            double unknown = (double) unknown(was, slot)
                    / Math.max(1, source.scan().column(slot.feature()).present());
            return Math.max(factor, 1 / factor) > WIDER
                    ? Map.of(name, "another range")
                    : unknown > was.pooledShare() + NEW_CATEGORIES ? Map.of(name, "new categories") : Map.of();
        }
        if (was.transform() instanceof Transform.Standardize) {
            return hasOtherRange(was, is, slot.element()) ? Map.of(name, "another range") : Map.of();
        }
        Map<String, String> changes = new LinkedHashMap<>();
        (source.statistics().vocabularies().codes().contains(slot)
                        ? before.named(name + ColumnFitter.CODE)
                        : Optional.of(was))
                .filter(column -> column.transform() instanceof Transform.Lookup)
                .filter(column -> (double) unknown(column, slot) / source.scan().count(Part.TRAINING)
                        > column.pooledShare() + (before.isId(column.name()) ? NEW_IDS : NEW_CATEGORIES))
                .ifPresent(column -> changes.put(column.name(), "new categories"));
        binned(fresh, slot).ifPresent(now -> {
            SampleColumns sample = source.statistics().detection().sample();
            NumberChange change = new NumberChange(now.number, sample.floats(slot, now.origin));
            binned(earlier, new Slot(index, slot.element()))
                    .ifPresentOrElse(
                            then -> change.since(then.number, sample.floats(slot, then.origin))
                                    .ifPresent(reason -> changes.put(then.name, reason)),
                            () -> change.sinceConstant().ifPresent(reason -> changes.put(name, reason)));
        });
        return changes;
    }

    private static boolean isText(Column column) {
        return ColumnKind.of(column, NumberStorage.FLOAT) instanceof TextKind;
    }

    private static boolean hasOtherRange(Column was, Column is, int j) {
        if (j >= was.minimum().length || !(was.minimum()[j] < was.maximum()[j] && is.minimum()[j] < is.maximum()[j])) {
            return false;
        }
        double both =
                (double) Math.max(was.maximum()[j], is.maximum()[j]) - Math.min(was.minimum()[j], is.minimum()[j]);
        return both > WIDER * Math.min(was.maximum()[j] - was.minimum()[j], is.maximum()[j] - is.minimum()[j]);
    }

    private long unknown(Column was, Slot slot) {
        Map<String, Long> counts = source.statistics().vocabularies().counts(slot);
        long known = was.categories().stream()
                .mapToLong(category -> counts.getOrDefault(category, 0L))
                .sum();
        long uncollected = source.statistics().vocabularies().histogram(slot).rowsFrom(0)
                - CountHistogram.of(counts).rowsFrom(0);
        return source.scan().column(slot.feature()).present(slot.element()) - known - uncollected;
    }

    private static Optional<Binned> binned(Preprocessing model, Slot slot) {
        for (Derived each : model.derived()) {
            if (each instanceof ShiftedNumber shifted
                    && shifted.source() == slot.feature()
                    && shifted.element() == slot.element()) {
                return binned(shifted.column(), 0, shifted.origin());
            }
        }
        return binned(model.columns().get(slot.feature()), slot.element(), 0);
    }

    private static Optional<Binned> binned(Column column, int element, double origin) {
        return (column.transform() instanceof Transform.Bins bins ? bins.binned() : List.<BinnedNumber>of())
                .stream()
                        .filter(number -> number.index() == element && number.part() == CalendarPart.NONE)
                        .findFirst()
                        .map(number -> new Binned(number, column.nameOf(element), origin));
    }
}
