package org.quorumsgd.data.table.scan;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.functions;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.PlainLine;
import org.quorumsgd.config.Quirk;
import org.quorumsgd.config.SplitBy;
import org.quorumsgd.data.reading.Precedent;
import org.quorumsgd.data.reading.TableOpener;
import org.quorumsgd.data.split.SplitFitter;
import org.quorumsgd.data.split.TableSplit;
import org.quorumsgd.data.table.column.Feature;
import org.quorumsgd.data.table.select.Role;
import org.quorumsgd.data.table.select.RowHash;
import org.quorumsgd.data.table.select.RowSplit;
import org.quorumsgd.data.table.select.SelectedColumns;
import org.quorumsgd.data.table.select.TablePlan;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.task.LabelRange;
import org.quorumsgd.random.Purpose;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.run.Part;

/**
 * What the statistics pass has read and found.
 *
 * @param rows are kept for the second reading, which then has the same files and, in a query, the same random seeds
 * @param strays the labels that only test rows have; these rows are left out
 * @param strayRows their number
 * @param guesses a line for each choice that the user may not have meant
 * @param sha256 of the rows and their splits, before any are numbered or left out
 */
public record TableSource(
        TablePlan plan,
        TableOpener reader,
        SelectedColumns columns,
        TableSplit split,
        Dataset<Row> rows,
        RowHash hash,
        StatisticsPass.Result statistics,
        List<String> strays,
        long strayRows,
        List<String> guesses,
        String sha256) {
    private static final int MOST_NAMED = 5;

    /**
     * Reads the table that a plan names.
     *
     * @param fitted the preprocessing of the run, if it has begun; its columns and classes are then the table's
     * @throws InvalidInputException with every problem of the table
     */
    public static TableSource scan(
            SparkSession session, TablePlan given, Precedent precedent, Optional<Preprocessing> fitted) {
        TablePlan begun = precedent.quirks().contains(Quirk.RARE_IDS) ? given.withRareIds() : given;
        TablePlan plan = fitted.map(own -> begun.with(own.task())).orElse(begun);
        TableSource source = asPlanned(session, plan, precedent, fitted);
        return source.orderingDate()
                .map(date -> asPlanned(session, plan.withTime(date), precedent, fitted)
                        .guessing(List.of("All test rows are later in " + date
                                + " than the training rows, so the table is ordered by it, as with "
                                + Keys.DATA_TIME_COLUMN.name() + " = " + date + " and " + Keys.DATA_SPLIT_BY.name()
                                + " = random")))
                .orElse(source);
    }

    /** Returns the date in which the given test rows follow all training rows, unless the user has said how rows belong together. */
    private Optional<String> orderingDate() {
        return IntStream.range(0, columns.features().size())
                .filter(i -> plan.findsTime() && split.rule().by() == SplitBy.RANDOM)
                .filter(i ->
                        columns.features().get(i).isDate() && scan().column(i).testsLaterDates())
                .mapToObj(i -> columns.features().get(i).name())
                .findFirst();
    }

    private TableSource guessing(List<String> more) {
        List<String> all = Stream.concat(guesses.stream(), more.stream())
                .map(PlainLine::of)
                .toList();
        return new TableSource(plan, reader, columns, split, rows, hash, statistics, strays, strayRows, all, sha256);
    }

    private static TableSource asPlanned(
            SparkSession session, TablePlan plan, Precedent precedent, Optional<Preprocessing> fitted) {
        TableOpener reader = new TableOpener(plan.source(), precedent);
        Dataset<Row> table = reader.open(session);
        SplitFitter fitter = new SplitFitter(table, reader.indices(session), plan.source(), precedent);
        if (!plan.keepsRareIds()) { // Such a run has split its rows at random, and may have been killed before it
            // recorded that.
            fitter.findEntities(plan.roles().labels(), plan.target().loss().isOfClasses());
        }
        SelectedColumns named = fitted.map(own -> SelectedColumns.of(table.schema(), plan, own))
                .orElseGet(() -> SelectedColumns.of(table.schema(), plan, fitter.notFeatures()));
        return scan(session, plan, reader, table, fitter, ofPreset(named, table, reader.openTest(session), plan))
                .withoutStrays(fitted.map(Preprocessing::classes).orElse(List.of()));
    }

    private static TableSource scan(
            SparkSession session,
            TablePlan plan,
            TableOpener reader,
            Dataset<Row> table,
            SplitFitter fitter,
            SelectedColumns columns) {
        List<String> features = columns.features().stream().map(Feature::name).toList();
        List<String> always = List.of(columns.label(), columns.weight());
        TableSplit split = fitter.presumed(
                Stream.concat(always.stream(), features.stream()).toList(),
                earlier -> earlier.size() > always.size()
                        && earlier.subList(0, always.size()).equals(always)
                        && features.containsAll(earlier.subList(always.size(), earlier.size())));
        List<String> hashed = split.rule().by() == SplitBy.FEATURES
                ? split.rule().columns().stream().skip(always.size()).toList()
                : features;
        RowHash hash = new RowHash(
                new RandomStreams(0).key(Purpose.SPLIT, 0, 0),
                columns,
                false,
                columns.binned() && split.rule().by() != SplitBy.FEATURES,
                hashed.stream().map(features::indexOf).toList());

        Dataset<Row> rows = select(columns, split, table, reader.openTest(session));
        StatisticsPass.Result first = pass(plan, columns, hash, split).over(rows);
        SelectedColumns found =
                columns.withLists(table.schema(), i -> first.scan().column(i).isUneven());
        if (!found.equals(columns)) {
            return scan(session, plan, reader, table, fitter, found)
                    .guessing(NestedDoubts.ofArrays(columns, found, first.scan()));
        }
        TableSplit confirmed = first.scan().positions().showsDistinctRows() ? split : fitter.confirmed(split);
        boolean stays = confirmed.equals(split);
        Dataset<Row> selected = stays ? rows : select(columns, confirmed, table, reader.openTest(session));
        StatisticsPass.Result scanned =
                stays ? first : pass(plan, columns, hash, confirmed).over(selected);
        TableSource source = new TableSource(
                plan,
                reader,
                columns,
                confirmed,
                selected,
                hash,
                scanned,
                List.of(),
                0,
                NestedDoubts.ofStructs(table.schema(), columns, first.scan()),
                scanned.scan().sha256());
        new TableChecks(
                        columns,
                        source.scan(),
                        plan.target().loss(),
                        plan.target().range())
                .run();
        // This split goes by the hash, and would keep whole combinations of features and label from training.
        return columns.binned()
                        && confirmed.rule().by() == SplitBy.FEATURES
                        && source.scan().isMostlyCopies()
                ? source.again(RowHash.withCopyNumbers(source.rows), hash.withCopiesNumbered(), List.of())
                : source;
    }

    private static SelectedColumns ofPreset(
            SelectedColumns named, Dataset<Row> table, Optional<Dataset<Row>> test, TablePlan plan) {
        return plan.binned()
                ? named.binned(table)
                        .deriving(table.schema(), test.orElse(table).schema(), plan)
                : named;
    }

    private static Dataset<Row> select(
            SelectedColumns columns, TableSplit split, Dataset<Row> table, Optional<Dataset<Row>> test) {
        Dataset<Row> rows = columns.select(split.assigned(table));
        return test.map(other -> rows.unionByName(columns.ofTest(split.assignedToTest(other))))
                .orElse(rows);
    }

    private static StatisticsPass pass(TablePlan plan, SelectedColumns columns, RowHash hash, TableSplit split) {
        return new StatisticsPass(
                columns,
                plan.target().link(),
                plan.target().range(),
                hash,
                new RowSplit(split.rule()),
                columns.features().stream()
                        .noneMatch(feature -> feature.name().equals(plan.roles().time())),
                plan.keepsRareIds());
    }

    private TableSource again(Dataset<Row> others, RowHash by, List<String> without) {

        StatisticsPass.Result next = pass(plan, columns, by, split).over(others);
        long lost =
                without.isEmpty() ? 0 : scan().count(Part.TEST) - next.scan().count(Part.TEST);
        return new TableSource(plan, reader, columns, split, others, by, next, without, lost, guesses, sha256);
    }

    /** A label that only test rows have is no class, because the test rows must not shape the model. */
    private TableSource withoutStrays(List<String> classes) {
        List<String> found = scan().labelsOnlyInTest().stream()
                .filter(label -> !classes.contains(label))
                .toList();
        if (found.isEmpty()) {
            return this;
        }
        if (plan.target().refitsWithThreshold()) {
            throw InvalidInputException.of("Invalid label " + columns.label() + " of the test rows: " + some(found)
                    + " (expected a class of the training rows, because " + Keys.SELECTION_REFIT.name()
                    + " also trains on the test rows, and a decision threshold needs 2 classes)");
        }
        TableSource rest = again(without(rows, found), hash, found);
        if (rest.scan().count(Part.TEST) == 0) {
            throw InvalidInputException.of("Invalid label " + columns.label() + " of the test rows: " + some(found)
                    + " (expected the classes of the training rows: "
                    + some(rest.scan().labels()) + ")");
        }
        new TableChecks(columns, rest.scan(), plan.target().loss(), LabelRange.ANY).run();
        return rest;
    }

    private Dataset<Row> without(Dataset<Row> selected, List<String> labels) {
        if (labels.isEmpty()) {
            return selected;
        }
        Object[] values = labels.stream()
                .map(name -> columns.labelIsText() ? name : (Object) Double.valueOf(name))
                .toArray();
        var label = functions.col(Role.LABEL.name());
        return selected.filter(label.isNull().or(functions.not(label.isin(values))));
    }

    private static String some(List<String> labels) {
        return PlainLine.of(String.join(", ", labels.subList(0, Math.min(MOST_NAMED, labels.size())))
                + (labels.size() > MOST_NAMED ? " and " + (labels.size() - MOST_NAMED) + " more" : ""));
    }

    public TableScan scan() {
        return statistics.scan();
    }

    public RowSplit rowSplit() {
        return new RowSplit(split.rule());
    }

    /** Returns the selected rows in a session, which may be a later one. */
    public Dataset<Row> rows(SparkSession session) {
        if (!rows.sparkSession().sparkContext().isStopped()) {
            return rows;
        }
        Dataset<Row> again = select(columns, split, reader.open(session), reader.openTest(session));
        return without(hash.numbered() ? RowHash.withCopyNumbers(again) : again, strays);
    }

    /** Returns what the user should know about the reading and the split, one line each. */
    public List<String> notes() {
        List<String> notes = new ArrayList<>(reader.notes());
        notes.addAll(guesses);
        if (split.rule().by() == SplitBy.ENTITY && plan.roles().entity().isEmpty()) {
            notes.add(
                    "Rows with the same " + PlainLine.of(split.rule().columns().get(0))
                            + " are held out together, because they could give each other's label away. The figures are those of new values; "
                            + Keys.DATA_SPLIT_BY.name() + " = random gives those of known ones");
        }
        notes.addAll(
                split.warningsFor(scan().count(Part.TRAINING), scan().count(Part.VALIDATION), scan().count(Part.TEST)));
        if (hash.numbered() && hash.features().size() < columns.features().size()) {
            notes.add("The split of the earlier run is only partly inherited, because most of its rows were copies;"
                    + " the validation and test figures may be too good");
        }
        if (!strays.isEmpty()) {
            notes.add(String.format(
                    Locale.ROOT,
                    "%,d test rows are left out of the test figures, because no other row has their label: %s",
                    strayRows,
                    some(strays)));
        }
        return notes;
    }
}
