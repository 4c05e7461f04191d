package org.quorumsgd.data.text;

import java.io.Serializable;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.values.WrittenForm;

/** The options that the user has given for a table's files. As in Spark, the case of their names does not matter. */
public final class ReaderOptions implements Serializable {
    private static final long serialVersionUID = 1L;

    static final String SEPARATOR = "sep";
    public static final String ENCODING = "encoding";
    public static final String NULL_VALUE = "nullValue";

    private final TreeMap<String, String> given = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private final List<String> missing;
    private final String dateFormat;
    private final String timestampFormat;

    public ReaderOptions(Map<String, String> options) {
        options.forEach((name, value) -> given.put(
                switch (name.toLowerCase(Locale.ROOT)) {
                    case "delimiter" -> SEPARATOR;
                    case "charset" -> ENCODING;
                    default -> name;
                },
                value));
        missing = get(NULL_VALUE).stream().toList();
        dateFormat = get("dateFormat").orElse("");
        timestampFormat = get("timestampFormat").orElse("");
        if (!get("decimal").orElse(".").matches("[.,]")) {
            throw InvalidInputException.of("Invalid option decimal: " + given.get("decimal") + " (expected . or ,)");
        }
        if (!get(RowNames.OPTION).orElse("true").matches("(?i)true|false")) {
            throw InvalidInputException.of("Invalid option " + RowNames.OPTION + ": " + given.get(RowNames.OPTION)
                    + " (expected true or false)");
        }
    }

    public Optional<String> get(String name) {
        return Optional.ofNullable(given.get(name));
    }

    public Optional<Boolean> flag(String name) {
        return get(name).map(Boolean::parseBoolean);
    }

    /** Returns a copy to pass to {@code spark.read}, which ignores the options that it does not know. */
    public Map<String, String> forSpark() {
        return new TreeMap<>(given);
    }

    /** The text that is a missing value in every column, if the user has named one. */
    public List<String> missing() {
        return missing;
    }

    /** The user's pattern of dates, or an empty text. */
    public String dateFormat() {
        return dateFormat;
    }

    /** The user's pattern of times, or an empty text. */
    public String timestampFormat() {
        return timestampFormat;
    }

    /** Returns the user's pattern for one of the two forms that need one, or else an empty text. */
    public String pattern(WrittenForm form) {
        return form == WrittenForm.DATE_FORMAT
                ? dateFormat()
                : form == WrittenForm.TIMESTAMP_FORMAT ? timestampFormat() : "";
    }

    /** Returns the form of numbers that the user has chosen. */
    public Optional<WrittenForm> decimal() {
        return get("decimal").map(sign -> sign.equals(",") ? WrittenForm.DECIMAL_COMMA : WrittenForm.DECIMAL_POINT);
    }
}
