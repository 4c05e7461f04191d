package org.quorumsgd.run;

import java.util.regex.Pattern;

/**
 * Text in a table that people open in a spreadsheet, which takes what begins with {@code = + - @}, a tab or a carriage return
 * for a formula and runs it. An apostrophe before it makes it text there; {@link #read} takes it away again. Numbers stay as
 * they are.
 */
public final class SpreadsheetText {
    /** As any country writes them, also those of telephones, and a bare sign, which stands for no value. */
    private static final Pattern NUMBER = Pattern.compile(
            "[+-](?:(?:[.,]*+\\d|[\\h'’]\\d)++[.,]?(?:e[+-]?\\d+)?%?|inf(?:inity)?)?", Pattern.CASE_INSENSITIVE);

    /** With the apostrophes that such a text has itself, so that each text comes back. */
    private static final Pattern FORMULA = Pattern.compile("'*[=+@\\t\\r-].*", Pattern.DOTALL);

    private SpreadsheetText() {}

    /** Changes only what a spreadsheet would run, for text that Quorum does not read back. */
    public static String inert(String text) {
        return text.startsWith("'") ? text : written(text);
    }

    static String written(String text) {
        return FORMULA.matcher(text).matches() && !NUMBER.matcher(text).matches() ? "'" + text : text;
    }

    static String read(String cell) {
        return cell.startsWith("'") && FORMULA.matcher(cell).matches() ? cell.substring(1) : cell;
    }
}
