package org.quorumsgd.training.gate;

import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.XXH64;

/**
 * The smallest hashes of a table's rows, which show how many rows two tables have in common.
 *
 * @param hashes in ascending order; 32 bits come from a row's id or else its features, 16 from its features and 16 from its labels
 */
record Fingerprints(List<Long> hashes) {
    static final Fingerprints NONE = new Fingerprints(List.of());

    private static final int KEPT = 1000;
    private static final long KEY = -1L << 32;
    private static final long FEATURES = 0xffff0000L;
    private static final long LABELS = 0xffff;

    /**
     * What has become of an earlier table's rows, each as a share of them. All are NaN if that is not known.
     *
     * @param gone they have left the table, or have no id and other features
     * @param relabelled they have another label
     * @param edited they have another label or other features
     * @param arrived the rows that the earlier table did not have
     */
    record Turnover(double gone, double relabelled, double edited, double arrived) {
        /** Says so if a tenth of the rows that are left have another label. */
        Optional<String> relabelling(String label) {
            double share = relabelled / (1 - gone);
            return share > 0.1 && gone < 0.5
                    ? Optional.of(
                            Math.round(100 * share) + " % of the rows that both nights have now have another " + label)
                    : Optional.empty();
        }
    }

    static Fingerprints of(Sample sample, Collection<String> columns, List<String> labels) {
        int[] features = indices(sample, columns.stream().filter(name -> !labels.contains(name)));
        int[] targets = indices(sample, labels.stream().filter(columns::contains));
        return new Fingerprints(sample.rows().stream()
                .map(row -> {
                    long own = hash(row, features);
                    return ((row.id() == 0 ? own : row.id()) & KEY) | (own & FEATURES) | (hash(row, targets) & LABELS);
                })
                .distinct()
                .sorted()
                .limit(KEPT)
                .toList());
    }

    private static int[] indices(Sample sample, Stream<String> names) {
        return names.sorted().mapToInt(sample.layout()::indexOf).toArray();
    }

    private static long hash(Sample.Example row, int[] columns) {
        long hash = 0;
        for (int column : columns) {
            hash = XXH64.hashInt(Objects.hashCode(row.values().get(column)), hash);
        }
        return hash;
    }

    Turnover since(Fingerprints earlier) {
        long end = Math.min(end(), earlier.end());
        Set<Long> now = upTo(end);
        Set<Long> then = earlier.upTo(end);
        double rows = then.isEmpty() ? Double.NaN : then.size();
        double kept = matching(then, now, KEY) / rows;
        return new Turnover(
                1 - kept,
                kept - matching(then, now, KEY | LABELS) / rows,
                kept - matching(then, now, KEY | FEATURES | LABELS) / rows,
                (now.size() - matching(now, then, KEY)) / rows);
    }

    /** Counts the hashes that equal one of the others in some bits. */
    private static int matching(Set<Long> hashes, Set<Long> others, long bits) {
        Set<Long> masked = others.stream().map(hash -> hash & bits).collect(Collectors.toSet());
        return (int)
                hashes.stream().filter(hash -> masked.contains(hash & bits)).count();
    }

    private long end() {
        return hashes.size() < KEPT ? Long.MAX_VALUE : hashes.get(KEPT - 1);
    }

    private Set<Long> upTo(long end) {
        return hashes.stream().filter(hash -> hash <= end).collect(Collectors.toSet());
    }
}
