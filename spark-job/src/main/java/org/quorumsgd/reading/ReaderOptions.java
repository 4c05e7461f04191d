package org.quorumsgd.reading;

import java.io.Serializable;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.quorumsgd.config.InvalidInputException;

/** The options that the user has given for a table's files. As in Spark, the case of their names does not matter. */
final class ReaderOptions implements Serializable {
    private static final long serialVersionUID = 1L;

    static final String SEPARATOR = "sep";
    static final String ENCODING = "encoding";
    static final String NULL_VALUE = "nullValue";

    private final TreeMap<String, String> given = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private final List<String> missing;
    private final String dateFormat;
    private final String timestampFormat;

    ReaderOptions(Map<String, String> options) {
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
    }

    Optional<String> get(String name) {
        return Optional.ofNullable(given.get(name));
    }

    Optional<Boolean> flag(String name) {
        return get(name).map(Boolean::parseBoolean);
    }

    /** Returns a copy to pass to {@code spark.read}, which ignores the options that it does not know. */
    Map<String, String> forSpark() {
        return new TreeMap<>(given);
    }

    /** The text that is a missing value in every column, if the user has named one. */
    List<String> missing() {
        return missing;
    }

    /** The user's pattern for one of the two forms that need one, or an empty text. */
    String pattern(WrittenForm form) {
        return form == WrittenForm.DATE_FORMAT
                ? dateFormat
                : form == WrittenForm.TIMESTAMP_FORMAT ? timestampFormat : "";
    }

    Optional<WrittenForm> decimal() {
        return get("decimal").map(sign -> sign.equals(",") ? WrittenForm.DECIMAL_COMMA : WrittenForm.DECIMAL_POINT);
    }
}
