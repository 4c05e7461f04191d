package org.quorumsgd.data.init;

import java.util.Arrays;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.PlainLine;
import org.quorumsgd.config.Problems;
import org.quorumsgd.config.SplitBy;
import org.quorumsgd.data.reading.FeaturePatterns;
import org.quorumsgd.data.table.column.Feature;
import org.quorumsgd.data.table.column.NumberKind;
import org.quorumsgd.data.table.column.TextKind;
import org.quorumsgd.data.table.scan.SampleColumns;
import org.quorumsgd.data.table.scan.Slot;
import org.quorumsgd.data.table.scan.TableSource;
import org.quorumsgd.run.Part;
import org.quorumsgd.values.ColumnType;

/** Refuses the label in other words where only a pattern has made it a feature. A model of it would look perfect and be useless. */
public final class LabelCopies {
    private static final int SEARCHED_ROWS = 10_000;
    private static final int MOST_COPIES = 5;

    private LabelCopies() {}

    public static void refuse(TableSource source) {
        List<Feature> features = source.columns().features();
        // A single feature is meant, and a final training follows a run that has passed.
        if (features.size() < 2 || source.split().rule().by() == SplitBy.NONE) {
            return;
        }
        SampleColumns sample = source.statistics().detection().sample();
        boolean hasClasses = source.plan().target().loss().isOfClasses();
        // The sample has equal rows once, and a table of a few categories has too few different ones to show anything.
        long copies = hasClasses
                ? Math.max(
                        1,
                        Math.min(
                                MOST_COPIES,
                                source.scan().count(Part.TRAINING) / Math.max(1, sample.labels().length) / MOST_COPIES))
                : 1;
        Problems problems = new Problems();
        for (int i = 0; i < source.columns().labels().size(); i++) {
            int index = i;
            String name = source.columns().labels().get(i);
            SampledColumn label = column(
                    name, !hasClasses, copies, Arrays.stream(sample.labels()).mapToDouble(row -> row[index]));
            IntStream.range(0, features.size())
                    .parallel()
                    .filter(feature -> isSearched(features.get(feature), source))
                    .filter(feature -> Leaks.restates(
                            column(
                                    features.get(feature).name(),
                                    features.get(feature).kind() instanceof NumberKind,
                                    copies,
                                    DoubleStream.of(sample.of(new Slot(feature, 0)))),
                            label))
                    .mapToObj(feature -> PlainLine.of(features.get(feature).name()))
                    .forEachOrdered(feature -> problems.invalid(
                            "feature " + feature,
                            "it gives the label " + PlainLine.of(name) + " away",
                            "what is known when you predict; add \"!" + feature + "\" to " + Keys.DATA_FEATURES.name()
                                    + ", or \"" + feature + "\" if it is known"));
        }
        problems.throwIfAny();
    }

    private static boolean isSearched(Feature feature, TableSource source) {
        return (feature.kind() instanceof NumberKind || feature.kind() instanceof TextKind || feature.isDate())
                && !feature.name().equals(source.columns().roles().offset())
                && source.plan().features().stream()
                        .noneMatch(pattern -> FeaturePatterns.names(pattern, feature.name()));
    }

    private static SampledColumn column(String name, boolean isNumber, long copies, DoubleStream values) {
        return SampledColumn.of(
                name,
                isNumber ? ColumnType.NUMBER : ColumnType.TEXT,
                values.flatMap(value -> DoubleStream.generate(() -> value).limit(copies))
                        .limit(SEARCHED_ROWS)
                        .<@Nullable Object>mapToObj(value -> Double.isNaN(value) ? null : value)
                        .toList());
    }
}
