package org.quorumsgd.table;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.IntStream;
import org.quorumsgd.config.Behaviour;
import org.quorumsgd.features.BinFitter;
import org.quorumsgd.features.BinnedNumber;
import org.quorumsgd.features.CalendarPart;
import org.quorumsgd.features.Column;
import org.quorumsgd.features.Transform;
import org.quorumsgd.run.Part;

/** Chooses each column's transform for the table preset. */
final class ColumnFitter {
    private static final int BINS = 16;

    /** Longer arrays are taken for embeddings or pixels, which are scaled but not binned. */
    private static final int LONGEST_BINNED = 256;

    /** A column with more categories gets a narrow embedding in place of rows of the first layer. */
    private static final int MOST_LOOKUPS = 1024;

    private static final int FEWEST_WORD_BUCKETS = 1 << 10;
    private static final int MOST_WORD_BUCKETS = 1 << 18;

    private final SelectedColumns selected;
    private final TableScan scan;
    private final Vocabularies vocabularies;
    private final float[][][] sample;
    private final boolean extendsBins;

    ColumnFitter(SelectedColumns selected, TableScan scan, Vocabularies vocabularies, Behaviour behaviour) {
        this.extendsBins = behaviour.isAtLeast(Behaviour.V3);
        this.selected = selected;
        this.scan = scan;
        this.vocabularies = vocabularies;
        this.sample = scan.sample()
                .byColumn(IntStream.range(0, selected.features().size())
                        .map(i -> selected.features().get(i).kind() == SelectedColumns.Kind.SPARSE
                                ? 1
                                : scan.column(i).length())
                        .toArray());
    }

    /** Fits every column. Those that an earlier model has keep its transforms, so that its weights keep their meaning. */
    List<Column> columns(List<Column> earlier) {
        return IntStream.range(0, selected.features().size())
                .mapToObj(i -> {
                    Column fitted = column(i);
                    return earlier.stream()
                            .filter(column -> column.name().equals(fitted.name()))
                            .findFirst()
                            .map(column -> continued(column, fitted, i))
                            .orElse(fitted);
                })
                .toList();
    }

    private Column column(int feature) {
        SelectedColumns.Feature of = selected.features().get(feature);
        return switch (of.kind()) {
            case NUMBER, NUMBERS -> of.numeric(scan.column(feature), bins(feature, of.isDate()));
            case TEXT -> text(feature);
            case SPARSE ->
                entries(of.name(), Column.Kind.SPARSE, scan.column(feature).length(), magnitude(feature));
        };
    }

    private Transform bins(int feature, boolean isDate) {
        float[][] numbers = sample[feature];
        List<BinnedNumber> binned = new ArrayList<>();
        for (int j = 0; j < numbers.length; j++) {
            float[] values = varying(
                    numbers[j],
                    scan.column(feature).minimum()[j],
                    scan.column(feature).maximum()[j]);
            for (CalendarPart part : isDate ? List.of(CalendarPart.values()) : List.of(CalendarPart.NONE)) {
                BinFitter.fit(j, part, values, numbers.length > LONGEST_BINNED ? 0 : BINS)
                        .ifPresent(binned::add);
            }
        }
        return new Transform.Bins(binned);
    }

    /** Adds the smallest and the largest value to a sample that has missed all rare values of a number, such as a flag. */
    private static float[] varying(float[] sample, float minimum, float maximum) {
        boolean constant =
                IntStream.range(0, sample.length).allMatch(row -> Float.compare(sample[row], sample[0]) == 0);
        if (!constant || minimum > maximum) {
            return sample;
        }
        float[] values = Arrays.copyOf(sample, sample.length + 2);
        values[sample.length] = minimum;
        values[sample.length + 1] = maximum;
        return values;
    }

    private float magnitude(int feature) {
        return BinFitter.fit(0, CalendarPart.NONE, Arrays.copyOf(sample[feature][0], sample[feature][0].length + 1), 0)
                .map(BinnedNumber::median)
                .filter(median -> median > 0)
                .orElse(1f);
    }

    /** A column is free text if most of its values are rare and they have several words. */
    private Column text(int feature) {
        ColumnScan column = scan.column(feature);
        Column category = category(feature, List.of());
        if (category.pooledShare() * scan.count(Part.TRAINING) <= column.present() / 2.0
                || column.words() < 2 * column.present()) {
            return category;
        }
        long buckets =
                Math.max(FEWEST_WORD_BUCKETS, Math.min(MOST_WORD_BUCKETS, Long.highestOneBit(column.words() / 4)));
        return entries(category.name(), Column.Kind.TEXT, (int) buckets, 1);
    }

    private static Column entries(String name, Column.Kind kind, int dimension, float scale) {
        return new Column(
                name, kind, 0, List.of(), 0, new float[0], new float[0], new Transform.Entries(dimension, scale));
    }

    private Column category(int feature, List<String> known) {
        SortedMap<String, Long> frequent = vocabularies.frequent(feature);
        long present = scan.column(feature).present();
        long pooled =
                present - frequent.values().stream().mapToLong(Long::longValue).sum();
        long rows = scan.count(Part.TRAINING);
        Set<String> categories = new LinkedHashSet<>(known);
        categories.addAll(frequent.keySet());
        Transform lookup =
                new Transform.Lookup(categories.size(), pooled > 0, present < rows, categories.size() > MOST_LOOKUPS);
        return new Column(
                selected.features().get(feature).name(),
                Column.Kind.CATEGORY,
                1,
                List.copyOf(categories),
                (double) pooled / rows,
                new float[0],
                new float[0],
                lookup);
    }

    private Column continued(Column earlier, Column fitted, int feature) {
        boolean isText = selected.features().get(feature).kind() == SelectedColumns.Kind.TEXT;
        if (isText && earlier.transform() instanceof Transform.Lookup was) {
            Column both = category(feature, earlier.categories());
            Transform.Lookup is = (Transform.Lookup) both.transform();
            return both.with(new Transform.Lookup(
                    is.size(), was.pooled() || is.pooled(), was.gaps() || is.gaps(), was.embedded()));
        }
        if (isText
                ? earlier.kind() == Column.Kind.TEXT
                : earlier.kind() == Column.Kind.SPARSE
                        && earlier.transform() instanceof Transform.Entries was
                        && was.dimension() == scan.column(feature).length()) {
            return earlier;
        }
        boolean sameNumbers = earlier.kind() == fitted.kind() && earlier.numbers() == fitted.numbers();
        if (!sameNumbers
                || !(earlier.transform() instanceof Transform.Bins was)
                || !(fitted.transform() instanceof Transform.Bins is)) {
            return fitted;
        }
        // Numbers that were constant before come last, so that the earlier features keep their places.
        List<BinnedNumber> all = new ArrayList<>(was.binned());
        if (extendsBins && fitted.numbers() <= LONGEST_BINNED) {
            all.replaceAll(known -> is.binned().stream()
                    .filter(known::hasSourceOf)
                    .findFirst()
                    .map(number -> BinFitter.extended(known, number, sample[feature][known.index()]))
                    .orElse(known));
        }
        is.binned().stream()
                .filter(number -> was.binned().stream().noneMatch(number::hasSourceOf))
                .forEach(all::add);
        return fitted.with(new Transform.Bins(all));
    }
}
