package org.quorumsgd.data.arrow;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
import org.quorumsgd.data.reading.TaskErrors;
import org.quorumsgd.data.split.SplitFitter;
import org.quorumsgd.data.split.SpreadCopies;
import org.quorumsgd.data.split.TableSplit;
import org.quorumsgd.platform.compat.SparkLine;
import org.quorumsgd.platform.io.HadoopFiles;
import org.quorumsgd.run.QuorumHash;
import org.quorumsgd.run.SplitRule;

/** A table whose rows have been counted, before they are partitioned. The rows stay where they are. */
public final class ArrowTable {
    private final TableOpener opener;
    private final List<String> names;
    private final Optional<String> id;
    private final TableSplit split;

    private final KeyedRows rows;
    private final RowCounts counts;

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
        RowCounts counted = count(first);
        this.split = counted.positions.showsDistinctRows() ? presumed : fitter.confirmed(presumed);
        this.rows = split.equals(presumed) ? first : KeyedRows.of(table, test, names, id, split);
        this.counts = split.equals(presumed) ? counted : count(rows);
        if (trainingRows() == 0) {
            throw InvalidInputException.of("Invalid number of training rows: 0 (expected at least 1)");
        }
    }

    /** The counts hold rows, which may be large, so only their sum reaches the driver. */
    private static RowCounts count(KeyedRows rows) {
        return TaskErrors.unwrapped(() -> rows.keyed()
                .queryExecution()
                .toRdd()
                .toJavaRDD()
                .treeAggregate(new RowCounts(rows.schema()), RowCounts::add, RowCounts::plus, 2, true));
    }

    public StructType schema() {
        return rows.schema();
    }

    /** Returns the lengths of each column's arrays by depth, with -1 where they differ. */
    public Map<String, List<Integer>> shapes() {
        return counts.shapes.byName();
    }

    public long trainingRows() {
        return counts.rows[KeyedRows.TRAINING];
    }

    public long validationRows() {
        return counts.rows[KeyedRows.VALIDATION];
    }

    public long testRows() {
        return counts.rows[KeyedRows.TEST];
    }

    /** Returns a sum over all rows that changes with any of their values or splits, but not with their order. */
    public long checksum() {
        return counts.checksum;
    }

    /** Returns a hash of the rows and their splits, which does not depend on how they are dealt. */
    public String sha256() {
        return QuorumHash.sha256(counts.checksum);
    }

    /** Estimates the bytes that a row takes in an agent's files. */
    public long rowBytes() {
        return counts.bytes / Arrays.stream(counts.rows).sum();
    }

    /** Returns a few training rows as an Arrow stream; they depend only on the table's values. */
    public byte[] sample() {
        return stream(counts.sample.values().stream());
    }

    /** Does the same for the training rows that need the most memory. There are none if all rows have the same size. */
    public byte[] largest() {
        int least = counts.sample.values().stream()
                .mapToInt(row -> row.length)
                .min()
                .orElseThrow();
        return stream(counts.largest.rows().filter(row -> row.length > least));
    }

    private byte[] stream(Stream<byte[]> values) {
        return ArrowOutput.bytes(
                schema(), values.map(bytes -> KeyedRows.values(bytes, schema())).toList());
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
                rows.keyed().sparkSession(),
                rows.keyed()
                        .queryExecution()
                        .toRdd()
                        .toJavaRDD()
                        .filter(row -> row.getInt(KeyedRows.SPLIT) == KeyedRows.TEST)
                        .<InternalRow>map(row -> KeyedRows.values(row.getBinary(KeyedRows.VALUES), schema))
                        .rdd(),
                schema);
    }

    /**
     * Partitions the rows among the agents, and writes each agent's to files in the order of {@link SpreadCopies}.
     *
     * @param directory that all machines see; the caller removes it after the training
     * @throws InvalidInputException if the rows are not those that were counted
     */
    public ArrowPartitions partition(SparkSession session, int agents, HadoopFiles files, String directory) {
        boolean stopped = rows.keyed().sparkSession().sparkContext().isStopped();
        Dataset<Row> keyed = (stopped
                        ? KeyedRows.of(opener.open(session), opener.openTest(session), names, id, split)
                        : rows)
                .keyed();
        StructType schema = schema();
        StructType written = ArrowPartition.withId(schema, id);
        List<ArrowPartition> partitions = TaskErrors.unwrapped(() -> SpreadCopies.of(keyed, agents)
                .mapPartitionsWithIndex(
                        (agent, own) -> List.of(ArrowPartition.write(own, schema, written, files, directory, agent))
                                .iterator(),
                        true)
                .collect());
        if (partitions.stream().mapToLong(ArrowPartition::checksum).sum() != counts.checksum) {
            throw InvalidInputException.of(
                    "Invalid table: its rows changed between two readings (expected the same rows each time;"
                            + " write the query's result to files, or wait until the table is complete)");
        }
        return new ArrowPartitions(files, directory, partitions);
    }
}
