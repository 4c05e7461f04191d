package org.quorumsgd.gate;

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
 * @param hashes in ascending order; the low 16 bits come from the labels, and the others from the remaining columns
 */
record Fingerprints(List<Long> hashes) {
    static final Fingerprints NONE = new Fingerprints(List.of());

    private static final int KEPT = 1000;
    private static final long LABEL_BITS = 0xffff;

    /**
     * What has become of an earlier table's rows, each as a share of them. All are NaN if that is not known.
     *
     * @param gone they have left the table, or have other features
     * @param relabelled they have the same features and another label
     * @param arrived the rows that the earlier table did not have
     */
    record Turnover(double gone, double relabelled, double arrived) {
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
                .map(row -> (hash(row, features) & ~LABEL_BITS) | (hash(row, targets) & LABEL_BITS))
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
        Set<Long> features = now.stream().map(hash -> hash & ~LABEL_BITS).collect(Collectors.toSet());
        double kept = (double) then.stream().filter(now::contains).count();
        double gone = (double) then.stream()
                .filter(hash -> !features.contains(hash & ~LABEL_BITS))
                .count();
        double relabelled = then.size() - kept - gone;
        double rows = then.isEmpty() ? Double.NaN : then.size();
        return new Turnover(gone / rows, relabelled / rows, (now.size() - kept - relabelled) / rows);
    }

    private long end() {
        return hashes.size() < KEPT ? Long.MAX_VALUE : hashes.get(KEPT - 1);
    }

    private Set<Long> upTo(long end) {
        return hashes.stream().filter(hash -> hash <= end).collect(Collectors.toSet());
    }
}
