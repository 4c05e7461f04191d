package org.quorumsgd.config;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Optional;
import java.util.stream.Stream;

/** What decides whether a row is for training, validation or test. */
public enum SplitBy implements Choice {
    /** A hash of the row's identifier, or else of all its columns. */
    RANDOM,

    /** The newest rows are for test, and the next newest for validation. */
    TIME,

    /** A hash of the entity, so that all its rows are on one side. */
    ENTITY,

    /** A hash of the label, the weight and the selected features. */
    FEATURES,

    /** Nothing is held out. The rows that a split column or a test file names are trained on too. */
    NONE;

    /** Returns the rule that a configuration names, by its key or else by a column with a role. */
    public static Optional<SplitBy> stated(Configuration configuration) {
        return configuration
                .value(Keys.DATA_SPLIT_BY)
                .or(() -> Stream.of(TIME, ENTITY, RANDOM)
                        .filter(rule ->
                                rule.column().flatMap(configuration::value).isPresent())
                        .findFirst());
    }

    /** Returns the key of the column that this rule goes by, if it can have one. */
    public Optional<Key<Optional<String>>> column() {
        return switch (this) {
            case RANDOM -> Optional.of(Keys.DATA_ID_COLUMN);
            case TIME -> Optional.of(Keys.DATA_TIME_COLUMN);
            case ENTITY -> Optional.of(Keys.DATA_ENTITY_COLUMN);
            case FEATURES, NONE -> Optional.empty();
        };
    }

    @JsonValue
    @Override
    public String label() {
        return Choice.super.label();
    }
}
