package org.quorumsgd.data.table.select;

import java.io.Serializable;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.types.BooleanType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.config.Key;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Problems;
import org.quorumsgd.data.reading.SparkColumn;
import org.quorumsgd.model.task.Link;
import org.quorumsgd.model.task.Task;
import org.quorumsgd.values.ColumnType;

/**
 * The columns that say what is predicted for a row and how much it counts. An empty name stands for no column.
 *
 * @param offset is added to the network's output
 * @param isExposure whether the logarithm of that column is added instead
 * @param skipsWeightless whether rows of weight 0 are left out, as rows without a label are
 * @param subtractsOffset whether the offset is an {@link org.quorumsgd.model.features.ExactOffset}
 * @param scalesRobustly whether outliers are left out of the labels' scaling
 */
public record Roles(
        List<String> labels,
        String weight,
        String offset,
        String split,
        String time,
        String entity,
        boolean isExposure,
        boolean skipsWeightless,
        boolean subtractsOffset,
        boolean scalesRobustly)
        implements Serializable {
    public Roles {
        labels = List.copyOf(labels);
    }

    Roles withTime(String column) {
        return new Roles(
                labels,
                weight,
                offset,
                split,
                column,
                entity,
                isExposure,
                skipsWeightless,
                subtractsOffset,
                scalesRobustly);
    }

    Roles with(Task fitted) {
        boolean weighs = !fitted.weightColumn().isEmpty();
        return new Roles(
                labels,
                weight,
                offset,
                split,
                time,
                entity,
                isExposure,
                weighs,
                fitted.subtractsOffset(),
                scalesRobustly);
    }

    /** Adds a problem for each column that is missing or of the wrong type. */
    void check(StructType schema, TablePlan.Target target, Problems problems) {
        Key<?> offsetKey = isExposure ? Keys.DATA_EXPOSURE_COLUMN : Keys.DATA_OFFSET_COLUMN;
        for (String label : labels) {
            type(schema, labels.size() == 1 ? Keys.DATA_LABEL_COLUMN : Keys.DATA_LABEL_COLUMNS, label, problems)
                    .ifPresent(type -> checkLabel(label, type, labels.size() > 1, problems));
        }
        type(schema, Keys.DATA_WEIGHT_COLUMN, weight, problems);
        type(schema, offsetKey, offset, problems)
                .filter(type -> !(type instanceof NumericType))
                .ifPresent(type -> problems.invalid("type of " + offsetName(), type.catalogString(), "a number"));
        if (labels.contains(offset)) {
            problems.invalid(offsetKey.name(), offset, "another column than the label");
        }
        if (isExposure && target.link() != Link.LOG) {
            problems.invalid(
                    Keys.MODEL_LOSS.name(),
                    target.loss().label(),
                    "a loss with a logarithmic link, such as poisson or tweedie, with " + offsetKey.name());
        }
        type(schema, Keys.DATA_SPLIT_COLUMN, split, problems);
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
        return labels.contains(column) || weight.equals(column) || offset.equals(column) || split.equals(column);
    }

    /** Names the offset in a message. */
    public String offsetName() {
        return (isExposure ? "exposure " : "offset ") + offset;
    }
}
