package org.quorumsgd.config;

import java.util.Optional;

/** The rules between the keys that describe the split. */
final class SplitChecks {
    private SplitChecks() {}

    static void check(Inspection look) {
        boolean hasTime = look.value(Keys.DATA_TIME_COLUMN).isPresent();
        boolean hasEntity = look.value(Keys.DATA_ENTITY_COLUMN).isPresent();
        Optional<SplitBy> by = look.value(Keys.DATA_SPLIT_BY);
        look.refuse(
                hasTime && hasEntity && by.isEmpty(),
                Keys.DATA_SPLIT_BY,
                "time or entity, because both columns are named");
        look.refuse(
                by.equals(Optional.of(SplitBy.TIME)) && !hasTime,
                Keys.DATA_TIME_COLUMN,
                "a column name with data.split-by = time");
        look.refuse(
                by.equals(Optional.of(SplitBy.ENTITY)) && !hasEntity,
                Keys.DATA_ENTITY_COLUMN,
                "a column name with data.split-by = entity");
        boolean isTable = look.is(Keys.DATA_FORMAT, DataFormat.TABLE);
        look.refuse(
                look.value(Keys.SELECTION_REFIT) && (!isTable || by.equals(Optional.of(SplitBy.NONE))),
                Keys.SELECTION_REFIT,
                "false, unless rows of a table are held out");
        look.refuse(
                look.value(Keys.SELECTION_REFIT)
                        && (look.rule().judgesAgents() || look.is(Keys.LEARNING_RATE_SCHEDULE, ScheduleName.PLATEAU)),
                Keys.SELECTION_REFIT,
                "false with sd-qsgd or the plateau schedule, which cannot train without validation rows");
        look.refuse(
                !isTable
                        && by.filter(rule -> rule == SplitBy.FEATURES || rule == SplitBy.NONE)
                                .isPresent(),
                Keys.DATA_SPLIT_BY,
                "random, time or entity, unless data.format = table");
    }
}
