package org.quorumsgd.data.table;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.ModelPreset;
import org.quorumsgd.config.SplitBy;
import org.quorumsgd.data.reading.Precedent;
import org.quorumsgd.data.reading.TableReading;
import org.quorumsgd.data.split.TableSplit;
import org.quorumsgd.data.table.fit.ChangedColumns;
import org.quorumsgd.data.table.fit.ColumnFitter;
import org.quorumsgd.data.table.fit.EarlierColumns;
import org.quorumsgd.data.table.fit.StandardColumns;
import org.quorumsgd.data.table.fit.TableTask;
import org.quorumsgd.data.table.partition.TablePartitioner;
import org.quorumsgd.data.table.scan.TableScan;
import org.quorumsgd.data.table.scan.TableSource;
import org.quorumsgd.data.table.select.Roles;
import org.quorumsgd.data.table.select.SelectedColumns;
import org.quorumsgd.data.table.select.TablePlan;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.features.Transform;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.platform.io.HadoopFiles;
import org.quorumsgd.run.Manifest;
import org.quorumsgd.run.MissingShares;
import org.quorumsgd.run.Part;
import org.quorumsgd.run.SeenRows;
import org.quorumsgd.run.SplitRule;
import org.quorumsgd.run.TimeColumn;

/** A table after its statistics pass: its preprocessing, and how many rows each split has. The rows stay where they are. */
public final class TableData {

    private final Configuration configuration;
    private final TableSource source;
    private final Preprocessing preprocessing;

    /** The earlier model whose scaling is kept, if there is one. */
    private final @Nullable Preprocessing earlier;

    private final ChangedColumns changes;

    /** Whether the preprocessing is the stored one of a run that has begun. */
    private final boolean isRecorded;

    private TableData(
            Configuration configuration,
            TableSource source,
            Preprocessing preprocessing,
            @Nullable Preprocessing earlier,
            ChangedColumns changes,
            boolean isRecorded) {
        this.isRecorded = isRecorded;
        this.changes = changes;
        this.configuration = configuration;
        this.source = source;
        this.preprocessing = preprocessing;
        this.earlier = earlier;
    }

    /**
     * Reads the table that a configuration names once.
     *
     * @throws InvalidInputException with every problem of the table
     */
    public static TableData open(SparkSession session, Configuration configuration) {
        return open(session, configuration, Precedent.NONE, Optional.empty());
    }

    /**
     * Does the same, but reads and splits the table as a run has.
     *
     * @param recorded the preprocessing of a run that has begun, which is then not fitted again
     */
    public static TableData open(
            SparkSession session, Configuration configuration, Precedent precedent, Optional<Preprocessing> recorded) {
        TableSource source = TableSource.scan(session, TablePlan.of(configuration), precedent, recorded);
        Preprocessing preprocessing = recorded.map(own -> own.with(own.task().uncalibrated(configuration)))
                .orElseGet(() -> fit(source, EarlierColumns.NONE));
        return new TableData(configuration, source, preprocessing, null, ChangedColumns.NONE, recorded.isPresent());
    }

    public TableSource source() {
        return source;
    }

    public TablePlan plan() {
        return source.plan();
    }

    private static Preprocessing fit(TableSource source, EarlierColumns earlier) {
        Preprocessing empty = new Preprocessing(source.plan().target().loss(), new TableTask(source).task(), List.of());
        Preprocessing fitted = source.columns().binned()
                ? ColumnFitter.fit(empty, source, earlier)
                : empty.with(StandardColumns.of(source.columns(), source.scan()));
        Roles roles = source.columns().roles();
        Preprocessing preprocessing = fitted.with(fitted.columns().stream()
                .map(column -> column.name().equals(roles.offset())
                        ? column.with(new Transform.Offset(roles.isExposure(), 0, 1))
                        : column)
                .toList());
        int dense = Input.dense(preprocessing.inputs()).size();
        if (!source.columns().binned() && dense > SelectedColumns.MOST_DENSE) {
            throw InvalidInputException.of(
                    "Invalid number of features: " + dense + " (expected at most " + SelectedColumns.MOST_DENSE
                            + "; each category counts as one, and so does each element of an array)");
        }
        return preprocessing;
    }

    /** Returns the same table for another run. */
    public TableData with(Configuration other) {
        return new TableData(other, source, preprocessing, earlier, changes, isRecorded);
    }

    /** Compares this table, which must not continue a model yet, with that of an earlier one. */
    public ChangedColumns changesSince(Preprocessing from) {
        return ChangedColumns.of(from, isRecorded ? fit(source, EarlierColumns.NONE) : preprocessing, source);
    }

    /** Returns the same table for a warm start, which keeps the scaling, bins and categories of the columns that have not changed. */
    public TableData continuing(Preprocessing from) {
        ChangedColumns found = changesSince(from);
        if (isRecorded) {
            return new TableData(configuration, source, preprocessing, null, found, true);
        }
        Preprocessing remembered = found.remembered(from);
        EarlierColumns kept = EarlierColumns.of(remembered, preprocessing);
        // A network from a file has no room for categories that have left the table.
        Preprocessing fitted = found.areMost() || configuration.value(Keys.MODEL_PRESET) == ModelPreset.FILE
                ? preprocessing
                : fit(source, found.needFullTraining() ? kept.withoutPairs() : kept);
        return new TableData(
                configuration,
                source,
                fitted.with(task().task(Optional.of(from.task()))),
                found.areMost() ? null : remembered,
                found,
                false);
    }

    /** Returns the same object for all runs that share a stored preprocessing, and nothing for one that is fitted now. */
    public Optional<Object> recorded() {
        return Optional.<Object>of(source.rows()).filter(any -> isRecorded);
    }

    /** Returns how the table differs from that of the model which it continues. */
    public ChangedColumns changes() {
        return changes;
    }

    /** Returns what is allowed but probably not meant. */
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>(source.notes());
        warnings.addAll(changes.warnings());
        if (source.scan().withoutLabel() > 0) {
            warnings.add(String.format(
                    Locale.ROOT,
                    "%,d rows without %s are left out",
                    source.scan().withoutLabel(),
                    String.join(" or ", source.columns().labels())));
        }
        return warnings;
    }

    /** Returns how the table was read. */
    public TableReading reading() {
        return source.reader().reading();
    }

    /** Returns all rows with their own columns and those of {@link TableSplit#assigned}. */
    public Dataset<Row> assignedRows(SparkSession session) {
        return source.split()
                .assigned(source.reader().open(session), source.reader().openTest(session));
    }

    public TableSplit fittedSplit() {
        return source.split();
    }

    public SplitRule split() {
        return source.split().rule();
    }

    /** See {@link TableSource#sha256}. */
    public String sha256() {
        return source.sha256();
    }

    /** Returns the checksums for the manifest. The columns have none if the split has left out some rows. */
    public Map<String, String> checksums() {
        Map<String, String> checksums = new LinkedHashMap<>();
        checksums.put(Manifest.ROWS, Long.toHexString(source.scan().checksum()));
        if (source.strays().isEmpty()) {
            checksums.putAll(source.scan().columnChecksums(source.columns()));
        }
        return checksums;
    }

    public SeenRows seenRows() {
        return source.scan().positions().seen(split());
    }

    public MissingShares missingShares() {
        List<Column> columns = preprocessing.columns();
        Map<String, Double> shares = new HashMap<>();
        for (int i = 0; i < columns.size(); i++) {
            shares.put(columns.get(i).name(), source.scan().missingShare(i, columns.get(i)));
        }
        return MissingShares.of(shares);
    }

    public Optional<TimeColumn> time() {
        return source.split().time().filter(time -> split().by() != SplitBy.NONE);
    }

    /** Returns the loss that agents train by. */
    public NetworkLoss loss() {
        return task().loss();
    }

    private TableTask task() {
        return new TableTask(source);
    }

    /** Returns the label's values in the order of the network's outputs, or none for regression. */
    public List<String> classes() {
        return preprocessing.classes();
    }

    /** Returns the preprocessing, whose means, deviations and label statistics are not known before {@link #deal}. */
    public Preprocessing preprocessing() {
        return preprocessing;
    }

    /** Returns the network's inputs. */
    public List<Input> inputs() {
        return preprocessing.inputs();
    }

    /** Returns the number of features in all inputs. */
    public int features() {
        return preprocessing.features();
    }

    /** Estimates the bytes that a row takes in an agent's files. */
    public long recordBytes() {
        return partitioner().recordBytes();
    }

    public long trainingRows() {
        return source.scan().count(Part.TRAINING);
    }

    public long validationRows() {
        return source.scan().count(Part.VALIDATION);
    }

    /** Returns the share of the training rows that are not of the most frequent class. */
    public double minorityShare() {
        TableScan scan = source.statistics().scan();
        return 1 - (double) scan.labels().stream().mapToLong(scan::rows).max().orElse(0) / trainingRows();
    }

    /** Returns the share of the label's variance that simple terms explain in the sample. */
    public double explainedShare() {
        return source.statistics().detail().explained();
    }

    public long testRows() {
        return source.scan().count(Part.TEST);
    }

    /** See {@link TablePartitioner#deal}. */
    public TablePartitioner.Dealt deal(SparkSession session, HadoopFiles files, String directory) {
        return partitioner().deal(session, files, directory);
    }

    /** See {@link TablePartitioner#test}. */
    public Dataset<Row> test(SparkSession session) {
        return partitioner().test(session);
    }

    private TablePartitioner partitioner() {
        return new TablePartitioner(configuration, source, preprocessing, earlier, isRecorded);
    }
}
