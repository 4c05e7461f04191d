package org.quorumsgd.run;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.quorumsgd.migration.StoredFile;

/**
 * How often each feature column of a table had no value in training: {@code missing.json}.
 *
 * @param shares of the training rows, from 0 to 1, by the column's name
 */
public record MissingShares(int format, Map<String, Double> shares) {
    /** The name of the file in a run directory. */
    public static final String FILE = "missing.json";

    private static final int FORMAT = StoredFile.MISSING.newest();

    public MissingShares {

        shares = Collections.unmodifiableMap(new TreeMap<>(Map.copyOf(shares)));
    }

    public static MissingShares of(Map<String, Double> shares) {
        return new MissingShares(FORMAT, shares);
    }

    public byte[] toJson() {
        return Json.pretty(this);
    }

    /** Reads what {@link #toJson} wrote. */
    public static MissingShares fromJson(String file, byte[] json) {
        return Json.read(file, json, MissingShares.class, StoredFile.MISSING);
    }
}
