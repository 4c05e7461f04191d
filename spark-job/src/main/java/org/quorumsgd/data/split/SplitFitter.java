package org.quorumsgd.data.split;

import static org.apache.spark.sql.functions.col;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.functions;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Detection;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.ModelPreset;
import org.quorumsgd.config.PlainLine;
import org.quorumsgd.config.SplitBy;
import org.quorumsgd.data.Boundaries;
import org.quorumsgd.data.ComposedText;
import org.quorumsgd.data.reading.Precedent;
import org.quorumsgd.data.reading.TaskErrors;
import org.quorumsgd.run.Part;
import org.quorumsgd.run.SplitRule;
import org.quorumsgd.run.TimeColumn;

/**
 * Fits the split rule to a table. A warm start inherits the earlier run's positions, and its boundaries move only forwards. So no row that was
 * trained on is evaluated, and in a table that grows with time the new rows are trained on.
 */
public final class SplitFitter {

    private final Dataset<Row> table;
    private final Configuration configuration;
    private final SplitColumns columns;
    private final Optional<SplitRule> earlier;
    private final boolean isBound;
    private Optional<String> notInherited = Optional.empty();
    private boolean presumesDistinctRows;
    private Supplier<Optional<String>> entities = Optional::empty;

    /**
     * @param indices the columns that are only the index of a data frame
     * @throws InvalidInputException if a column with a role is missing or has the wrong type
     */
    public SplitFitter(Dataset<Row> table, List<String> indices, Configuration configuration, Precedent precedent) {
        this.table = table;
        this.configuration = configuration;
        this.columns = SplitColumns.of(table, indices, configuration);
        this.earlier = precedent.split();
        this.isBound = precedent.isBinding() && earlier.isPresent();
    }

    /** Lets the fitter hold out whole ids if their rows share these labels, unless the user has said which rows to hold out. */
    public void findEntities(List<String> labels, boolean hasClasses) {
        boolean isOpen = !columns.isStated()
                && columns.notFeatures().isEmpty()
                && configuration.value(Keys.DATA_SPLIT_COLUMN).isEmpty()
                && configuration.value(Keys.DATA_TEST_PATH).isEmpty()
                && configuration.value(Keys.DATA_TEST_FRACTION) + configuration.value(Keys.DATA_VALIDATION_FRACTION)
                        > 0;
        if (isOpen && !isBasic()) {
            SplitRule random = SplitRule.of(SplitBy.RANDOM, columns.positioning(), List.of(), 0, 0);
            entities = () -> EntitySearch.in(table, random, labels, hasClasses);
        }
    }

    /** Returns the columns that no pattern in {@code data.features} selects. */
    public List<String> notFeatures() {
        return Stream.concat(columns.notFeatures().stream(), earlier.stream().flatMap(r -> r.notFeatures().stream()))
                .distinct()
                .toList();
    }

    /**
     * Fits the rule, which reads the table at most once unless it has a split column. A random split presumes that the rows are distinct, so the
     * caller must have the result {@link #confirmed} unless a {@link PositionSketch} of its own scan shows that they are.
     *
     * @param hashed the columns that {@link SplitBy#FEATURES} would hash
     * @param canHash whether the caller can hash just these columns instead, as an earlier run did
     * @throws InvalidInputException if the rows cannot be split as asked
     */
    public TableSplit presumed(List<String> hashed, Predicate<List<String>> canHash) {
        if (isBound) {
            return bound(earlier.orElseThrow());
        }
        Optional<SplitRule> inherited = earlier.filter(rule -> canInherit(rule, canHash));
        Optional<String> entity = inherited.isPresent() ? Optional.empty() : entities.get();
        SplitBy by = inherited.map(SplitRule::by).orElse(entity.isPresent() ? SplitBy.ENTITY : columns.by());
        List<String> names = inherited
                .map(SplitRule::columns)
                .or(() -> entity.map(List::of))
                .orElse(by == SplitBy.FEATURES ? hashed : columns.positioning());
        // An id among these counts as stated.
        List<String> notFeatures = notFeatures().stream()
                .filter(name -> !entity.equals(Optional.of(name)))
                .toList();
        TableSplit open = split(SplitRule.of(by, names, notFeatures, 0, 0));
        if (by == SplitBy.NONE) {
            return open;
        }
        // A split by features draws test rows even where its split column is blank.
        boolean isGiven = (by != SplitBy.FEATURES || inherited.isPresent())
                && (open.hasTestFile() || open.column().isPresent());
        double test = isGiven ? 0 : configuration.value(Keys.DATA_TEST_FRACTION);
        double validation = configuration.value(Keys.DATA_VALIDATION_FRACTION);
        if (validation > 0 && namesValidationRows(open)) {
            validation = 0;
        }
        if (by == SplitBy.FEATURES && inherited.isPresent()) {
            test = noMoreThan(inherited.get().testFraction(), test);
            validation = noMoreThan(inherited.get().validationFraction(), validation);
        }
        SplitRule asked = SplitRule.of(by, names, notFeatures, test, validation);
        if (by == SplitBy.FEATURES || test + validation == 0) {
            return split(asked);
        }
        return split(by == SplitBy.RANDOM ? atRandom(asked, inherited) : inOrder(asked, open, inherited));
    }

    private TableSplit bound(SplitRule rule) {
        for (String name : rule.columns()) {
            if (rule.by() != SplitBy.FEATURES && !columns.canPosition(name, rule.by())) {
                throw InvalidInputException.of(PlainLine.of("Invalid table: no usable column " + name
                        + " (expected it, because the run has split its rows by it)"));
            }
        }
        return split(rule);
    }

    private TableSplit split(SplitRule rule) {
        boolean hasTestFile = configuration.value(Keys.DATA_TEST_PATH).isPresent();
        Optional<String> column = configuration
                .value(Keys.DATA_SPLIT_COLUMN)
                .map(ComposedText::of)
                .filter(name -> !(hasTestFile && isBasic()));
        Optional<TimeColumn> time = (rule.by() == SplitBy.TIME
                        ? rule.columns().stream().findFirst()
                        : configuration.value(Keys.DATA_TIME_COLUMN).map(ComposedText::of))
                .filter(name -> rule.by() != SplitBy.NONE || ordersStatistics())
                .map(name -> new TimeColumn(
                        name, Positions.isDate(table.schema().apply(name).dataType())));
        boolean aimsAtShares = rule.by() != SplitBy.FEATURES || (column.isEmpty() && !hasTestFile);
        return new TableSplit(rule, column, hasTestFile, time, aimsAtShares, notInherited);
    }

    /** The label statistics of the table preset need the time even if no rows are held out. */
    private boolean ordersStatistics() {
        return configuration.value(Keys.MODEL_PRESET) == ModelPreset.TABLE;
    }

    private boolean isBasic() {
        return configuration.value(Keys.DATA_DETECTION) == Detection.BASIC
                && configuration.value(Keys.MODEL_PYTHON).isEmpty();
    }

    private boolean namesValidationRows(TableSplit split) {
        return split.column().isPresent()
                && !isBasic()
                && !TaskErrors.unwrapped(table.filter(split.is(Part.VALIDATION))::isEmpty);
    }

    private boolean canInherit(SplitRule rule, Predicate<List<String>> canHash) {
        if (columns.by() == SplitBy.NONE) {
            return false;
        }
        if (rule.by() == SplitBy.NONE) {
            warn("it was trained on all rows"); // which include those that a split column or a test file holds out
            return false;
        }
        boolean isSame = rule.by() == columns.by()
                && (columns.notFeatures().isEmpty() && rule.by() == SplitBy.RANDOM
                        || rule.by() == SplitBy.FEATURES
                        || rule.columns().equals(columns.positioning()));
        if (columns.isStated() && !isSame) {
            return leaks("it was split " + rule.description());
        }
        if (rule.by() == SplitBy.FEATURES) {
            return canHash.test(rule.columns()) || leaks("its split depends on its label, weight and features");
        }
        return rule.columns().stream()
                .filter(name -> !columns.canPosition(name, rule.by()))
                .findFirst()
                .map(name -> leaks("its split needs the column " + name))
                .orElse(true);
    }

    /** Warns that the earlier split is not kept, and returns false. */
    private boolean leaks(String why) {
        boolean isGiven = configuration.value(Keys.DATA_SPLIT_COLUMN).isPresent()
                || (configuration.value(Keys.DATA_TEST_PATH).isPresent()
                        && configuration.value(Keys.DATA_VALIDATION_FRACTION) == 0);
        if (!isGiven) {
            warn(why);
        }
        return false;
    }

    private void warn(String why) {
        notInherited = notInherited.or(() -> Optional.of(why));
    }

    private double noMoreThan(double earlierFraction, double fraction) {
        if (earlierFraction == 0 && fraction > 0) {
            leaks("it held out fewer rows");
            return fraction;
        }
        return Math.min(earlierFraction, fraction);
    }

    private SplitRule atRandom(SplitRule asked, Optional<SplitRule> inherited) {
        SplitRule own = asked.atRandom();
        if (inherited.isPresent() && Double.isFinite(inherited.get().trainingEnd())) {
            return after(
                    inherited.get(),
                    inherited.get().numbered()
                            ? own.withCopiesNumbered(inherited.get().together())
                            : own);
        }
        inherited.ifPresent(rule -> leaks("it held out no rows"));
        presumesDistinctRows = true;
        return own;
    }

    /** Counts the distinct rows if {@link #presumed} has not, and returns the split that suits them. */
    public TableSplit confirmed(TableSplit presumed) {
        if (!presumesDistinctRows) {
            return presumed;
        }
        SplitRule asked = presumed.rule();
        Row counts = TaskErrors.unwrapped(
                () -> table.select(Positions.of(table.schema(), asked).as("position"))
                        .groupBy(functions.floor(col("position").multiply(PositionSketch.BUCKETS)))
                        .agg(
                                functions.count("*").as("rows"),
                                functions.count("position").as("placed"),
                                functions.approx_count_distinct(col("position")).as("different"))
                        .agg(
                                functions.sum("rows"),
                                functions.sum("placed"),
                                functions.sum("different"),
                                functions.max("placed"))
                        .na()
                        .fill(0)
                        .head());
        if (counts.getLong(1) < counts.getLong(0)) {
            throw Boundaries.missing(asked, counts.getLong(0) - counts.getLong(1));
        }
        // If most rows are copies, their hashes would keep whole combinations of features and label from training.
        boolean isMostlyCopies = 2 * counts.getLong(2) < counts.getLong(0);
        if (isMostlyCopies && asked.notFeatures().containsAll(asked.columns())) {
            throw InvalidInputException.of("Invalid " + Keys.DATA_ID_COLUMN.name() + ": "
                    + asked.columns().get(0) + ", whose values repeat (expected one for each row; "
                    + Keys.DATA_ENTITY_COLUMN.name() + " keeps rows together)");
        }
        if (isMostlyCopies) {
            return split(asked.withCopiesNumbered(null));
        }
        // A frequent row will come again. Without it, the model would learn that its features never have its label.
        boolean hasFrequentRow = PositionSketch.hasFrequentRow(counts.getLong(3), counts.getLong(0))
                && !asked.notFeatures().containsAll(asked.columns());
        return hasFrequentRow ? split(asked.withCopiesNumbered(PositionSketch.TOGETHER)) : presumed;
    }

    private SplitRule inOrder(SplitRule asked, TableSplit open, Optional<SplitRule> inherited) {
        // The newest rows often have no label or the weight 0, and must not take the place of the test rows.
        Dataset<Row> labelled = table.filter(Stream.concat(
                        Stream.of(configuration.value(Keys.DATA_LABEL_COLUMN)),
                        configuration.value(Keys.DATA_LABEL_COLUMNS).stream())
                .map(ComposedText::of)
                .filter(List.of(table.columns())::contains)
                .map(label -> Positions.isPresent(table.schema().apply(label)))
                .reduce(counts(), Column::and));
        Boundaries found = PositionCounts.of(labelled.filter(open.isOpen()), asked);
        SplitRule own = found.of(asked);
        if (asked.by() == SplitBy.TIME && open.time().orElseThrow().dates()) {
            own = own.ofDates();
        }
        if (inherited.isEmpty()) {
            return own;
        }
        if (!found.reach(inherited.get())) {
            leaks("it would hold out none of these rows");
            return own;
        }
        return after(inherited.get(), own);
    }

    /** Returns the condition that a row's weight is not 0. */
    private Column counts() {
        return configuration
                .value(Keys.DATA_WEIGHT_COLUMN)
                .map(ComposedText::of)
                .filter(List.of(table.columns())::contains)
                .map(name -> table.schema().apply(name))
                .filter(weight -> Positions.isNumber(weight.dataType()))
                .map(weight -> functions.not(Positions.number(weight).eqNullSafe(0)))
                .orElse(functions.lit(true));
    }

    private SplitRule after(SplitRule before, SplitRule own) {
        Optional<SplitRule> moved = own.after(before);
        if (moved.isEmpty()) {
            leaks("it held out fewer rows");
        }
        return moved.orElse(own);
    }
}
