package org.quorumsgd.data.reading;

import java.util.Optional;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Key;
import org.quorumsgd.config.Keys;
import org.quorumsgd.data.ComposedText;

/** What a configuration wants of each column of a table. */
record ColumnUse(Configuration configuration, String label, StructType schema) {
    /** Whether the column has a role or is a feature. */
    boolean isUsed(String name) {
        boolean isFeature = false;
        for (String pattern : configuration.value(Keys.DATA_FEATURES)) {
            isFeature = FeaturePatterns.matches(pattern, schema, name) ? !pattern.startsWith("!") : isFeature;
        }
        return hasRole(name)
                || isValueOf(Keys.DATA_TIME_COLUMN, name)
                || (isFeature && !isValueOf(Keys.DATA_SPLIT_COLUMN, name) && !onlyIdentifies(name));
    }

    private boolean identifies(String name) {
        return isValueOf(Keys.DATA_ENTITY_COLUMN, name) || isValueOf(Keys.DATA_ID_COLUMN, name);
    }

    private boolean onlyIdentifies(String name) {
        return identifies(name)
                && configuration.value(Keys.DATA_FEATURES).stream()
                        .map(ComposedText::of)
                        .noneMatch(name::equals);
    }

    /** Whether the configuration refers to the column by more than "*". */
    boolean isNamed(String name) {
        return hasRole(name)
                || isValueOf(Keys.DATA_SPLIT_COLUMN, name)
                || isValueOf(Keys.DATA_TIME_COLUMN, name)
                || identifies(name)
                || configuration.value(Keys.DATA_FEATURES).stream()
                        .anyMatch(pattern ->
                                !pattern.equals("*") && FeaturePatterns.matchesColumn(pattern, schema, name));
    }

    /** Whether the column is a label, the weight or the offset. */
    boolean hasRole(String name) {
        return name.equals(label)
                || configuration.value(Keys.DATA_LABEL_COLUMNS).stream()
                        .map(ComposedText::of)
                        .anyMatch(name::equals)
                || isValueOf(Keys.DATA_WEIGHT_COLUMN, name)
                || isValueOf(Keys.DATA_OFFSET_COLUMN, name)
                || isValueOf(Keys.DATA_EXPOSURE_COLUMN, name);
    }

    private boolean isValueOf(Key<Optional<String>> key, String name) {
        return configuration.value(key).map(ComposedText::of).equals(Optional.of(name));
    }
}
