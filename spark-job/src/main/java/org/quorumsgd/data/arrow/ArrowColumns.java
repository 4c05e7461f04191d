package org.quorumsgd.data.arrow;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Key;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Problems;
import org.quorumsgd.data.ComposedText;
import org.quorumsgd.data.reading.FeaturePatterns;

/** Chooses the columns of a table that reach a Python worker. */
public final class ArrowColumns {
    private ArrowColumns() {}

    /**
     * Returns the names of the label, if the table has it, of the columns that {@code data.features} selects, and of those that are numbered or make groups, in alphabetical order.
     *
     * @throws InvalidInputException with every pattern that matches nothing and every column that Arrow cannot hold
     */
    static List<String> selected(StructType schema, Configuration configuration, List<String> notFeatures) {
        Problems problems = new Problems();
        List<String> names = List.of(schema.fieldNames());
        String known = "a column of the table: " + String.join(", ", names);
        Set<String> chosen = new TreeSet<>();
        names.stream()
                .filter(configuration.value(Keys.DATA_LABEL_COLUMN)::equals)
                .forEach(chosen::add);
        for (String pattern : configuration.value(Keys.DATA_FEATURES)) {
            boolean without = pattern.startsWith("!");
            String glob = ComposedText.of(without ? pattern.substring(1) : pattern);
            List<String> matched = names.stream()
                    .filter(name -> FeaturePatterns.matchesColumn(pattern, schema, name))
                    .filter(name -> !notFeatures.contains(name) || FeaturePatterns.names(pattern, name))
                    .toList();
            if (matched.isEmpty()) {
                problems.invalid(Keys.DATA_FEATURES.name(), glob, known);
            }
            matched.forEach(without ? chosen::remove : chosen::add);
        }
        configuration.value(Keys.DATA_SPLIT_COLUMN).ifPresent(split -> {
            if (!names.contains(split)) {
                problems.invalid(Keys.DATA_SPLIT_COLUMN.name(), split, known);
            }
            chosen.remove(split);
        });
        Map<String, Key<?>> withRoles = new TreeMap<>();
        numbered(configuration).keySet().forEach(name -> withRoles.put(name, Keys.DATA_VOCABULARIES));
        Stream.of(Keys.DATA_GROUP_COLUMN, Keys.DATA_ORDER_COLUMN)
                .forEach(key -> configuration.value(key).ifPresent(name -> withRoles.put(ComposedText.of(name), key)));
        withRoles.forEach((name, key) -> {
            if (names.contains(name)) {
                chosen.add(name);
            } else {
                problems.invalid(key.name(), name, known);
            }
        });
        if (chosen.isEmpty() && problems.isEmpty()) {
            problems.invalid(Keys.DATA_FEATURES.name(), "no column", "at least one");
        }
        for (String name : chosen) {
            try {
                ArrowOutput.schema(new StructType().add(schema.apply(name)));
            } catch (UnsupportedOperationException e) {
                problems.invalid(
                        "type of column " + name,
                        schema.apply(name).dataType().catalogString(),
                        "one that Arrow can hold");
            }
        }
        problems.throwIfAny();
        return List.copyOf(chosen);
    }

    /** Returns the name of the vocabulary of each column in {@code data.vocabularies}. */
    public static Map<String, String> numbered(Configuration configuration) {
        Map<String, String> numbered = new TreeMap<>();
        for (String entry : configuration.value(Keys.DATA_VOCABULARIES)) {
            String[] names = ComposedText.of(entry).split("=", -1);
            numbered.put(names[0].strip(), names[names.length - 1].strip());
        }
        return numbered;
    }

    /**
     * Returns these columns as one struct. Spark ML's vectors become arrays of floats.
     *
     * @throws InvalidInputException with every column that the table lacks
     */
    public static Column struct(StructType schema, List<String> names) {
        Problems problems = new Problems();
        List<String> present = List.of(schema.fieldNames());
        names.stream()
                .filter(name -> !present.contains(name))
                .forEach(name ->
                        problems.invalid("column " + name, "none", "the column that the model was trained with"));
        problems.throwIfAny();
        return functions.struct(names.stream()
                .map(name -> plain(named(name), schema.apply(name).dataType()).as(name))
                .toArray(Column[]::new));
    }

    /** Returns a column of this type as Arrow can hold it. */
    public static Column plain(Column column, DataType type) {
        return type.typeName().equals("vector")
                ? functions.when(column.isNotNull(), org.apache.spark.ml.functions.vector_to_array(column, "float32"))
                : column;
    }

    /** Returns the column of this name, which may contain any character. */
    public static Column named(String name) {
        return functions.col("`" + name.replace("`", "``") + "`");
    }
}
