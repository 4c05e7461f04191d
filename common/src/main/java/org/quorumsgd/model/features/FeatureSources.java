package org.quorumsgd.model.features;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/** Matches the features of two preprocessings by column and category name, for a warm start. */
public final class FeatureSources {
    /** Stands for a feature of which the earlier model knows nothing. */
    public static final int NONE = -1;

    private FeatureSources() {}

    /** Returns the input of the earlier preprocessing that corresponds to an input of the later one, if there is one. */
    public static Optional<String> input(Preprocessing later, String input, Preprocessing earlier) {
        String name = input;
        List<Column> columns = later.allColumns();
        for (int i = 0; i < columns.size(); i++) {
            if (Preprocessing.ownInput(i).equals(input)) {
                name = Preprocessing.ownInput(indexOf(earlier.allColumns(), columns.get(i)));
            }
        }
        return earlier.inputs().stream().map(Input::name).filter(name::equals).findFirst();
    }

    /**
     * Returns for each feature of an input the index of the feature that the same row would set in the corresponding earlier input, or
     * {@link #NONE}. A new category has the source that the earlier model uses for unseen ones. Standardized numbers match although
     * their scaling differs; bins match only if they were taken over.
     */
    public static int[] of(Preprocessing later, String input, Preprocessing earlier) {
        int size = later.inputs().stream()
                .filter(each -> each.name().equals(input))
                .findFirst()
                .orElseThrow()
                .size();
        int[] sources = new int[size];
        Arrays.fill(sources, NONE);
        int first = 0;
        List<Column> columns = later.allColumns();
        List<Column> known = earlier.allColumns();
        for (int i = 0; i < columns.size(); i++) {
            Column column = columns.get(i);
            int count = count(columns, i, input);
            int match = indexOf(known, column);
            if (match >= 0 && count > 0) {
                String earlierInput = input.equals(Preprocessing.ownInput(i)) ? Preprocessing.ownInput(match) : input;
                int earlierFirst = IntStream.range(0, match)
                        .map(j -> count(known, j, earlierInput))
                        .sum();
                int[] within = within(input, column, count, known.get(match), count(known, match, earlierInput));
                for (int j = 0; j < count; j++) {
                    sources[first + j] = within[j] == NONE ? NONE : earlierFirst + within[j];
                }
            }
            first += count;
        }
        return sources;
    }

    private static int indexOf(List<Column> columns, Column column) {
        return columns.stream().map(Column::name).toList().indexOf(column.name());
    }

    /** Returns how many features a column has in an input. */
    private static int count(List<Column> columns, int column, String input) {
        Transform transform = columns.get(column).transform();
        return switch (input) {
            case Input.DENSE -> transform.denseFeatures();
            case Preprocessing.LOOKUPS -> transform.lookups();
            default ->
                transform
                        .ownInput(Preprocessing.ownInput(column))
                        .filter(own -> own.name().equals(input))
                        .map(Input::size)
                        .orElse(0);
        };
    }

    private static int[] within(String input, Column column, int count, Column earlier, int earlierCount) {
        Map<String, Integer> known = new HashMap<>();
        earlier.categories().forEach(category -> known.put(category, known.size()));
        IntUnaryOperator source;
        if (earlierCount == 0
                || column.transform().getClass() != earlier.transform().getClass()
                || (column.kind() != earlier.kind()
                        && (column.kind().hasKeys() || earlier.kind().hasKeys()))) {
            source = j -> NONE;
        } else if (column.kind().hasKeys()) {
            int unseen = earlier.pooledShare() > 0 ? 0 : NONE;
            source = j -> j == 0 || j > column.categories().size()
                    ? unseen
                    : 1 + known.getOrDefault(column.categories().get(j - 1), unseen - 1);
        } else if (column.transform() instanceof Transform.OneHot) {
            source = j -> known.getOrDefault(column.categories().get(j), NONE);
        } else if (earlier.transform() instanceof Transform.Lookup lookup) {
            source = j -> lookup.index(
                    switch (j) {
                        case Transform.Lookup.OTHER -> Column.UNSEEN;
                        case Transform.Lookup.MISSING -> Float.NaN;
                        default ->
                            known.getOrDefault(
                                    column.categories().get(j - Transform.Lookup.FIRST), (int) Column.UNSEEN);
                    });
        } else if (column.transform() instanceof Transform.Bins bins
                && column.kind() == earlier.kind()
                && column.numbers() == earlier.numbers()) {
            return ofBins(bins.binned(), ((Transform.Bins) earlier.transform()).binned(), input.equals(Input.DENSE));
        } else {
            source = j -> count == earlierCount ? j : NONE;
        }
        return IntStream.range(0, count).map(source).toArray();
    }

    /** Returns the sources of the dense or the sparse features of numbers. Each may have gained or lost bins at its upper end, and a feature for missing values. */
    private static int[] ofBins(List<BinnedNumber> later, List<BinnedNumber> earlier, boolean dense) {
        IntStream.Builder sources = IntStream.builder();
        for (BinnedNumber number : later) {
            int match = 0;
            int first = 0;
            for (; match < earlier.size() && !earlier.get(match).hasSourceOf(number); match++) {
                first += dense ? 1 : earlier.get(match).lookups();
            }
            for (int j = 0; j < (dense ? 1 : number.lookups()); j++) {
                int within = match == earlier.size() ? NONE : dense ? 0 : ofLookup(j, number, earlier.get(match));
                sources.add(within == NONE ? NONE : first + within);
            }
        }
        return sources.build().toArray();
    }

    private static int ofLookup(int j, BinnedNumber later, BinnedNumber earlier) {
        if (j < later.bins()) {
            return j < earlier.bins() ? j : NONE;
        }
        int source = j - later.bins() + earlier.bins();
        return source < earlier.lookups() ? source : NONE;
    }
}
