package org.quorumsgd.reading;

import static org.apache.spark.sql.functions.concat;
import static org.apache.spark.sql.functions.lit;
import static org.apache.spark.sql.functions.regexp_replace;
import static org.apache.spark.sql.functions.split;

import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.apache.spark.sql.Column;

/** Ways in which people write numbers, dates and times that Spark takes for text or for something else. */
enum WrittenForm {
    /** 1.234,5 */
    DECIMAL_COMMA(
            "[-+]?(\\d+|[1-9]\\d{0,2}(\\.\\d{3})+)(,\\d+)?",
            text -> regexp_replace(regexp_replace(text, "\\.", ""), ",", ".").cast("double")),
    /** 2024-12-31T14:30:00Z, for which JSON has no type. */
    ISO(
            "\\d{4}-\\d{2}-\\d{2}([T ]\\d{2}:\\d{2}(:\\d{2}(\\.\\d+)?)?(Z|[-+]\\d{2}:?\\d{2})?)?",
            text -> text.cast("timestamp")),
    /** 2024/12/31 */
    YEAR_FIRST(
            "\\d{4}([./])" + Part.MONTH + "\\1" + Part.DAY + Part.CLOCK,
            text -> regexp_replace(text, "[./]", "-").cast("timestamp")),
    /** 31/12/2024 14:30 */
    DAY_FIRST(
            Part.DAY + "([./-])" + Part.MONTH + "\\1\\d{4}" + Part.CLOCK,
            text -> regexp_replace(text, Part.DATE, "$3-$2-$1").cast("timestamp")),
    /** 12/31/2024 14:30; with points it is the day that comes first. */
    MONTH_FIRST(
            Part.MONTH + "([/-])" + Part.DAY + "\\1\\d{4}" + Part.CLOCK,
            text -> regexp_replace(text, Part.DATE, "$3-$1-$2").cast("timestamp")),
    /** 14:30, as a part of the day. */
    TIME_OF_DAY(Part.HOUR + Part.MINUTE, text -> {
        Column parts = split(concat(text, lit(":0")), ":"); // seconds need not be there
        return parts.getItem(0)
                .cast("double")
                .divide(24)
                .plus(parts.getItem(1).cast("double").divide(24 * 60))
                .plus(parts.getItem(2).cast("double").divide(24 * 60 * 60));
    });

    private static final class Part {
        static final String DAY = "(?:0?[1-9]|[12]\\d|3[01])";
        static final String MONTH = "(?:0?[1-9]|1[0-2])";
        static final String HOUR = "(?:[01]?\\d|2[0-3])";
        static final String MINUTE = ":[0-5]\\d(?::[0-5]\\d)?";
        static final String CLOCK = "(?: " + HOUR + MINUTE + ")?";
        static final String DATE = "^(\\d+)[./-](\\d+)[./-](\\d{4})";
    }

    private final Pattern pattern;
    private final UnaryOperator<Column> read;

    WrittenForm(String pattern, UnaryOperator<Column> read) {
        this.pattern = Pattern.compile(pattern);
        this.read = read;
    }

    boolean fits(String text) {
        return pattern.matcher(text).matches();
    }

    /** What text of this form says. */
    Column read(Column text) {
        return read.apply(text);
    }
}
