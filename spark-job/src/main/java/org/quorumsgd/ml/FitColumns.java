package org.quorumsgd.ml;

import static org.apache.spark.sql.functions.lit;
import static org.apache.spark.sql.functions.udf;
import static org.apache.spark.sql.functions.when;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.spark.ml.PredictorParams;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.api.java.UDF1;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.trees.TreePattern$;
import org.apache.spark.sql.types.BooleanType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.LongType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Key;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Problems;
import org.quorumsgd.config.Setting;
import org.quorumsgd.data.reading.SparkColumn;
import org.quorumsgd.score.Names;
import org.quorumsgd.values.ColumnType;

/**
 * The columns that an estimator trains on. They keep their names, so that the model finds them again wherever it is applied.
 *
 * @param features names, or patterns as in {@code data.features}
 * @param offsets the offset or exposure column, by its key
 * @param validation a boolean column that marks the validation rows
 * @param roles the columns of time, entity and row identifier
 */
record FitColumns(
        List<String> features,
        List<String> labels,
        Optional<String> weight,
        Map<Key<Optional<String>>, String> offsets,
        Optional<String> validation,
        List<String> roles) {
    /** A double holds every whole number up to this size. */
    private static final long LARGEST_EXACT = 1L << 53;

    /** pyspark's tuners split the rows by a random column and leave it in them; no pattern means it. */
    private static final Pattern TUNING_COLUMN =
            Pattern.compile("(CrossValidator|TrainValidationSplit)_\\p{XDigit}+_rand");

    /**
     * Reads an estimator's parameters.
     *
     * @throws InvalidInputException with every column that the schema lacks
     */
    static FitColumns of(PredictorParams estimator, StructType schema) {
        Optional<List<String>> several =
                KeyParams.value(estimator, KeyParams.FEATURES_COLS).map(names -> List.of((String[]) names));
        Optional<List<String>> labels = KeyParams.value(estimator, KeyParams.LABEL_COLS)
                .map(names -> List.of((String[]) names))
                .filter(names -> !names.isEmpty());
        Map<Key<Optional<String>>, String> offsets = new LinkedHashMap<>();
        KeyParams.text(estimator, KeyParams.OFFSET_COL).ifPresent(name -> offsets.put(Keys.DATA_OFFSET_COLUMN, name));
        KeyParams.text(estimator, KeyParams.EXPOSURE_COL)
                .ifPresent(name -> offsets.put(Keys.DATA_EXPOSURE_COLUMN, name));
        FitColumns columns = new FitColumns(
                several.orElse(List.of(estimator.getFeaturesCol())),
                labels.orElse(List.of(estimator.getLabelCol())),
                KeyParams.text(estimator, KeyParams.WEIGHT_COL),
                offsets,
                KeyParams.text(estimator, KeyParams.VALIDATION_INDICATOR_COL),
                Stream.of(Keys.DATA_TIME_COLUMN, Keys.DATA_ENTITY_COLUMN, Keys.DATA_ID_COLUMN)
                        .flatMap(key -> KeyParams.text(estimator, key.name()).stream())
                        .toList());
        Problems problems = new Problems();
        if (several.isPresent() && estimator.isSet(estimator.featuresCol())) {
            problems.invalid("featuresCol", estimator.getFeaturesCol(), "none, because featuresCols is set");
        }
        columns.named(schema).forEach(name -> Schemas.require(schema, name, "feature column", problems));
        if (labels.isPresent() && estimator.isSet(estimator.labelCol())) {
            problems.invalid("labelCol", estimator.getLabelCol(), "none, because labelCols is set");
        }
        columns.labels.forEach(name -> Schemas.require(schema, name, "label column", problems));
        offsets.values().forEach(name -> Schemas.require(schema, name, "offset or exposure column", problems));
        columns.weight.ifPresent(name -> Schemas.require(schema, name, "weight column", problems));
        columns.roles.forEach(name -> Schemas.require(schema, name, "column for the split", problems));
        columns.validation
                .flatMap(name -> Schemas.require(schema, name, "validation indicator column", problems))
                .filter(field -> !(field.dataType() instanceof BooleanType))
                .ifPresent(field -> problems.invalid(
                        "type of the validation indicator column " + field.name(),
                        field.dataType().simpleString(),
                        "boolean"));
        problems.throwIfAny();
        return columns;
    }

    /** Returns the first label column. */
    String label() {
        return labels.get(0);
    }

    /** Returns the features that are not patterns. */
    private List<String> named(StructType schema) {
        return features.stream()
                .filter(name -> Schemas.find(schema, name).isPresent() || !(name.contains("*") || name.startsWith("!")))
                .toList();
    }

    ColumnType labelType(StructType schema) {
        return SparkColumn.typeOf(Schemas.find(schema, label()).orElseThrow().dataType());
    }

    /**
     * Returns the table to train on.
     *
     * @param classes whether the label's values are classes
     */
    Dataset<Row> select(Dataset<?> rows, boolean classes) {
        StructType schema = rows.schema();
        List<String> names = new ArrayList<>(named(schema));
        boolean patterns = names.size() < features.size();
        String label = label();
        names.addAll(labels);
        names.addAll(offsets.values());
        weight.ifPresent(names::add);
        validation.ifPresent(names::add);
        names.addAll(roles);
        Map<String, Column> columns = new LinkedHashMap<>();
        for (String name : names) {
            columns.put(name, Schemas.column(schema, name));
        }
        (patterns ? Stream.of(rows.columns()) : identifying(rows))
                .filter(name -> names.stream().noneMatch(name::equalsIgnoreCase))
                .filter(TUNING_COLUMN.asMatchPredicate().negate())
                .forEach(name -> columns.put(name, Names.column(name)));
        validation.ifPresent(name -> columns.put(
                name, when(Schemas.column(schema, name), lit("validation")).otherwise(lit("train"))));
        if (classes && Schemas.find(schema, label).orElseThrow().dataType() instanceof LongType) {
            columns.put(label, exactLabel(Schemas.column(schema, label), label));
        }
        return rows.select(columns.entrySet().stream()
                .map(column -> column.getValue().as(column.getKey()))
                .toArray(Column[]::new));
    }

    /**
     * Returns the plain columns, which a random split hashes whether or not they are features. There are none if the rows come from the clock or a
     * Python function, because a column that no fit needs may then be expensive, or differ from one reading to the next.
     */
    private static Stream<String> identifying(Dataset<?> rows) {
        LogicalPlan plan = rows.queryExecution().analyzed();
        if (plan.containsPattern(TreePattern$.MODULE$.PYTHON_UDF())
                || plan.containsPattern(TreePattern$.MODULE$.CURRENT_LIKE())) {
            return Stream.empty();
        }
        return Stream.of(rows.schema().fields())
                .filter(field -> SparkColumn.typeOf(field.dataType()) != ColumnType.OTHER)
                .map(StructField::name)
                .filter(name ->
                        Stream.of(rows.columns()).filter(name::equalsIgnoreCase).count() == 1);
    }

    /** Rejects labels that would change, or fall into one class, as doubles. */
    private static Column exactLabel(Column label, String name) {
        UDF1<Long, Long> reject = value -> {
            throw InvalidInputException.of("Invalid value of label " + name + ": " + value
                    + " (expected a number of at most 2^53 in size; cast the column to string)");
        };
        return when(
                        label.gt(LARGEST_EXACT).or(label.lt(-LARGEST_EXACT)),
                        udf(reject, DataTypes.LongType).apply(label))
                .otherwise(label);
    }

    /** Returns the settings that name the columns. */
    List<Setting> settings() {
        List<Setting> keys = new ArrayList<>(
                List.of(Setting.of(Keys.DATA_FEATURES, features), Setting.of(Keys.DATA_LABEL_COLUMN, label())));
        if (labels.size() > 1) {
            keys.add(Setting.of(Keys.DATA_LABEL_COLUMNS, labels));
        }
        offsets.forEach((key, name) -> keys.add(Setting.of(key, Optional.of(name))));
        weight.ifPresent(name -> keys.add(Setting.of(Keys.DATA_WEIGHT_COLUMN, weight)));
        validation.ifPresent(name -> keys.add(Setting.of(Keys.DATA_SPLIT_COLUMN, validation)));
        return keys;
    }
}
