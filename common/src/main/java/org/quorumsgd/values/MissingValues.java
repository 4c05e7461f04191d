package org.quorumsgd.values;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** The spellings of a missing value in files from R, pandas, databases and spreadsheets. */
public final class MissingValues {
    /** The spellings that are never a class of a label. "None", "unknown" and "-" can be one. */
    private static final List<String> OF_LABELS =
            List.of("NA", "N/A", "n/a", "#N/A", "<NA>", "NaN", "nan", "NULL", "null", "\\N", "?");

    private static final Set<String> USUAL = Set.of(
            "", "na", "n/a", "n.a.", "<na>", "nan", "nat", "null", "(null)", "\\n", "none", "nil", "missing", "unknown",
            "?", "-", "--", "–", "—", ".", "..", "#n/a", "#na", "#div/0!", "#value!", "#ref!", "#num!", "#name?",
            "#null!");

    private static final int LONGEST = 12;

    private MissingValues() {}

    /** Returns the spellings of a missing label in a column with these values. NA is North America beside EU, or Namibia beside DE. */
    public static List<String> ofLabels(Collection<String> values) {
        boolean hasCodes = values.stream().anyMatch(text -> !text.equals("NA") && text.matches("[A-Z]{2}"));
        return OF_LABELS.stream()
                .filter(text -> !(hasCodes && text.equals("NA")))
                .toList();
    }

    /** Whether the text stands for a missing value in a column of numbers or dates. */
    public static boolean isUsual(String text) {
        return text.length() <= LONGEST && USUAL.contains(text.strip().toLowerCase(Locale.ROOT));
    }
}
