package org.quorumsgd.data.table.fit;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.quorumsgd.model.features.BinnedNumber;
import org.quorumsgd.model.features.Cell;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.Derived;
import org.quorumsgd.model.features.LabelStatistics;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.features.Transform;

/**
 * The columns of the model that a warm start continues.
 *
 * @param all its {@link Preprocessing#allColumns}
 * @param sameLabels whether its label statistics mean what the later ones do
 * @param cells those of each level of its grids
 */
public record EarlierColumns(List<Column> all, List<Derived> derived, boolean sameLabels, List<List<Cell>> cells) {
    public static final EarlierColumns NONE = new EarlierColumns(List.of(), List.of(), false, List.of());

    public static EarlierColumns of(Preprocessing earlier, Preprocessing later) {
        return new EarlierColumns(
                earlier.allColumns(),
                earlier.derived(),
                earlier.labelNames().equals(later.labelNames())
                        && earlier.classes().equals(later.classes()),
                earlier.derived().stream()
                        .map(earlier::cellsOf)
                        .filter(cells -> !cells.isEmpty())
                        .toList());
    }

    Optional<Column> named(String name) {
        return all.stream().filter(column -> column.name().equals(name)).findFirst();
    }

    boolean isId(String name) {
        return named(CategoryFitter.statisticsName(List.of(name))).isPresent();
    }

    /** Returns the same without its pairs and grids, so that they are chosen anew. */
    public EarlierColumns withoutPairs() {
        return new EarlierColumns(
                all,
                derived.stream()
                        .filter(each -> each.sources().size() == 1 && !isOfCells(each.sources()))
                        .toList(),
                sameLabels,
                List.of());
    }

    <T extends Derived> Optional<T> derived(String name, Class<T> type) {
        return derived.stream()
                .filter(each -> type.isInstance(each) && each.column().name().equals(name))
                .map(type::cast)
                .findFirst();
    }

    /** Returns the binned numbers of the column that has the name, kind and length of a later one. */
    List<BinnedNumber> bins(Column later) {
        return named(later.name())
                .filter(column -> column.kind() == later.kind() && column.numbers() == later.numbers())
                .map(column ->
                        column.transform() instanceof Transform.Bins bins ? bins.binned() : List.<BinnedNumber>of())
                .orElse(List.of());
    }

    private boolean isOfCells(List<Integer> sources) {
        String name = all.get(sources.get(0)).name();
        return cells.stream().anyMatch(level -> level.get(0).column().name().equals(name));
    }

    /** Returns the names of the columns of each pair that has statistics. */
    List<List<String>> pairs() {
        return derived.stream()
                .map(Derived::sources)
                .filter(sources -> sources.size() > 1 && !isOfCells(sources))
                .map(sources -> sources.stream().map(i -> all.get(i).name()).toList())
                .toList();
    }

    /** Returns statistics with the values that the earlier model has for them, under the keys of the later columns' categories. */
    LabelStatistics inherited(LabelStatistics later, List<Column> sources) {
        int width = later.column().numbers();
        LabelStatistics known =
                derived(later.column().name(), LabelStatistics.class).orElse(null);
        if (known == null || !sameLabels) {
            return later;
        }
        if (isOfCells(known.sources())) {
            return later.with(known.keys(), known.values());
        }
        long[] keys = new long[known.keys().length];
        long unit = 1;
        for (int source = sources.size() - 1; source >= 0; source--, unit *= LabelStatistics.BASE) {
            Map<String, Integer> digits = new HashMap<>();
            sources.get(source).categories().forEach(category -> digits.put(category, digits.size() + 1));
            List<String> names = all.get(known.sources().get(source)).categories();
            for (int i = 0; i < keys.length; i++) {
                int digit = (int) (known.keys()[i] / unit % LabelStatistics.BASE);
                int renamed =
                        digit == 0 ? 0 : digit > names.size() ? -1 : digits.getOrDefault(names.get(digit - 1), -1);
                keys[i] = renamed < 0 || keys[i] < 0 ? LabelStatistics.UNKNOWN : keys[i] + unit * renamed;
            }
        }
        long[] sorted = LongStream.of(keys).filter(key -> key >= 0).sorted().toArray();
        float[] values = new float[sorted.length * width];
        for (int i = 0; i < keys.length; i++) {
            if (keys[i] >= 0) {
                System.arraycopy(
                        known.values(), i * width, values, Arrays.binarySearch(sorted, keys[i]) * width, width);
            }
        }
        return later.with(sorted, values);
    }
}
