package org.quorumsgd.run;

import java.util.List;
import java.util.Set;
import org.quorumsgd.migration.StoredFile;

/**
 * What a warm start needs to know about the rows of an earlier run, to tell whether its own held-out rows are unseen. Positions are those of
 * the run's {@link SplitRule}.
 *
 * @param sample the smallest hashes of whole rows, ascending; empty for any other split
 * @param last the largest position; infinite if it is not known
 * @param leakedUntil the position up to which the model's ancestors may have been trained on held-out rows; minus infinity if they were not
 */
public record SeenRows(int format, List<Double> sample, double last, double leakedUntil) {
    /** The name of the file in a run directory. */
    public static final String FILE = "seen.json";

    private static final int FORMAT = StoredFile.SEEN.newest();

    /** Stands for a run that has no such file. */
    public static final SeenRows UNKNOWN = of(List.of(), Double.POSITIVE_INFINITY);

    public SeenRows {

        sample = List.copyOf(sample);
    }

    /** Describes the rows of a run without ancestors. */
    public static SeenRows of(List<Double> sample, double last) {
        return new SeenRows(FORMAT, sample, last, Double.NEGATIVE_INFINITY);
    }

    /** Returns the same with another {@link #leakedUntil}. */
    public SeenRows leakingUntil(double position) {
        return new SeenRows(format, sample, last, position);
    }

    /** Estimates the share of these rows that a later table does not have with the same values. It is NaN if the samples cannot be compared. */
    public double shareMissingIn(SeenRows later) {
        if (later.sample.isEmpty()) {
            return Double.NaN;
        }
        double end = later.sample.get(later.sample.size() - 1);
        Set<Double> found = Set.copyOf(later.sample);
        return sample.stream()
                .filter(position -> position <= end)
                .mapToDouble(position -> found.contains(position) ? 0 : 1)
                .average()
                .orElse(Double.NaN);
    }

    public byte[] toJson() {
        return Json.pretty(this);
    }

    /** Reads what {@link #toJson} wrote. */
    public static SeenRows fromJson(String file, byte[] json) {
        return Json.read(file, json, SeenRows.class, StoredFile.SEEN);
    }
}
