package org.quorumsgd.config;

import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * How one group differs from the configuration under {@code model.varied}. The numbers are factors.
 *
 * @param hasBins whether it sees the bins of numbers beside their scaled values
 */
public record GroupVariant(double rate, double dropout, double l2, boolean hasBins) implements Serializable {
    private static final List<GroupVariant> ALL = List.of(
            new GroupVariant(1, 1, 1, true),
            new GroupVariant(1.5, 0.5, 3, true),
            new GroupVariant(1, 0.5, 1, false),
            new GroupVariant(0.7, 2, 0.3, true),
            new GroupVariant(2, 1, 0.3, true),
            new GroupVariant(0.7, 0, 1, true),
            new GroupVariant(1.5, 2, 3, true),
            new GroupVariant(1.5, 1, 3, false));

    /** A classifier has these factors of the penalty. The large ones switch many weak columns off. */
    private static final List<Double> PENALTIES = List.of(1.0, 30.0, 1.0, 10.0, 0.3, 3.0, 30.0, 10.0);

    /** Returns the variant of each group, or none if the groups are alike. */
    public static List<GroupVariant> of(Configuration configuration) {
        int groups = configuration.value(Keys.MODEL_VARIED) ? configuration.value(Keys.GROUPS) : 0;
        return IntStream.range(0, groups)
                .mapToObj(group -> of(group % ALL.size(), configuration))
                .toList();
    }

    private static GroupVariant of(int index, Configuration configuration) {
        GroupVariant first = ALL.get(index);
        return configuration.value(Keys.MODEL_LOSS).isOfClasses()
                ? new GroupVariant(first.rate, first.dropout, PENALTIES.get(index), first.hasBins)
                : first;
    }

    /** Returns the configuration of the group's network. Dropout counts as if it were applied so many times, which keeps it below 1. */
    public Configuration regularised(Configuration common) {
        return common.replacing(Map.of(
                Keys.MODEL_DROPOUT,
                1 - StrictMath.pow(1 - common.value(Keys.MODEL_DROPOUT), dropout),
                Keys.MODEL_L2,
                l2 * common.value(Keys.MODEL_L2)));
    }
}
