package org.quorumsgd.run;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.quorumsgd.config.InvalidInputException;

/**
 * How often each feature column of a table had no value in training: {@code missing.json}.
 *
 * @param shares of the training rows, from 0 to 1, by the column's name
 */
public record MissingShares(int format, Map<String, Double> shares) {
    /** The name of the file in a run directory. */
    public static final String FILE = "missing.json";

    private static final int FORMAT = 1;

    public MissingShares {
        if (format != FORMAT) {
            throw InvalidInputException.of("Invalid format of " + FILE + ": " + format + " (expected " + FORMAT
                    + "; a later format needs a later version of Quorum)");
        }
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
        return Json.read(file, json, MissingShares.class);
    }
}
