package org.quorumsgd.data.split;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.trees.TreePattern$;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Key;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.NearestName;
import org.quorumsgd.config.Problems;
import org.quorumsgd.config.SplitBy;
import org.quorumsgd.data.ComposedText;
import org.quorumsgd.data.reading.StructFields;

/**
 * The split that a configuration asks for, and the columns of a table that take part in it.
 *
 * @param isStated whether the configuration names a rule or a role; if not, a warm start takes the earlier run's rule
 * @param positioning the columns that give a row its position
 * @param notFeatures the columns of entity and row identifier
 */
record SplitColumns(
        StructType schema, SplitBy by, boolean isStated, List<String> positioning, List<String> notFeatures) {

    /** @throws InvalidInputException with every column that is missing or has the wrong type */
    static SplitColumns of(Dataset<Row> table, List<String> indices, Configuration configuration) {
        StructType schema = table.schema();
        Problems problems = new Problems();
        Optional<String> time = role(schema, configuration, Keys.DATA_TIME_COLUMN, problems);
        Optional<String> entity = role(schema, configuration, Keys.DATA_ENTITY_COLUMN, problems);
        Optional<String> id = role(schema, configuration, Keys.DATA_ID_COLUMN, problems);
        problems.throwIfAny();
        Optional<SplitBy> stated = SplitBy.stated(configuration);
        SplitBy by = stated.orElse(SplitBy.RANDOM);
        List<String> positioning = switch (by) {
            case TIME -> List.of(time.orElseThrow());
            case ENTITY -> List.of(entity.orElseThrow());
            case RANDOM -> id.map(List::of).orElseGet(() -> all(table, indices));
            case FEATURES, NONE -> List.of();
        };
        return new SplitColumns(
                schema,
                by,
                stated.isPresent(),
                positioning,
                Stream.concat(entity.stream(), id.stream()).toList());
    }

    /** Returns whether the table has a column that can give positions under a rule. */
    boolean canPosition(String name, SplitBy rule) {
        return List.of(schema.fieldNames()).contains(name)
                && fits(schema.apply(name).dataType(), rule == SplitBy.TIME);
    }

    private static boolean fits(DataType type, boolean isTime) {
        return isTime ? Positions.isNumber(type) : Positions.isHashable(type);
    }

    /** A query that reads the clock gives other times at each reading, so its times cannot identify a row. */
    private static List<String> all(Dataset<Row> table, List<String> indices) {
        boolean readsClock = table.queryExecution().analyzed().containsPattern(TreePattern$.MODULE$.CURRENT_LIKE());
        return Stream.of(table.schema().fields())
                .filter(field -> Positions.isHashable(field.dataType()) && !indices.contains(field.name()))
                // A struct that gains a field would get other hashes.
                .filter(field -> !StructFields.isExpanded(table.schema(), field))
                .filter(field -> !(readsClock && Positions.isDate(field.dataType())))
                .map(StructField::name)
                .sorted()
                .toList();
    }

    private static Optional<String> role(
            StructType schema, Configuration configuration, Key<Optional<String>> key, Problems problems) {
        Optional<String> role = configuration.value(key).map(ComposedText::of);
        List<String> names = List.of(schema.fieldNames());
        boolean isTime = key == Keys.DATA_TIME_COLUMN;
        role.ifPresent(name -> {
            if (!names.contains(name)) {

                problems.invalid(key.name(), name, "a column of the table" + NearestName.hint(name, names));
            } else if (!fits(schema.apply(name).dataType(), isTime)) {
                problems.invalid(
                        key.name(),
                        name + " of the type " + schema.apply(name).dataType().catalogString(),
                        isTime ? "dates, timestamps or numbers" : "text or numbers");
            }
        });
        return role;
    }
}
