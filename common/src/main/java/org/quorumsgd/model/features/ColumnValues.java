package org.quorumsgd.model.features;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.Optional;
import java.util.function.DoubleFunction;

/**
 * Turns the first number of a {@link ColumnCells cell} back into the value that users know.
 *
 * @param index of the column in the table
 * @param origin what has been subtracted from a number
 * @param text writes a value that is neither missing nor a rare category
 */
public record ColumnValues(int index, String name, Column.Kind kind, double origin, DoubleFunction<String> text) {
    private static final int MINUTES_PER_DAY = 1440;

    /** Returns nothing for texts, arrays and offsets. A code counts as a category. */
    public static Optional<ColumnValues> of(Preprocessing preprocessing, int index) {
        Column column = preprocessing.columns().get(index);
        if (column.transform() instanceof Transform.Offset
                || column.isArray()
                || column.kind().hasEntries()) {
            return Optional.empty();
        }
        ColumnValues plain = new ColumnValues(index, column.name(), column.kind(), 0, x -> number(0, x));
        return Optional.of(
                column.isCategory()
                        ? plain.categories(x -> column.categories().get((int) x))
                        : ColumnCells.exact(preprocessing, index)
                                .map(plain::through)
                                .orElse(plain)
                                .withDays());
    }

    private ColumnValues through(Derived exact) {
        return exact instanceof ShiftedNumber shifted
                ? new ColumnValues(index, name, kind, shifted.origin(), x -> number(shifted.origin(), x))
                : categories(
                        x -> code(Long.parseLong(exact.column().categories().get((int) x))));
    }

    private ColumnValues withDays() {
        return kind != Column.Kind.DATE
                ? this
                : written(
                        x -> LocalDate.ofEpochDay((long) Math.floor(origin + x)).toString());
    }

    /** Returns the same for a column whose numbers stand for false and true. */
    public ColumnValues asBooleans() {
        return categories(x -> switch (text.apply(x)) {
            case "0" -> "false";
            case "1" -> "true";
            default -> text.apply(x);
        });
    }

    /** Returns the same for a column of timestamps, which a record holds to a few minutes. */
    public ColumnValues asTimes(ZoneId zone) {
        return kind != Column.Kind.DATE
                ? this
                : written(x -> Instant.ofEpochSecond(60 * Math.round((origin + x) * MINUTES_PER_DAY))
                        .atZone(zone)
                        .toLocalDateTime()
                        .toString()
                        .replace('T', ' '));
    }

    public boolean isCategorical() {
        return kind == Column.Kind.CATEGORY;
    }

    /** Writes any value. */
    public String label(float value) {
        if (!Float.isFinite(value)) {
            return "(missing)";
        }
        return isCategorical() && value == Column.UNSEEN ? "(rare or new)" : text.apply(value);
    }

    private ColumnValues categories(DoubleFunction<String> names) {
        return new ColumnValues(index, name, Column.Kind.CATEGORY, 0, names);
    }

    private ColumnValues written(DoubleFunction<String> other) {
        return new ColumnValues(index, name, kind, origin, other);
    }

    private static String code(long key) {
        return Code.isFraction(key) ? number(0, (key - Code.FRACTIONS) / Code.MILLION) : Long.toString(key);
    }

    private static String number(double origin, double value) {
        double sum = origin + Double.parseDouble(Float.toString((float) value));
        return BigDecimal.valueOf(sum).stripTrailingZeros().toPlainString();
    }
}
