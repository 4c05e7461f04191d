package org.quorumsgd.table;

import java.io.Serializable;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.sql.types.BooleanType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.config.Behaviour;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Key;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Problems;
import org.quorumsgd.data.ComposedText;
import org.quorumsgd.reading.SparkColumn;
import org.quorumsgd.task.Link;
import org.quorumsgd.task.Losses;
import org.quorumsgd.values.ColumnType;

/**
 * The columns that say what is predicted for a row and how much it counts. An empty name stands for no column.
 *
 * @param offset is added to the network's output
 * @param isExposure whether the logarithm of that column is added instead
 * @param skipsWeightless whether rows of weight 0 are left out, as rows without a label are
 * @param subtractsOffset whether the offset is an {@link org.quorumsgd.features.ExactOffset}
 * @param scalesRobustly whether outliers are left out of the labels' scaling
 */
record Roles(
        List<String> labels,
        String weight,
        String offset,
        boolean isExposure,
        boolean skipsWeightless,
        boolean subtractsOffset,
        boolean scalesRobustly)
        implements Serializable {
    Roles {
        labels = List.copyOf(labels);
    }

    /** Returns the roles of a table that has only a label. */
    static Roles ofLabel(String label) {
        return new Roles(List.of(label), "", "", false, false, false, false);
    }

    /** Reads the roles, and adds a problem for each column that is missing or of the wrong type. */
    static Roles of(StructType schema, Configuration configuration, Problems problems) {
        List<String> several = configuration.value(Keys.DATA_LABEL_COLUMNS);
        boolean isExposure = configuration.value(Keys.DATA_EXPOSURE_COLUMN).isPresent();
        Key<Optional<String>> offsetKey = isExposure ? Keys.DATA_EXPOSURE_COLUMN : Keys.DATA_OFFSET_COLUMN;
        boolean isCurrentRegression = configuration.behaviour().isAtLeast(Behaviour.V3)
                && !configuration.value(Keys.MODEL_LOSS).isOfClasses();
        Roles roles = new Roles(
                (several.isEmpty() ? Stream.of(configuration.value(Keys.DATA_LABEL_COLUMN)) : several.stream())
                        .map(ComposedText::of)
                        .toList(),
                ComposedText.of(configuration.value(Keys.DATA_WEIGHT_COLUMN).orElse("")),
                ComposedText.of(configuration.value(offsetKey).orElse("")),
                isExposure,
                configuration.behaviour().isAtLeast(Behaviour.V2),
                isCurrentRegression
                        && configuration.value(Keys.DATA_OFFSET_COLUMN).isPresent()
                        && Losses.of(configuration).link() == Link.IDENTITY,
                isCurrentRegression && Losses.of(configuration).isRobust());
        for (String label : roles.labels) {
            type(schema, several.isEmpty() ? Keys.DATA_LABEL_COLUMN : Keys.DATA_LABEL_COLUMNS, label, problems)
                    .ifPresent(type -> checkLabel(label, type, several.size() > 1, problems));
        }
        type(schema, Keys.DATA_WEIGHT_COLUMN, roles.weight, problems);
        type(schema, offsetKey, roles.offset, problems)
                .filter(type -> !(type instanceof NumericType))
                .ifPresent(type -> problems.invalid("type of " + roles.offsetName(), type.catalogString(), "a number"));
        if (roles.labels.contains(roles.offset)) {
            problems.invalid(offsetKey.name(), roles.offset, "another column than the label");
        }
        if (isExposure && TableTask.link(configuration) != Link.LOG) {
            problems.invalid(
                    Keys.MODEL_LOSS.name(),
                    configuration.value(Keys.MODEL_LOSS).label(),
                    "a loss with a logarithmic link, such as poisson or tweedie, with " + offsetKey.name());
        }
        return roles;
    }

    private static Optional<DataType> type(StructType schema, Key<?> key, String name, Problems problems) {
        List<String> names = Arrays.asList(schema.fieldNames());
        if (!name.isEmpty()) {
            SelectedColumns.isThere(names, key.name(), name, problems);
        }
        return names.contains(name) && !name.isEmpty()
                ? Optional.of(schema.apply(name).dataType())
                : Optional.empty();
    }

    private static void checkLabel(String label, DataType type, boolean isOneOfSeveral, Problems problems) {

        if (isOneOfSeveral && !(type instanceof NumericType || type instanceof BooleanType)) {
            problems.invalid(
                    "type of label " + label, type.catalogString(), "a number or a boolean with several labels");
        } else if (SparkColumn.typeOf(type) == ColumnType.OTHER) {
            problems.invalid("type of label " + label, type.catalogString(), "text or a number");
        }
    }

    /** Returns whether a column has one of the roles, so that no pattern selects it as a feature. */
    boolean has(String column) {
        return labels.contains(column) || weight.equals(column) || offset.equals(column);
    }

    /** Names the offset in a message. */
    String offsetName() {
        return (isExposure ? "exposure " : "offset ") + offset;
    }
}
