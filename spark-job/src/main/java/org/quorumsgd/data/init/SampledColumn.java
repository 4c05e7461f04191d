package org.quorumsgd.data.init;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.data.reading.SparkColumn;
import org.quorumsgd.data.table.column.ColumnKind;
import org.quorumsgd.data.table.column.KeyedKind;
import org.quorumsgd.data.table.scan.IdRule;
import org.quorumsgd.model.features.HashedWords;
import org.quorumsgd.run.Part;
import org.quorumsgd.values.ColumnType;
import org.quorumsgd.values.MissingValues;

/**
 * The values of one column in the sampled rows.
 *
 * @param values doubles or texts, with null for a missing value
 * @param present the number of rows of the whole table that have a value
 */
public record SampledColumn(StructField field, List<@Nullable Object> values, long present) {
    private static final Pattern IDENTIFIER = Pattern.compile("(?i:(.*[_\\W])?(uu|gu)?id)|.*[a-z]I[dD]");

    private static final Pattern TIME = Pattern.compile("(?i)(.*[_\\W])?(time(stamp)?|date|ts|year|yr|season)");
    private static final Pattern OF_A_PERSON = Pattern.compile("(?i).*(birth|born|dob|expir).*");

    /** Fewer rows than this can all differ by chance. */
    private static final int FEWEST_ROWS = 20;

    private static final int WIDTH = 128;
    private static final int EMBEDDING_WIDTH = 16;

    /** Describes values without their table, as far as {@link Leaks} need it. */
    public static SampledColumn of(String name, ColumnType type, List<@Nullable Object> values) {
        return new SampledColumn(
                DataTypes.createStructField(name, SparkColumn.typeFor(type), true), values, values.size());
    }

    static boolean isNamedAsId(String name) {
        return IDENTIFIER.matcher(name).matches();
    }

    String name() {
        return field.name();
    }

    ColumnType type() {
        return SparkColumn.typeOf(field.dataType());
    }

    private Stream<Object> filled() {
        return values.stream().filter(Objects::nonNull);
    }

    long distinct() {
        return filled().distinct().count();
    }

    /** The values of a column of numbers, with NaN for a missing one. */
    double[] numbers() {
        return values.stream()
                .mapToDouble(value -> value instanceof Double number ? number : Double.NaN)
                .toArray();
    }

    /** Whether every row says train, validation or test, and some say train and some not. */
    boolean isSplit() {
        if (type() != ColumnType.TEXT) {
            return false;
        }
        long training = filled().filter(value ->
                        value.toString().strip().toLowerCase(Locale.ROOT).startsWith("train"))
                .count();
        return training > 0
                && training < filled().count()
                && filled().allMatch(value -> Part.named(value.toString()) != Part.UNKNOWN);
    }

    /** Whether the column may say when a row arose: it is complete, and holds dates or is a number named like a time. */
    boolean mayBeTime(long rows) {
        return present == rows
                && distinct() >= 3
                && !OF_A_PERSON.matcher(name()).matches()
                && (isDate()
                        || (type() == ColumnType.NUMBER && TIME.matcher(name()).matches()));
    }

    boolean isDate() {
        return field.dataType().typeName().matches("date|timestamp.*");
    }

    /** Whether a column of text in a source with types holds many different numbers with a fraction. */
    boolean holdsNumbersAsText() {
        return type() == ColumnType.TEXT
                && distinct() >= FEWEST_ROWS
                && filled().anyMatch(value -> value.toString().contains("."))
                && filled().map(Object::toString)
                        .allMatch(text -> MissingValues.isUsual(text) || text.matches("-?[\\d,]*\\.?\\d+"));
    }

    /**
     * Estimates the parameters that the table preset gives the column, before its vocabulary is known. The categories that the sample has missed
     * are estimated from those that it has once and twice (Chao's estimator).
     */
    long parameters(int classes) {
        if (hasKeys()) {
            return Math.min(present / 4, KeyedKind.MOST_LOOKUPS) * WIDTH;
        }
        if (type() != ColumnType.TEXT) {
            double numbers =
                    type() == ColumnType.OTHER ? (Double) filled().findAny().orElse(1.0) : 1;
            return (long) numbers * WIDTH * (numbers > 256 ? 1 : 17);
        }
        Collection<Long> counts = filled().collect(Collectors.groupingBy(value -> value, Collectors.counting()))
                .values();
        long once = Collections.frequency(counts, 1L);
        long categories =
                Math.min(present / 3, counts.size() + once * once / (2L * Collections.frequency(counts, 2L) + 2));
        boolean isFreeText = 2 * filled().filter(SampledColumn::hasWords).count() > filled().count();
        return categories <= 1024
                ? categories * WIDTH
                : Math.min(categories, isFreeText ? 1 << 18 : IdRule.mostWithWeights(categories, present, classes))
                        * EMBEDDING_WIDTH;
    }

    private boolean hasKeys() {
        return ColumnKind.of(field.dataType()).orElse(null) instanceof KeyedKind
                || (ColumnKind.mayBeList(field.dataType()) && distinct() > 1);
    }

    private static boolean hasWords(Object text) {
        return text.toString().strip().contains(" ")
                || text.toString().codePoints().filter(HashedWords::isUnspaced).count() > 3;
    }

    /** Returns why a model cannot learn from the column, if there is a reason. */
    Optional<String> uselessness() {
        long sampled = filled().count();
        long distinct = distinct();
        if (present == 0) {
            return Optional.of("it has no values");
        }
        if (type() == ColumnType.OTHER) {
            return distinct > 1 && !hasKeys()
                    ? Optional.of("its arrays differ in length; if they hold ids, cast them to array<bigint>")
                    : Optional.empty();
        }
        boolean isUnique = sampled >= FEWEST_ROWS && distinct == sampled;
        if (type() == ColumnType.TEXT) {
            boolean isIdentifier = isUnique && filled().noneMatch(SampledColumn::hasWords) && !holdsNumbersAsText();
            return isIdentifier
                    ? Optional.of("it is an identifier, with a different value in each row")
                    : Optional.empty();
        }
        if (type() != ColumnType.NUMBER || filled().anyMatch(value -> (Double) value != Math.rint((Double) value))) {
            return Optional.empty();
        }
        var range = filled().mapToDouble(value -> (Double) value).summaryStatistics();
        if (isUnique && range.getMax() - range.getMin() < 2.0 * present) {
            return Optional.of("it is a row number");
        }
        // An id with a few rows each is worth learning, although most of its values are alone in a sample.
        boolean repeats = 4.0 * (sampled - distinct) * present >= (double) sampled * sampled;
        return isNamedAsId(name()) && !repeats
                ? Optional.of("it is an identifier, by its name and its many values")
                : Optional.empty();
    }
}
