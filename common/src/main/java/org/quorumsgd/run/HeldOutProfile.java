package org.quorumsgd.run;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.quorumsgd.migration.StoredFile;

/**
 * What a sample of a table's held-out rows was like, for the comparison with rows that are scored later: {@code held-out.json}. A <em>period</em> is a
 * day, or several days if it takes them to have {@link #FEWEST_ROWS}. Rows without a time or date are one period.
 *
 * @param columns those of single values, by name
 * @param predictions of the first label, or of the probabilities of the first classes
 */
public record HeldOutProfile(int format, Map<String, Values> columns, List<Level> predictions) {
    /** The name of the file in a run directory. */
    public static final String FILE = "held-out.json";

    /** Fewer rows may well be all of one kind. */
    public static final int FEWEST_ROWS = 20;

    public static final int MOST_CLASSES = 20;

    private static final int FORMAT = StoredFile.HELD_OUT.newest();

    /** Stands for a run that has no such file. */
    public static final HeldOutProfile UNKNOWN = of(Map.of(), List.of());

    /**
     * The shares of a column's values, from 0 to 1.
     *
     * @param unseen among those that are not missing
     * @param mostAlike the largest share that one value has among them in any period; 1 if they are equal within nearly every day
     * @param important whether its permutation importance is beyond chance
     */
    public record Values(double missing, double unseen, double mostAlike, boolean important) {}

    /**
     * The predictions for a label or a class.
     *
     * @param deviation the standard deviation between rows
     * @param drift that of the true mean of a period around {@code mean}
     */
    public record Level(String name, double mean, double weightedMean, double deviation, double drift) {}

    public HeldOutProfile {

        columns = Collections.unmodifiableMap(new TreeMap<>(columns));
        predictions = List.copyOf(predictions);
    }

    public static HeldOutProfile of(Map<String, Values> columns, List<Level> predictions) {
        return new HeldOutProfile(FORMAT, columns, predictions);
    }

    public byte[] toJson() {
        return Json.pretty(this);
    }

    /** Reads what {@link #toJson} wrote. */
    public static HeldOutProfile fromJson(String file, byte[] json) {
        return Json.read(file, json, HeldOutProfile.class, StoredFile.HELD_OUT);
    }
}
