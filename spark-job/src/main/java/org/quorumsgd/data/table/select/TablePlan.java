package org.quorumsgd.data.table.select;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.quorumsgd.config.ClassWeights;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Key;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.ModelPreset;
import org.quorumsgd.config.TrainingLoss;
import org.quorumsgd.data.ComposedText;
import org.quorumsgd.model.task.LabelRange;
import org.quorumsgd.model.task.Link;
import org.quorumsgd.model.task.Losses;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.model.task.Task;

/**
 * All settings that decide how a table is read, fitted and coded. That code sees no others, so runs with equal plans share its results.
 *
 * @param source the keys of the reader and the split
 * @param features names and patterns
 * @param kinds the entries of {@code data.column-kinds}
 * @param constraints those of {@code data.monotone-constraints}
 * @param binned whether the table preset preprocesses the columns
 * @param findsTime whether a date in which the test rows follow all others becomes the time column
 * @param keepsRareIds whether the run has begun with {@link org.quorumsgd.config.Quirk#RARE_IDS}
 */
public record TablePlan(
        Configuration source,
        Roles roles,
        Target target,
        List<String> features,
        List<String> kinds,
        List<String> constraints,
        boolean binned,
        boolean standardizes,

        int backgroundRows,
        boolean findsTime,
        boolean keepsRareIds) {
    /**
     * What is predicted.
     *
     * @param ofNumbers the loss of a regression
     * @param thresholdKey the key that asks for a decision threshold, if one does
     * @param refitsWithThreshold whether such a run also trains on the test rows in the end
     */
    public record Target(
            TrainingLoss loss,
            Optional<NetworkLoss> ofNumbers,
            boolean balancesClasses,
            Optional<String> positiveClass,
            Optional<Double> threshold,
            Optional<String> thresholdKey,
            boolean refitsWithThreshold) {
        public Link link() {
            return ofNumbers.map(NetworkLoss::link).orElse(Link.SOFTMAX);
        }

        public LabelRange range() {
            return ofNumbers.map(NetworkLoss::range).orElse(LabelRange.ANY);
        }
    }

    public static TablePlan of(Configuration run) {
        boolean binned = run.value(Keys.MODEL_PRESET) == ModelPreset.TABLE;
        Target target = target(run);
        return new TablePlan(
                run.only(key -> key.name().startsWith("data.") || (binned && key == Keys.MODEL_PRESET)),
                roles(run, target),
                target,
                run.value(Keys.DATA_FEATURES),
                run.value(Keys.DATA_COLUMN_KINDS),
                run.value(Keys.DATA_MONOTONE_CONSTRAINTS),
                binned,
                run.value(Keys.DATA_STANDARDIZE),
                run.value(Keys.DATA_BACKGROUND_ROWS),
                binned
                        && !run.value(Keys.SELECTION_REFIT)
                        && (run.value(Keys.DATA_TEST_PATH).isPresent()
                                || run.value(Keys.DATA_SPLIT_COLUMN).isPresent())
                        && Stream.of(
                                        Keys.DATA_TIME_COLUMN,
                                        Keys.DATA_ENTITY_COLUMN,
                                        Keys.DATA_ID_COLUMN,
                                        Keys.DATA_SPLIT_BY)
                                .allMatch(key -> run.value(key).equals(key.defaultValue())),
                false);
    }

    /** Returns this plan with a time column. */
    public TablePlan withTime(String column) {
        return with(source.withTimeColumn(column), roles.withTime(column), false, keepsRareIds);
    }

    /** Returns the plan of a run that has fitted this task. */
    public TablePlan with(Task fitted) {
        return with(source, roles.with(fitted), findsTime, keepsRareIds);
    }

    public TablePlan withRareIds() {
        return with(source, roles, findsTime, true);
    }

    private TablePlan with(Configuration keys, Roles others, boolean finds, boolean keeps) {
        return new TablePlan(
                keys, others, target, features, kinds, constraints, binned, standardizes, backgroundRows, finds, keeps);
    }

    private static Target target(Configuration run) {
        TrainingLoss loss = run.value(Keys.MODEL_LOSS);
        Optional<String> thresholdKey = Stream.<Key<?>>of(Keys.SELECTION_THRESHOLD, Keys.SELECTION_THRESHOLD_METRIC)
                .filter(key -> !run.value(key).equals(key.defaultValue()))
                .map(Key::name)
                .findFirst();
        return new Target(
                loss,
                loss.isOfClasses() ? Optional.empty() : Optional.of(Losses.of(run)),
                run.value(Keys.DATA_CLASS_WEIGHTS) == ClassWeights.BALANCED,
                run.value(Keys.DATA_POSITIVE_CLASS),
                run.value(Keys.SELECTION_THRESHOLD),
                thresholdKey,
                thresholdKey.isPresent() && run.value(Keys.SELECTION_REFIT));
    }

    private static Roles roles(Configuration run, Target target) {
        Function<Key<Optional<String>>, String> column =
                key -> ComposedText.of(run.value(key).orElse(""));
        List<String> several = run.value(Keys.DATA_LABEL_COLUMNS);
        List<String> labels = several.isEmpty() ? List.of(run.value(Keys.DATA_LABEL_COLUMN)) : several;
        boolean isExposure = run.value(Keys.DATA_EXPOSURE_COLUMN).isPresent();

        return new Roles(
                labels.stream().map(ComposedText::of).toList(),
                column.apply(Keys.DATA_WEIGHT_COLUMN),
                column.apply(isExposure ? Keys.DATA_EXPOSURE_COLUMN : Keys.DATA_OFFSET_COLUMN),
                column.apply(Keys.DATA_SPLIT_COLUMN),
                column.apply(Keys.DATA_TIME_COLUMN),
                column.apply(Keys.DATA_ENTITY_COLUMN),
                isExposure,
                true,
                run.value(Keys.DATA_OFFSET_COLUMN).isPresent() && target.link() == Link.IDENTITY,
                target.ofNumbers.filter(NetworkLoss::isRobust).isPresent());
    }
}
