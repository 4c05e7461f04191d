package org.quorumsgd.reading;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.apache.spark.sql.SparkSession;
import org.quorumsgd.config.InvalidInputException;

/** CSV files, which tell neither separator nor encoding nor types: read as their first line says, and refused where that cannot be right. */
public final class DelimitedText {
    static final String FORMAT = "csv";

    private static final String ENCODING = "encoding";
    private static final String SEPARATOR = "sep";
    private static final String HEADER = "header";
    private static final String INFERENCE = "inferSchema";
    private static final String UNNAMED = "_c[0-9]+";

    /** A row with more or fewer values than names is an error, whichever columns are asked for. */
    private static final Map<String, String> USUAL = Map.of(
            HEADER,
            "true",
            INFERENCE,
            "true",
            "ignoreLeadingWhiteSpace",
            "true",
            "ignoreTrailingWhiteSpace",
            "true",
            "mode",
            "FAILFAST",
            "columnPruning",
            "false");

    private DelimitedText() {}

    /** @param given options that the user has set */
    static TableOpener.Opening opening(SparkSession session, String path, Map<String, String> given) {
        Map<String, String> options = new LinkedHashMap<>(USUAL);
        given.forEach((name, value) -> options.put(usualName(name), value));
        String line = firstLine(session, path, options);
        if (line.indexOf('\0') >= 0 && !options.containsKey(ENCODING)) {
            options.putAll(Map.of(ENCODING, "UTF-16", "multiLine", "true"));
            line = firstLine(session, path, options);
        }
        if (line.indexOf('\0') >= 0 || line.indexOf('\uFFFD') >= 0) {
            throw InvalidInputException.of("Invalid encoding of " + path + ": "
                    + line.replace('\0', ' ').strip()
                    + " (expected UTF-8; \"encoding=windows-1252\" in data.options reads another)");
        }
        if (line.matches("(?i)\"?sep=.\"?")) { // Excel's own
            throw InvalidInputException.of("Invalid first line of " + path + ": " + line
                    + " (expected a name for each column; remove this line)");
        }
        options.putIfAbsent(SEPARATOR, FirstLine.separator(line));
        if (Boolean.parseBoolean(options.get(HEADER))) {
            String[] names = names(session, path, options);
            if (!given.containsKey(HEADER) && FirstLine.isData(names)) {
                options.put(HEADER, "false");
            } else {
                check(path, names);
            }
        }
        if (!Boolean.parseBoolean(options.get(INFERENCE))) {
            return any -> any.read().options(options).csv(path);
        }
        TypedText typed = TypedText.of(
                session.read().options(options).csv(path).schema(),
                types -> session.read().schema(types).options(options).csv(path),
                ";".equals(options.get(SEPARATOR)));
        return any ->
                typed.read(types -> any.read().schema(types).options(options).csv(path));
    }

    private static String usualName(String option) {
        return switch (option.toLowerCase(Locale.ROOT)) {
            case "delimiter", "sep" -> SEPARATOR;
            case "charset", "encoding" -> ENCODING;
            case "header" -> HEADER;
            case "inferschema" -> INFERENCE;
            default -> option;
        };
    }

    /** By a separator and a quote that no file has. */
    private static String firstLine(SparkSession session, String path, Map<String, String> options) {
        Map<String, String> whole = new LinkedHashMap<>(options);
        whole.putAll(Map.of(HEADER, "true", SEPARATOR, "\u0001", "quote", ""));
        String[] names = names(session, path, whole);
        if (names.length == 0) {
            throw InvalidInputException.of(
                    "Invalid table " + path + ": no line (expected names of columns, then rows)");
        }
        return names[0];
    }

    private static String[] names(SparkSession session, String path, Map<String, String> options) {
        return session.read()
                .options(options)
                .option(INFERENCE, false)
                .csv(path)
                .schema()
                .fieldNames();
    }

    private static void check(String path, String[] names) {
        long unnamed = Arrays.stream(names).filter(DelimitedText::isUnnamed).count();
        if (2 * unnamed > names.length) {
            throw InvalidInputException.of("Invalid first line of " + path + ": " + String.join(", ", names)
                    + " (expected a name for each column, and no title above them)");
        }
    }

    /** Whether the column had no name; a data frame's index is saved like that. */
    public static boolean isUnnamed(String column) {
        return column.matches(UNNAMED);
    }
}
