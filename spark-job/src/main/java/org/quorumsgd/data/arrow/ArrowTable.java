package org.quorumsgd.data.arrow;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.data.reading.Precedent;
import org.quorumsgd.data.reading.TableOpener;
import org.quorumsgd.data.reading.TableReading;
import org.quorumsgd.data.split.SplitFitter;
import org.quorumsgd.data.split.TableSplit;
import org.quorumsgd.platform.compat.SparkLine;
import org.quorumsgd.run.QuorumHash;
import org.quorumsgd.run.SplitRule;

/** A table whose rows have been counted, before they are partitioned. The rows stay where they are. */
public final class ArrowTable {
    private final TableOpener opener;
    private final List<String> names;
    final Optional<String> id;
    private final TableSplit split;

    final KeyedRows rows;
    final Census census;

    /**
     * Reads the table that a configuration names once, unless many of its rows are copies.
     *
     * @throws InvalidInputException with every problem of the table
     */
    public ArrowTable(SparkSession session, Configuration configuration, Precedent precedent) {
        this.opener = new TableOpener(configuration, precedent);
        Dataset<Row> table = opener.open(session);
        Optional<Dataset<Row>> test = opener.openTest(session);
        SplitFitter fitter = new SplitFitter(table, opener.indices(session), configuration, precedent);
        this.names = ArrowColumns.selected(table.schema(), configuration, fitter.notFeatures());
        this.id = configuration.value(Keys.DATA_ID_COLUMN);
        TableSplit presumed = fitter.presumed(names, names::equals);
        KeyedRows first = KeyedRows.of(table, test, names, id, presumed);
        Function<KeyedRows, Census> count = keyed -> new Census(
                keyed, ArrowColumns.numbered(configuration), configuration.value(Keys.DATA_VOCABULARY_MIN_COUNT));
        Census counted = count.apply(first);
        this.split = counted.counts.positions.showsDistinctRows() ? presumed : fitter.confirmed(presumed);
        this.rows = split.equals(presumed) ? first : KeyedRows.of(table, test, names, id, split);
        this.census = split.equals(presumed) ? counted : count.apply(rows);
        if (trainingRows() == 0) {
            throw InvalidInputException.of("Invalid number of training rows: 0 (expected at least 1)");
        }
    }

    public StructType schema() {
        return rows.schema();
    }

    /** Returns the lengths of each column's arrays by depth, with -1 where they differ. */
    public Map<String, List<Integer>> shapes() {
        return census.counts.shapes.byName();
    }

    public long trainingRows() {
        return census.counts.rows[KeyedRows.TRAINING];
    }

    public long validationRows() {
        return census.counts.rows[KeyedRows.VALIDATION];
    }

    public long testRows() {
        return census.counts.rows[KeyedRows.TEST];
    }

    /** Returns a sum over all rows that changes with any of their values or splits, but not with their order. */
    public long checksum() {
        return census.counts.checksum;
    }

    /** Returns a hash of the rows and their splits, which does not depend on how they are dealt. */
    public String sha256() {
        return QuorumHash.sha256(census.counts.checksum);
    }

    /** Estimates the bytes that a row takes in an agent's files. */
    public long rowBytes() {
        return census.counts.bytes / Arrays.stream(census.counts.rows).sum();
    }

    public TableReading reading() {
        return opener.reading();
    }

    /** Returns what the user should know about the reading and the split. */
    public List<String> notes() {
        return Stream.concat(
                        opener.notes().stream(),
                        split.warningsFor(trainingRows(), validationRows(), testRows()).stream())
                .toList();
    }

    public TableSplit fittedSplit() {
        return split;
    }

    public SplitRule split() {
        return split.rule();
    }

    /** Returns all rows with their own columns and those of {@link TableSplit#assigned}. */
    public Dataset<Row> assignedRows(SparkSession session) {
        return split.assigned(opener.open(session), opener.openTest(session));
    }

    /** Returns the selected columns of the test rows. */
    public Dataset<Row> test() {
        StructType schema = schema();
        return SparkLine.table(
                rows.session(),
                rows.rdd()
                        .filter(row -> row.getInt(KeyedRows.SPLIT) == KeyedRows.TEST)
                        .<InternalRow>map(row -> KeyedRows.values(row.getBinary(KeyedRows.VALUES), schema))
                        .rdd(),
                schema);
    }

    /** Reads the table anew, for another Spark context. */
    KeyedRows rowsIn(SparkSession session) {
        return KeyedRows.of(opener.open(session), opener.openTest(session), names, id, split);
    }
}
