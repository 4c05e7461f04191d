package org.quorumsgd.data.table.fit;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.quorumsgd.data.table.column.Feature;
import org.quorumsgd.data.table.scan.IdRule;
import org.quorumsgd.data.table.scan.Slot;
import org.quorumsgd.data.table.scan.StatisticsPass;
import org.quorumsgd.data.table.scan.Vocabularies;
import org.quorumsgd.data.table.select.SelectedColumns;
import org.quorumsgd.model.features.BinnedNumber;
import org.quorumsgd.model.features.CalendarPart;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.LabelStatistics;
import org.quorumsgd.model.features.Transform;
import org.quorumsgd.run.Part;

/** Chooses which values of a categorical column get weights, and which {@link LabelStatistics}; see {@link IdRule}. */
record CategoryFitter(SelectedColumns selected, StatisticsPass.Result statistics, EarlierColumns earlier) {
    /** A column with more categories gets a narrow embedding in place of rows of the first layer. */
    private static final int MOST_LOOKUPS = 1024;

    private static final int MOST_LOOKUPS_OF_AN_ID = 256;

    record Fitted(Column column, boolean isId) {}

    /** Returns the number of training rows whose text is too rare to be a category. */
    long rareRows(int feature) {
        return statistics.scan().column(feature).present()
                - statistics
                        .vocabularies()
                        .histogram(new Slot(feature, 0))
                        .rowsFrom(Vocabularies.fewestRows(statistics.scan()));
    }

    Map<String, Long> frequent(Slot slot) {
        Map<String, Long> counts = new TreeMap<>(counts(slot));
        long fewest = fewestRows(slot, counts);
        counts.values().removeIf(rows -> rows < fewest);
        return counts;
    }

    /** Returns the rows that a value needs to be a category. */
    private long fewestRows(Slot slot, Map<String, Long> counts) {
        boolean mayBeIds = counts.size() > Vocabularies.FEW_CATEGORIES
                || !statistics.scan().column(slot.feature()).isComplete();
        return Math.max(
                Vocabularies.fewestRows(statistics.scan()),
                mayBeIds ? Vocabularies.fewestStoredRows(statistics.scan()) : 0);
    }

    /** Returns an id without the values that have only been counted, which are its last. */
    Column stored(Column column, Slot slot) {
        if (!(column.transform() instanceof Transform.Lookup lookup)
                || !column.isCategory()
                || column.categories().size() == lookup.size()) {
            return column;
        }
        SortedMap<String, Long> counts = counts(slot);
        long fewest = Vocabularies.fewestStoredRows(statistics.scan());
        int size = lookup.size();
        while (size < column.categories().size()
                && counts.getOrDefault(column.categories().get(size), 0L) >= fewest) {
            size++;
        }
        return Column.ofCategories(column.name(), column.categories().subList(0, size), column.pooledShare(), lookup);
    }

    private static long rowsFrom(SortedMap<String, Long> counts, long fewest) {
        return counts.values().stream()
                .mapToLong(Long::longValue)
                .filter(rows -> rows >= fewest)
                .sum();
    }

    Fitted fit(String name, Slot slot) {
        SortedMap<String, Long> counts = counts(slot);
        long rows = statistics.scan().count(Part.TRAINING);
        long present = statistics.scan().column(slot.feature()).present(slot.element());
        long rare = fewestRows(slot, counts);
        Optional<Column> before = earlier.named(name).filter(column -> column.transform() instanceof Transform.Lookup);
        Transform.Lookup was = before.map(column -> (Transform.Lookup) column.transform())
                .orElse(new Transform.Lookup(0, false, false, false));
        List<String> known = before.map(Column::categories).orElse(List.of());
        boolean isId = before.isPresent()
                ? rule().isStated(slot) || earlier.isId(name)
                : rule().isId(slot, statistics.vocabularies().histogram(slot));
        long fewest = isId ? IdRule.MANY_ROWS : rare;
        Set<String> categories = new LinkedHashSet<>(known.subList(0, was.size()));
        long fewestKept =
                counts.size() > Vocabularies.FEW_CATEGORIES ? Vocabularies.fewestStoredRows(statistics.scan()) : 1;
        categories.removeIf(category -> counts.getOrDefault(category, 0L) < fewestKept);
        counts.forEach((category, count) -> {
            if (count >= fewest) {
                categories.add(category);
            }
        });
        Transform lookup = new Transform.Lookup(
                categories.size(),
                was.pooled() || present > rowsFrom(counts, fewest),
                was.gaps() || present < rows,
                before.isPresent()
                        ? was.embedded()
                        : categories.size() > (isId ? MOST_LOOKUPS_OF_AN_ID : MOST_LOOKUPS));
        if (isId) {
            counts.entrySet().stream()
                    .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                    .map(Map.Entry::getKey)
                    .limit(statistics.vocabularies().mostIds())
                    .forEach(categories::add);
        }
        long indexed = counts.entrySet().stream()
                .filter(each -> each.getValue() >= rare && categories.contains(each.getKey()))
                .mapToLong(Map.Entry::getValue)
                .sum();
        double pooled = (double) (present - indexed) / rows;
        return new Fitted(Column.ofCategories(name, List.copyOf(categories), pooled, lookup), isId);
    }

    /** The code of an earlier model that these rows do not show to be one has only been counted in the sample. */
    private SortedMap<String, Long> counts(Slot slot) {
        Feature feature = selected.features().get(slot.feature());
        Vocabularies all = statistics.vocabularies();
        return !feature.kind().hasNumbers() || all.codes().contains(slot)
                ? all.counts(slot)
                : all.counts(statistics
                        .detection()
                        .sample()
                        .keys(slot, feature.storage().isIntegral()));
    }

    IdRule rule() {
        return new IdRule(selected, statistics.scan(), statistics.detection());
    }

    static String statisticsName(List<String> sources) {
        return String.join(" and ", sources) + " (statistics)";
    }

    /** Returns the statistics of some of all columns. Their values are computed later, by {@code TargetEncoding}, so their scaling is fixed. */
    LabelStatistics statistics(List<Column> all, List<Integer> sources) {
        List<Column> columns = sources.stream().map(all::get).toList();
        List<BinnedNumber> numbers = IntStream.rangeClosed(
                        0, statistics.targets().count())
                .mapToObj(j -> new BinnedNumber(
                        j, CalendarPart.NONE, j == 0 ? 2 : 0, j == 0 ? 2 : 1, new float[0], 0, new float[0], false))
                .toList();
        Column column = Column.of(
                statisticsName(columns.stream().map(Column::name).toList()),
                Column.Kind.NUMBERS,
                numbers.size(),
                new Transform.Bins(numbers));
        return earlier.inherited(new LabelStatistics(column, sources, new long[0], new float[0]), columns);
    }
}
