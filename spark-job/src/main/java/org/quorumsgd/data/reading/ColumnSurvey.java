package org.quorumsgd.data.reading;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.InternalRow;
import org.quorumsgd.data.text.ReaderOptions;
import org.quorumsgd.values.MissingValues;
import org.quorumsgd.values.WrittenForm;
import org.quorumsgd.values.WrittenNumbers;

/** What one pass finds out about the texts of a column. The result does not depend on the order or the partitions of the rows. */
final class ColumnSurvey implements Serializable {
    private static final long serialVersionUID = 1L;

    private static final int MOST_NUMBERS = 200;
    private static final int MOST_OTHERS = 30;
    private static final WrittenForm[] FORMS = WrittenForm.values();

    private static final Pattern NUMBER_OR_DATE =
            Pattern.compile("[-+(]?[$€£]?\\h?(\\d{1,3}([ ,.'’\\h]\\d{3})+|\\d+)([.,]\\d+)?\\h?[%€$£)]?"
                    + "|\\d{1,2}([./ -])(\\d{1,2}|\\p{L}{3,9})\\4\\d{2,4}|\\d{4}([./])\\d{1,2}\\6\\d{1,2}");

    /** One bit for each form that all values so far have. */
    private int forms = (1 << WrittenForm.NONE.ordinal()) - 1;

    /** Some of the distinct plain numbers and of the other texts; the usual spellings of missing are in neither set. */
    private final Set<String> numbers = new HashSet<>();

    private final TreeSet<String> others = new TreeSet<>();
    private final TreeSet<String> missing = new TreeSet<>();
    private final TreeSet<String> booleans = new TreeSet<>();
    private final TreeSet<String> units = new TreeSet<>();

    private int shortest = Integer.MAX_VALUE;
    private int longest;
    private boolean hasPadding;
    private boolean hasLeadingZeros;
    private boolean hasSeparators;
    private boolean resemblesNumbersOrDates = true;
    private boolean hasDoubledQuotes;
    private boolean hasAccents;
    private String undecodable = "";

    /** Surveys all columns of a table of texts in one Spark job. */
    static Map<String, ColumnSurvey> of(Dataset<Row> texts, ReaderOptions options) {
        String[] names = texts.columns();
        List<ColumnSurvey> all = TaskErrors.unwrapped(() -> {
            var parts = texts.queryExecution().toRdd().toJavaRDD().mapPartitions(rows -> {
                List<ColumnSurvey> part = empty(names.length);
                while (rows.hasNext()) {
                    InternalRow row = rows.next();
                    for (int i = 0; i < names.length; i++) {
                        if (!row.isNullAt(i)) {
                            part.get(i).add(row.getUTF8String(i).toString(), options);
                        }
                    }
                }
                return List.of(part).iterator();
            });
            return parts.getNumPartitions() == 0
                    ? empty(names.length)
                    : parts.treeReduce(ColumnSurvey::merged, MergeTree.depth(parts));
        });
        Map<String, ColumnSurvey> surveys = new LinkedHashMap<>();
        for (int i = 0; i < names.length; i++) {
            surveys.put(names[i], all.get(i));
        }
        return surveys;
    }

    /** The list is an ArrayList because Kryo cannot read unmodifiable ones. */
    private static List<ColumnSurvey> empty(int columns) {
        List<ColumnSurvey> surveys = new ArrayList<>();
        while (surveys.size() < columns) {
            surveys.add(new ColumnSurvey());
        }
        return surveys;
    }

    void add(String given, ReaderOptions options) {
        String text = given.strip();
        if (options.missing().contains(given)) {
            return;
        }
        hasPadding |= text.isEmpty() || text.length() < given.length();
        boolean isPlain = WrittenNumbers.isPlain(text);
        if (!isPlain && MissingValues.isUsual(text)) {
            missing.add(text);
            return;
        }
        for (int left = forms; left != 0; left &= left - 1) {
            WrittenForm form = FORMS[Integer.numberOfTrailingZeros(left)];
            boolean isKnown = isPlain && (form == WrittenForm.PLAIN_NUMBER || form == WrittenForm.DECIMAL_POINT);
            if (!isKnown && !form.fits(text, options.pattern(form))) {
                forms &= ~Integer.lowestOneBit(left);
            }
        }
        shortest = Math.min(shortest, text.length());
        longest = Math.max(longest, text.length());
        hasLeadingZeros |= WrittenNumbers.hasLeadingZero(text);
        hasSeparators = hasSeparators || text.indexOf('.') >= 0 || text.indexOf(',') >= 0;
        if (!isPlain) {
            addOther(text);
        } else if (numbers.size() < MOST_NUMBERS) {
            numbers.add(text);
        }
    }

    private void addOther(String text) {
        if (others.size() < MOST_OTHERS) {
            others.add(text);
        }
        if (WrittenForm.BOOLEAN.fits(text, "")) {
            booleans.add(text);
        }
        if (units.size() < 2 && (fits(WrittenForm.DECIMAL_POINT) || fits(WrittenForm.DECIMAL_COMMA))) {
            units.add(WrittenNumbers.unit(text));
            units.remove("");
        }
        resemblesNumbersOrDates =
                resemblesNumbersOrDates && NUMBER_OR_DATE.matcher(text).matches();
        hasDoubledQuotes |= text.startsWith("\"") && text.indexOf("\"\"", 1) > 0;
        if (text.indexOf('\uFFFD') >= 0) {
            undecodable = text;
        } else if (!hasAccents) {
            for (int i = 0; i < text.length(); i++) {
                hasAccents |= text.charAt(i) > Byte.MAX_VALUE;
            }
        }
    }

    private static List<ColumnSurvey> merged(List<ColumnSurvey> into, List<ColumnSurvey> from) {
        for (int i = 0; i < into.size(); i++) {
            into.get(i).add(from.get(i));
        }
        return into;
    }

    private void add(ColumnSurvey other) {
        forms &= other.forms;
        other.numbers.stream().takeWhile(text -> numbers.size() < MOST_NUMBERS).forEach(numbers::add);
        other.others.stream().takeWhile(text -> others.size() < MOST_OTHERS).forEach(others::add);
        missing.addAll(other.missing);
        booleans.addAll(other.booleans);
        units.addAll(other.units);
        shortest = Math.min(shortest, other.shortest);
        longest = Math.max(longest, other.longest);
        hasPadding |= other.hasPadding;
        hasLeadingZeros |= other.hasLeadingZeros;
        hasSeparators |= other.hasSeparators;
        resemblesNumbersOrDates &= other.resemblesNumbersOrDates;
        hasDoubledQuotes |= other.hasDoubledQuotes;
        hasAccents |= other.hasAccents;
        undecodable = undecodable.isEmpty() ? other.undecodable : undecodable;
    }

    /** Whether all values that are not missing have this form. */
    boolean fits(WrittenForm form) {
        return (forms & (1 << form.ordinal())) != 0;
    }

    /** Whether the values are numbers with this decimal separator, and cannot be with the other one. */
    boolean proves(WrittenForm decimal) {
        return fits(decimal) && fits(WrittenForm.DECIMAL_POINT) != fits(WrittenForm.DECIMAL_COMMA);
    }

    /** Whether the values, such as 1.120, are other numbers with a decimal point than with a decimal comma. */
    boolean hasTwoMeanings() {
        return fits(WrittenForm.DECIMAL_POINT) && fits(WrittenForm.DECIMAL_COMMA) && hasSeparators;
    }

    /** The number of distinct values that are not missing; it is exact only below 30. */
    int distinct() {
        return numbers.size() + others.size();
    }

    /** Whether all numbers have the same currency or unit, if any. A few values such as "36 months" are categories. */
    boolean hasOneUnit() {
        return units.isEmpty()
                || (units.size() == 1 && (!units.first().startsWith(" ") || others.size() == MOST_OTHERS));
    }

    /** The currency or unit of the numbers if they have exactly one, or else an empty text. */
    String unit() {
        return units.size() == 1 ? units.first() : "";
    }

    boolean hasUnits() {
        return !units.isEmpty();
    }

    /** Whether these values and others like them can be codes of one length, some of which have leading zeros. */
    boolean mayBeCodes() {
        return fits(WrittenForm.INTEGER) && shortest == longest && longest > 1;
    }

    /** Whether a value is empty or has white space around it. */
    boolean hasPadding() {
        return hasPadding;
    }

    /** The common length of codes such as 01234, or 0 if the column is of another kind. */
    int codeDigits() {
        return hasLeadingZeros && fits(WrittenForm.INTEGER) && shortest == longest ? longest : 0;
    }

    /** Returns one of the values, preferably one that is not a plain number. */
    String example() {
        return others.isEmpty() ? Collections.max(numbers) : others.first();
    }

    List<String> others() {
        return List.copyOf(others);
    }

    /** The usual spellings of missing that occur in the column. */
    List<String> missing() {
        return List.copyOf(missing);
    }

    List<String> booleans() {
        return List.copyOf(booleans);
    }

    boolean hasLeadingZeros() {
        return hasLeadingZeros;
    }

    boolean resemblesNumbersOrDates() {
        return resemblesNumbersOrDates;
    }

    boolean hasDoubledQuotes() {
        return hasDoubledQuotes;
    }

    boolean hasAccents() {
        return hasAccents;
    }

    /** Returns a value with bytes that are not valid in the file's encoding, or an empty text. */
    String undecodable() {
        return undecodable;
    }
}
