package org.quorumsgd.score;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.commons.lang3.StringUtils;
import org.apache.commons.lang3.math.NumberUtils;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.BooleanType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DateType;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.TimestampNTZType;
import org.apache.spark.sql.types.TimestampType;
import org.apache.spark.unsafe.types.UTF8String;
import org.quorumsgd.data.ComposedText;
import org.quorumsgd.data.table.scan.LabelName;

/**
 * Reads labels of any type as training does: text as it is, and everything else as a number, with booleans as 0 and 1 and dates as days
 * since 1970. A label may also arrive in another type than it had in training, such as the text "1.0" for the number 1.
 */
public final class Labels {
    static final int UNKNOWN = -1;

    private final Map<UTF8String, Integer> byText = new HashMap<>();
    private final Map<String, Integer> byName = new HashMap<>();
    /** The classes whose names spell a number, such as 01; {@link #UNKNOWN} where several spell the same. */
    private final Map<Double, Integer> byValue = new HashMap<>();

    private final int text;
    private final int number;

    /** @param first the position of the {@link #columns} in a row */
    public Labels(List<String> classes, int first) {
        for (int c = 0; c < classes.size(); c++) {
            byName.put(ComposedText.of(classes.get(c)), c);
            byText.put(UTF8String.fromString(classes.get(c)), c);
            double value = NumberUtils.toDouble(classes.get(c), Double.NaN);
            if (Double.isFinite(value)) {
                byValue.merge(value, c, (one, other) -> UNKNOWN);
            }
        }
        this.text = first;
        this.number = first + 1;
    }

    /**
     * Returns a label column as text and as a number; either is null where it has no such value.
     *
     * @param unreadable the text of those labels that are null because they could not be converted to the column's type
     */
    public static List<Column> columns(StructField label, Column unreadable) {
        DataType type = label.dataType();
        Column column = Names.column(label.name());

        Column number;
        if (type instanceof DateType) {
            number = functions.unix_date(column);
        } else if (type instanceof TimestampType || type instanceof TimestampNTZType) {
            number = functions.unix_micros(column.cast("timestamp")).divide(86_400e6);
        } else if (type instanceof NumericType || type instanceof BooleanType) {
            number = column;
        } else {
            number = functions.lit(null);
        }
        return List.of(functions.coalesce(column.cast("string"), unreadable), number.cast("double"));
    }

    boolean isMissing(InternalRow row) {
        return row.isNullAt(text) || (!row.isNullAt(number) && !Double.isFinite(row.getDouble(number)));
    }

    String text(InternalRow row) {
        return row.getUTF8String(text).toString();
    }

    /** Returns the index of the label's class, or {@link #UNKNOWN}. */
    public int index(InternalRow row) {
        Integer index = byText.get(row.getUTF8String(text));
        if (index == null) {
            index = byName.get(LabelName.of(number(row)));
        }
        if (index == null) {
            String name = ComposedText.of(text(row));
            index = byName.get(name);
            if (index == null && !row.isNullAt(number)) { // true where training had the text True or TRUE
                index = byName.getOrDefault(StringUtils.capitalize(name), byName.get(name.toUpperCase(Locale.ROOT)));
            }
        }
        if (index == null && !row.isNullAt(number)) {
            index = byValue.get(row.getDouble(number));
        }
        return index == null ? UNKNOWN : index;
    }

    /** Returns the label as a number; NaN if it is text that spells none. */
    public double number(InternalRow row) {
        if (!row.isNullAt(number)) {
            return row.getDouble(number);
        }
        String written = text(row).strip();
        if (written.equalsIgnoreCase("true") || written.equalsIgnoreCase("false")) {
            return Boolean.parseBoolean(written) ? 1 : 0;
        }
        return NumberUtils.toDouble(written, Double.NaN);
    }
}
