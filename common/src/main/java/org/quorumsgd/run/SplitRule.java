package org.quorumsgd.run;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.io.Serializable;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.SplitBy;
import org.quorumsgd.migration.StoredFile;

/**
 * Which rows a run holds out: {@code split.json}. Each row has a position, which is its time or a hash in [0, 1) of some of its columns. Rows from
 * {@code testFrom} on are for test, and the others from {@code validationFrom} on for validation. A split column or a test file takes precedence.
 *
 * @param columns those that give the position
 * @param numbered whether copies of a row are numbered to give them different positions, because most rows are copies or one row is frequent
 * @param together a row with at most so many copies is not numbered
 * @param notFeatures the columns of entity and row identifier, which no pattern in {@code data.features} selects
 * @param testFraction the share of all rows that was asked for
 * @param validationFraction the share of the other rows that was asked for
 * @param validationFrom null if the rule draws no validation rows
 * @param testFrom null if the rule draws no test rows
 * @param dates whether positions are days since 1970 in UTC
 */
public record SplitRule(
        int format,
        SplitBy by,
        List<String> columns,
        boolean numbered,

        @JsonProperty @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
        Integer together,

        List<String> notFeatures,
        double testFraction,
        double validationFraction,
        @JsonProperty @Nullable Double validationFrom,
        @JsonProperty @Nullable Double testFrom,
        boolean dates)
        implements Serializable {
    /** The name of the file in a run directory. */
    public static final String FILE = "split.json";

    private static final int FORMAT = StoredFile.SPLIT.newest();
    private static final double MILLIS_PER_DAY = 86_400e3;

    public SplitRule {

        columns = List.copyOf(columns);
        notFeatures = List.copyOf(notFeatures);
    }

    /** Returns a rule whose boundaries are not yet known. */
    public static SplitRule of(
            SplitBy by, List<String> columns, List<String> notFeatures, double test, double validation) {
        return new SplitRule(FORMAT, by, columns, false, null, notFeatures, test, validation, null, null, false);
    }

    /** Returns the rule with these boundaries, of which an infinite one holds out nothing. */
    public SplitRule from(double validation, double test) {
        return new SplitRule(
                format,
                by,
                columns,
                numbered,
                together,
                notFeatures,
                testFraction,
                validationFraction,
                validation < test ? (Double) validation : null,
                Double.isFinite(test) ? (Double) test : null,
                dates);
    }

    /** Returns the rule with the boundaries that give its fractions of uniform positions. */
    public SplitRule atRandom() {
        double test = 1 - testFraction;
        return from(test * (1 - validationFraction), test == 1 ? Double.POSITIVE_INFINITY : test);
    }

    /**
     * Moves the boundaries so that none of an earlier rule's training rows is held out, and none of its validation rows is for test. Returns
     * nothing if a part would then be lost.
     */
    public Optional<SplitRule> after(SplitRule earlier) {
        double test = earlier.testFrom == null ? testStart() : Math.max(testStart(), earlier.testStart());
        double validation = validationFrom == null ? test : Math.max(trainingEnd(), earlier.trainingEnd());
        return test < earlier.trainingEnd() || (validationFrom != null && validation >= test)
                ? Optional.empty()
                : Optional.of(from(validation, test));
    }

    /** Returns whether rows are held out by a hash of their values, so that a row can change sides if any of them changes. */
    public boolean hashesWholeRows() {
        return testFraction + validationFraction > 0
                && (by == SplitBy.FEATURES || (by == SplitBy.RANDOM && !notFeatures.containsAll(columns)));
    }

    /** Returns the name of the key that gives the rule its one column. */
    public String key() {
        return by.column().orElseThrow().name();
    }

    /** Returns the rule for a table whose copies are numbered, except for rows with at most so many. */
    public SplitRule withCopiesNumbered(@Nullable Integer most) {
        return with(true, most, dates);
    }

    /** Returns the rule for a column of dates or timestamps. */
    public SplitRule ofDates() {
        return with(numbered, together, true);
    }

    private SplitRule with(boolean copies, @Nullable Integer most, boolean days) {
        return new SplitRule(
                format,
                by,
                columns,
                copies,
                most,
                notFeatures,
                testFraction,
                validationFraction,
                validationFrom,
                testFrom,
                days);
    }

    /** Returns the smallest position of a test row, which may be infinite. */
    public double testStart() {
        return Objects.requireNonNullElse(testFrom, Double.POSITIVE_INFINITY);
    }

    /** Returns the position before which all training rows lie, which may be infinite. */
    public double trainingEnd() {
        return Objects.requireNonNullElse(validationFrom, testStart());
    }

    /**
     * Returns the part of a row. Only {@link SplitBy#FEATURES} uses the draws; for other rules, the row's position has decided the name.
     *
     * @param name the part that the row has been given, or an empty text
     * @param testDraw uniform in [0, 1)
     * @param validationDraw the same, and independent of it
     */
    public Part part(String name, double testDraw, double validationDraw) {
        if (by != SplitBy.FEATURES) {
            return Part.named(name);
        }
        Part named = !name.isEmpty() ? Part.named(name) : testDraw < testFraction ? Part.TEST : Part.TRAINING;
        return named == Part.TRAINING && validationDraw < validationFraction ? Part.VALIDATION : named;
    }

    /** Describes the rule in a phrase, such as "by time (day): validation from 2024-03-01, test from 2024-06-01". */
    @JsonProperty(value = "description", access = JsonProperty.Access.READ_ONLY)
    public String description() {
        return switch (by) {
            case RANDOM -> "at random, by a hash of " + (columns.size() == 1 ? columns.get(0) : "each row");
            case ENTITY -> "by entity (" + columns.get(0) + ")";
            case FEATURES -> "at random, by a hash of the label and the features";
            case NONE -> "none, all rows are trained on";
            case TIME ->
                "by time (" + columns.get(0) + ")"
                        + (validationFrom == null ? "" : ", validation from " + timeText(validationFrom))
                        + (testFrom == null ? "" : ", test from " + timeText(testFrom));
        };
    }

    /** Returns a time as a date, an instant or a plain number. */
    public String timeText(double time) {
        return dates
                ? Instant.ofEpochMilli(Math.round(time * MILLIS_PER_DAY))
                        .toString()
                        .replace("T00:00:00Z", "")
                : BigDecimal.valueOf(time).stripTrailingZeros().toPlainString();
    }

    public byte[] toJson() {
        return Json.pretty(this);
    }

    /** Reads what {@link #toJson} wrote. */
    public static SplitRule fromJson(String file, byte[] json) {
        return Json.read(file, json, SplitRule.class, StoredFile.SPLIT);
    }
}
