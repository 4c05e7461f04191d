package org.quorumsgd.data.reading;

import static org.quorumsgd.values.WrittenForm.BOOLEAN;
import static org.quorumsgd.values.WrittenForm.DAY_FIRST;
import static org.quorumsgd.values.WrittenForm.DECIMAL_COMMA;
import static org.quorumsgd.values.WrittenForm.DECIMAL_POINT;
import static org.quorumsgd.values.WrittenForm.INTEGER;
import static org.quorumsgd.values.WrittenForm.MONTH_FIRST;
import static org.quorumsgd.values.WrittenForm.NONE;
import static org.quorumsgd.values.WrittenForm.PLAIN_NUMBER;
import static org.quorumsgd.values.WrittenForm.TIME_OF_DAY;

import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.data.reading.RawTable.Typing;
import org.quorumsgd.data.text.ReaderOptions;
import org.quorumsgd.values.ColumnReading;
import org.quorumsgd.values.ColumnType;
import org.quorumsgd.values.MissingValues;
import org.quorumsgd.values.WrittenForm;
import org.quorumsgd.values.WrittenNumbers;

/** Chooses the type and the written form of each column of a training table from its survey. */
final class TypeDetection {
    /** A column with fewer distinct values than this can be a category, whatever its values look like. */
    private static final int FEW_VALUES = 10;

    private static final int NUMBERS_PER_STRAY_TEXT = 9;
    private static final List<String> ONLY_NAN = List.of("NaN");

    private final RawTable table;
    private final ReaderOptions options;
    private final String label;
    private final boolean basic;
    private final Optional<WrittenForm> decimal;
    private final boolean spellsMissingNumbers;

    TypeDetection(RawTable table, ReaderOptions options, String label, boolean basic) {
        this.table = table;
        this.options = options;
        this.label = label;
        this.basic = basic;
        decimal = options.decimal().or(() -> decimalOf(table));
        spellsMissingNumbers = table.surveys().values().stream()
                .anyMatch(survey -> survey.fits(PLAIN_NUMBER) && spellsMissing(survey) && !isSmallCode(survey));
    }

    /** Some columns prove the decimal separator of a file, and the others follow them. */
    private static Optional<WrittenForm> decimalOf(RawTable table) {
        Collection<ColumnSurvey> surveys = table.surveys().values();
        boolean points = surveys.stream().anyMatch(survey -> survey.proves(DECIMAL_POINT));
        boolean commas = surveys.stream().anyMatch(survey -> survey.proves(DECIMAL_COMMA));
        if (table.separator().equals(";")) {
            boolean likely = surveys.stream().anyMatch(survey -> survey.hasTwoMeanings() && !survey.fits(PLAIN_NUMBER));
            return Optional.of(commas || likely ? DECIMAL_COMMA : DECIMAL_POINT);
        }
        if (points || commas) {
            return Optional.of(points ? DECIMAL_POINT : DECIMAL_COMMA);
        }
        return table.separator().equals(",") ? Optional.of(DECIMAL_POINT) : Optional.empty();
    }

    TableReading reading(StructType schema, String zone) {
        return new TableReading(
                TableReading.FORMAT,
                table.separator(),
                table.header(),
                decimal.equals(Optional.of(DECIMAL_COMMA)),
                zone,
                Arrays.stream(schema.fields()).map(this::column).toList());
    }

    private ColumnReading column(StructField field) {
        String name = field.name();
        ColumnSurvey survey = table.surveys().get(name);
        if (survey == null) {
            ColumnReading typed = SparkColumn.typed(name, field.dataType());
            return typed.withMissing(options.missing().stream()
                    .filter(code -> !basic && canHold(typed.type(), code))
                    .toList());
        }
        WrittenForm form = form(name, survey);
        Set<String> missing = new LinkedHashSet<>(options.missing());
        if (form != NONE) {
            missing.addAll(survey.missing());
        } else if (name.equals(label) && missing.isEmpty() && !basic && table.typing() != Typing.TYPED) {
            missing.addAll(MissingValues.ofLabels(survey.others()));
        }
        return new ColumnReading(
                name,
                form.type,
                form,
                options.pattern(form),
                form.type == ColumnType.NUMBER ? survey.unit() : "",
                List.copyOf(missing),
                basic ? List.of() : ColumnReading.numbersAmong(options.missing()),
                survey.codeDigits(),
                survey.booleans(),
                form == NONE && !table.separator().isEmpty() && !survey.hasPadding());
    }

    private static boolean canHold(ColumnType type, String text) {
        return type == ColumnType.TEXT || (type == ColumnType.NUMBER && WrittenNumbers.isPlain(text));
    }

    private WrittenForm form(String name, ColumnSurvey survey) {
        if (!options.flag("inferSchema").orElse(true) || (basic && spellsMissing(survey))) {
            return NONE;
        }
        if (survey.distinct() == 0) {
            return table.typing() == Typing.UNTYPED && survey.missing().equals(ONLY_NAN) ? PLAIN_NUMBER : NONE;
        }
        boolean isLabel = name.equals(label);
        if (table.typing() != Typing.TYPED && (survey.fits(DECIMAL_POINT) || survey.fits(DECIMAL_COMMA))) {
            boolean isCategory = spellsMissing(survey) && isSmallCode(survey) && !spellsMissingNumbers && !isLabel;
            // JSON puts codes in quotes, but some programs do that to all numbers.
            boolean looksLikeCodes = survey.fits(INTEGER) || survey.distinct() < 3 * FEW_VALUES;
            boolean isQuoted = table.typing() == Typing.LOOSE
                    && (basic || (survey.fits(PLAIN_NUMBER) && survey.missing().isEmpty() && looksLikeCodes));
            return isCategory || isQuoted ? NONE : numberForm(survey);
        }
        if (survey.fits(BOOLEAN)) {
            return table.typing() == Typing.UNTYPED
                            && (isLabel || survey.missing().isEmpty())
                    ? BOOLEAN
                    : NONE;
        }
        if (isLabel && table.typing() == Typing.TYPED) {
            return NONE;
        }
        return Arrays.stream(WrittenForm.values())
                .filter(form -> (form.isDate() || form == TIME_OF_DAY) && survey.fits(form) && allows(form, survey))
                .findFirst()
                .orElse(NONE);
    }

    private WrittenForm numberForm(ColumnSurvey survey) {
        boolean commas = decimal.equals(Optional.of(DECIMAL_COMMA));
        boolean isCode = survey.hasLeadingZeros() && !(commas && survey.proves(DECIMAL_COMMA));
        if (isCode || !survey.hasOneUnit() || (basic && survey.hasUnits())) {
            return NONE;
        }
        if (survey.fits(INTEGER)) {
            return INTEGER;
        }
        // In a comma-separated file, 1.234 has a decimal point even if another column has decimal commas.
        boolean staysPlain = survey.fits(PLAIN_NUMBER)
                && table.separator().equals(",")
                && options.decimal().isEmpty();
        if (commas
                && survey.fits(DECIMAL_COMMA)
                && !staysPlain
                && (!basic || table.separator().equals(";"))) {
            return DECIMAL_COMMA;
        }
        if (survey.fits(PLAIN_NUMBER)) {
            return PLAIN_NUMBER;
        }
        return !basic && survey.fits(DECIMAL_POINT) && (decimal.isPresent() || !survey.hasTwoMeanings())
                ? DECIMAL_POINT
                : NONE;
    }

    private boolean allows(WrittenForm form, ColumnSurvey survey) {
        return switch (form) {
            case DAY_FIRST, MONTH_FIRST -> survey.fits(DAY_FIRST) != survey.fits(MONTH_FIRST);
            case ISO_DATE -> table.typing() != Typing.LOOSE;
            case YEAR_MONTH -> table.typing() == Typing.UNTYPED;
            case TIME_OF_DAY -> table.typing() != Typing.TYPED;
            case MONTH_NAME -> !basic;
            default -> true;
        };
    }

    private static boolean spellsMissing(ColumnSurvey survey) {
        return !ONLY_NAN.containsAll(survey.missing());
    }

    /** A few whole numbers beside a word, such as 1, 2 and "unknown", are categories. */
    private static boolean isSmallCode(ColumnSurvey survey) {
        return survey.fits(INTEGER) && survey.distinct() + survey.missing().size() < FEW_VALUES;
    }

    /** Returns why a column that stays text was probably meant as something else. */
    Optional<UnclearColumn> doubt(ColumnReading column) {
        ColumnSurvey survey = table.surveys().get(column.name());
        if (survey == null || column.type() != ColumnType.TEXT || table.typing() == Typing.TYPED) {
            return Optional.empty();
        }
        boolean isLoose = table.typing() == Typing.LOOSE;
        if (isLoose && basic) {
            return Optional.empty();
        }
        if (!survey.undecodable().isEmpty() && !isLoose) {
            return doubt("undecodable text such as " + survey.undecodable(), "text in UTF-8", "encoding=windows-1252");
        }
        if (survey.distinct() > 0 && survey.fits(DAY_FIRST) && survey.fits(MONTH_FIRST)) {
            String option =
                    survey.example().contains(":") ? "timestampFormat=dd/MM/yyyy HH:mm" : "dateFormat=dd/MM/yyyy";
            return doubt(
                    "written as " + survey.example(),
                    "dates that show whether the day or the month comes first",
                    option);
        }
        if (survey.distinct() < FEW_VALUES || survey.others().isEmpty()) {
            return Optional.empty();
        }
        if (survey.hasTwoMeanings() && survey.hasOneUnit() && !survey.hasLeadingZeros()) {
            return doubt("written as " + survey.example(), "numbers that show their decimal separator", "decimal=,");
        }
        List<String> others = survey.others();
        if (others.size() * (NUMBERS_PER_STRAY_TEXT + 1) <= survey.distinct() && !survey.hasLeadingZeros()) {
            String some = String.join("\", \"", others.subList(0, Math.min(3, others.size())));
            // A text with digits is a mistyped amount, which nullValue would discard.
            String option = survey.example().matches("(?s).*\\d.*") ? "" : "nullValue=" + survey.example();
            return doubt(
                    "numbers except for \"" + some + "\""
                            + table.placeOfValue().apply(others.get(Math.min(3, others.size()) - 1)),
                    "numbers",
                    option);
        }
        boolean isDate = survey.example().matches("\\d{1,2}([-./])\\d{1,2}\\1\\d{2,4}");
        if (!isLoose && survey.resemblesNumbersOrDates() && (!survey.hasLeadingZeros() || (isDate && !basic))) {
            String option = isDate ? "dateFormat=dd/MM/yy" : "decimal=,";
            return doubt("written as " + survey.example(), "numbers or dates that are all written in one way", option);
        }
        return Optional.empty();
    }

    private static Optional<UnclearColumn> doubt(String found, String expected, String option) {
        return Optional.of(new UnclearColumn(found, expected, option));
    }
}
