package org.quorumsgd.ml;

import java.io.Serializable;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Instant;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.ml.attribute.NominalAttribute;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.unsafe.types.UTF8String;
import org.quorumsgd.values.ColumnType;

/**
 * The labels that a classifier predicts, in the order of its probability vectors.
 *
 * <p>If all labels are small whole numbers from 0 on, each is its own index, as Spark ML's evaluators expect, and a number that no
 * training row had gets the probability 0. Other labels are in ascending order.
 */
final class ClassLabels implements Serializable {
    private static final long serialVersionUID = 1L;
    private static final Pattern INDEX = Pattern.compile("\\d{1,4}");
    private static final double MICROS_PER_DAY = 86_400e6;

    private final ColumnType type;
    private final boolean indices;

    /** The label of each place, as the run names it. */
    private final String[] names;

    /** The same in Spark SQL's internal form. */
    private final Object[] values;

    /** The place of each output of the network. */
    private final int[] places;

    /** @param classes the names of the network's outputs */
    ClassLabels(List<String> classes, ColumnType type) {
        this.type = type;
        indices = type == ColumnType.NUMBER && classes.stream().allMatch(INDEX.asMatchPredicate());
        places = indices
                ? classes.stream().mapToInt(Integer::parseInt).toArray()
                : IntStream.range(0, classes.size()).toArray();
        names = indices
                ? IntStream.rangeClosed(0, IntStream.of(places).max().orElse(0))
                        .mapToObj(Integer::toString)
                        .toArray(String[]::new)
                : classes.toArray(String[]::new);
        values = Stream.of(names).map(this::parse).toArray();
    }

    private Object parse(String name) {
        return switch (type) {
            case NUMBER -> Double.valueOf(name);
            case BOOLEAN -> Boolean.valueOf(name.equals("1"));
            case DATE -> Integer.valueOf(name);
            case TIMESTAMP -> micros(name);
            case TEXT, OTHER -> UTF8String.fromString(name);
        };
    }

    private static Long micros(String days) {
        return new BigDecimal(Double.parseDouble(days))
                .multiply(BigDecimal.valueOf(MICROS_PER_DAY))
                .setScale(0, RoundingMode.HALF_EVEN)
                .longValue();
    }

    /** Describes the predictions for labels of a type. Numbers are doubles, as everywhere in Spark ML. */
    static StructField field(String name, ColumnType label) {
        DataType type = switch (label) {
            case NUMBER -> DataTypes.DoubleType;
            case BOOLEAN -> DataTypes.BooleanType;
            case DATE -> DataTypes.DateType;
            case TIMESTAMP -> DataTypes.TimestampType;
            case TEXT, OTHER -> DataTypes.StringType;
        };
        return DataTypes.createStructField(name, type, false);
    }

    StructField field(String name) {
        return indices && !name.isEmpty()
                ? NominalAttribute.defaultAttr()
                        .withName(name)
                        .withNumValues(size())
                        .toStructField()
                : field(name, type);
    }

    int size() {
        return names.length;
    }

    /** Returns the place of one of the network's outputs; -1 stays. */
    int place(int output) {
        return output < 0 ? output : places[output];
    }

    /** Returns the label of a place in Spark SQL's internal form. */
    Object value(int place) {
        return values[place];
    }

    /** Returns the label of a place if labels are numbers, and otherwise the place. */
    double number(int place) {
        return values[place] instanceof Double number ? number : place;
    }

    /** Returns the labels as doubles, booleans, texts, local dates or instants. */
    List<Object> labels() {
        return Stream.of(values)
                .map(value -> switch (type) {
                    case NUMBER, BOOLEAN -> value;
                    case DATE -> (Object) LocalDate.ofEpochDay((Integer) value);
                    case TIMESTAMP -> Instant.EPOCH.plus((Long) value, ChronoUnit.MICROS);
                    case TEXT, OTHER -> value.toString();
                })
                .toList();
    }

    /** Moves the outputs of the network to their places. */
    float[] arrange(float[] outputs) {
        if (outputs.length == size()) {
            return outputs;
        }
        float[] all = new float[size()];
        for (int i = 0; i < outputs.length; i++) {
            all[places[i]] = outputs[i];
        }
        return all;
    }
}
