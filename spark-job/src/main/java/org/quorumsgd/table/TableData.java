package org.quorumsgd.table;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.broadcast.Broadcast;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.InternalRow;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Behaviour;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Detection;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Key;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.ModelPreset;
import org.quorumsgd.config.SplitBy;
import org.quorumsgd.data.io.HadoopFiles;
import org.quorumsgd.features.Input;
import org.quorumsgd.features.LabelMatch;
import org.quorumsgd.features.Preprocessing;
import org.quorumsgd.features.Transform;
import org.quorumsgd.predict.Population;
import org.quorumsgd.reading.TableReading;
import org.quorumsgd.run.Part;
import org.quorumsgd.run.SeenRows;
import org.quorumsgd.run.SplitRule;
import org.quorumsgd.run.TimeColumn;
import org.quorumsgd.split.TableSplit;
import org.quorumsgd.task.NetworkLoss;
import org.quorumsgd.task.Task;

/** A table after its statistics pass: its preprocessing, and how many rows each split has. The rows stay where they are. */
public final class TableData {
    /** The names of the columns of {@link #test}. */
    public static final String LABEL = "label";

    public static final String NUMBERS = "numbers";
    public static final String WEIGHT = "_quorum_weight";

    /** The keys outside of {@code data} that the task depends on. */
    private static final List<Key<?>> OF_TASK = List.of(
            Keys.BEHAVIOUR,
            Keys.MODEL_LOSS,
            Keys.MODEL_QUANTILES,
            Keys.MODEL_TWEEDIE_POWER,
            Keys.SELECTION_THRESHOLD,
            Keys.SELECTION_THRESHOLD_METRIC);

    private static final int ROWS_OF_A_PIECE = 100_000;
    private static final int MOST_PIECES = 2048;

    private final Configuration configuration;
    private final TableSource source;
    private final Preprocessing preprocessing;

    /** The earlier model whose scaling is kept, if there is one. */
    private final @Nullable Preprocessing earlier;

    private final ChangedColumns changes;

    private TableData(
            Configuration configuration,
            TableSource source,
            Preprocessing preprocessing,
            @Nullable Preprocessing earlier,
            ChangedColumns changes) {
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
        return open(session, configuration, Optional.empty(), Optional.empty());
    }

    /** Does the same, but reads the columns that an earlier run knows as that run did, and inherits its split. */
    public static TableData open(
            SparkSession session, Configuration configuration, Optional<TableReading> known, Optional<SplitRule> rule) {
        TableSource source = TableSource.scan(session, configuration, known, rule);
        return new TableData(
                configuration, source, fit(configuration, source, EarlierColumns.NONE), null, ChangedColumns.NONE);
    }

    public static boolean isBinned(Configuration configuration) {
        return configuration.value(Keys.MODEL_PRESET) == ModelPreset.TABLE;
    }

    private static Preprocessing fit(Configuration configuration, TableSource source, EarlierColumns earlier) {
        Preprocessing empty = new Preprocessing(
                configuration.value(Keys.MODEL_LOSS), new TableTask(configuration, source).task(), List.of());
        Preprocessing fitted = source.columns().binned()
                ? ColumnFitter.fit(empty, source, earlier, configuration)
                : empty.with(StandardColumns.withCategoriesOf(
                        configuration.behaviour().isAtLeast(Behaviour.V4) ? List.of() : earlier.all(),
                        StandardColumns.of(source.columns(), source.scan())));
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

    /** Returns what the statistics pass depends on. One pass serves all configurations that are equal in it. */
    public static List<Object> lookOf(Configuration configuration) {
        Stream<Object> values = Keys.all().stream()
                .filter(key -> key.name().startsWith("data.") || OF_TASK.contains(key))
                .map(configuration::value);
        return Stream.concat(values, Stream.of(isBinned(configuration))).toList();
    }

    /** Returns the same table for another run. */
    public TableData with(Configuration other) {
        return new TableData(other, source, preprocessing, earlier, changes);
    }

    /** Compares this table, which must not continue a model yet, with that of an earlier one. */
    public ChangedColumns changesSince(Preprocessing from) {
        return configuration.behaviour().isAtLeast(Behaviour.V4)
                ? ChangedColumns.of(from, preprocessing, source)
                : ChangedColumns.NONE;
    }

    /** Returns the same table for a warm start, which keeps the scaling, bins and categories of the columns that have not changed. */
    public TableData continuing(Preprocessing from) {
        ChangedColumns found = changesSince(from);
        Preprocessing remembered = found.remembered(from);
        EarlierColumns kept = EarlierColumns.of(remembered, preprocessing);
        // A network from a file has no room for categories that have left the table.
        Preprocessing fitted = found.areMost() || configuration.value(Keys.MODEL_PRESET) == ModelPreset.FILE
                ? preprocessing
                : fit(configuration, source, found.needFullTraining() ? kept.withoutPairs() : kept);
        return new TableData(
                configuration,
                source,
                fitted.with(task().task(Optional.of(from.task()))),
                found.areMost() ? null : remembered,
                found);
    }

    /** Returns how the table differs from that of the model which it continues. */
    public ChangedColumns changes() {
        return changes;
    }

    /** Returns the same table without anything of an earlier model. */
    public TableData withoutEarlier() {
        return new TableData(
                configuration, source, fit(configuration, source, EarlierColumns.NONE), null, ChangedColumns.NONE);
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
        Dataset<Row> rows = source.split().assigned(source.reader().open(session));
        return source.reader()
                .openTest(session)
                .map(test -> rows.unionByName(source.split().assignedToTest(test), true))
                .orElse(rows);
    }

    public TableSplit fittedSplit() {
        return source.split();
    }

    public SplitRule split() {
        return source.split().rule();
    }

    public SeenRows seenRows() {
        return source.scan().positions().seen(split());
    }

    public Optional<TimeColumn> time() {
        return source.split().time().filter(time -> split().by() != SplitBy.NONE);
    }

    /** Returns the loss that agents train by. */
    public NetworkLoss loss() {
        return task().loss();
    }

    private TableTask task() {
        return new TableTask(configuration, source);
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
        double floats = task().header().length() + preprocessing.recordNumbers();
        for (int i = 0; i < preprocessing.columns().size(); i++) {
            if (preprocessing.columns().get(i).kind().hasEntries()) {
                floats += 4
                        + 2.0
                                * source.scan().column(i).words(true)
                                / trainingRows(); // with its count, length and position
            }
        }
        return Math.round(Float.BYTES * floats);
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

    public long testRows() {
        return source.scan().count(Part.TEST);
    }

    /**
     * Rows that agents can train on.
     *
     * @param sha256 of all their records
     * @param warnings about ids and days whose gain would not last, and about changed labels
     */
    public record Dealt(DealtTable table, String sha256, Population population, List<String> warnings) {}

    /**
     * Partitions the rows among the agents and writes each one's to files.
     *
     * @param directory that all machines see; the caller removes it after the training
     * @throws InvalidInputException if the rows are not those of the statistics pass
     */
    public Dealt deal(SparkSession session, HadoopFiles files, String directory) {
        RecordHeader header = task().header();
        int summed = header.length() + (source.columns().binned() ? 0 : preprocessing.numbers());
        int agents = configuration.value(Keys.AGENTS);
        List<AgentPart> parts;
        List<String> warnings = new ArrayList<>();
        boolean isPresetFromV4 =
                isBinned(configuration) && configuration.behaviour().isAtLeast(Behaviour.V4);
        int background = configuration.value(Keys.DATA_BACKGROUND_ROWS);
        PopulationSample sample = new PopulationSample(
                isPresetFromV4 && background > 0 ? Math.max(background, Population.size(recordBytes())) : background,
                isPresetFromV4,
                task().classWeights());
        CodeDetection detection = source.statistics().detection();
        TargetEncoding encoding = new TargetEncoding(
                preprocessing,
                header,
                source.statistics().targets(),
                task().classWeights(),
                isPresetFromV4 && header.timed()
                        ? Folds.byTime(detection, source.scan().lastTime(), header)
                        : Folds.random(detection),
                Map.of());
        try (TableDealer dealer = dealer(session, preprocessing, task().classWeights())) {
            JavaRDD<InternalRow> shuffled = dealer.shuffled(source.rows(session), agents * piecesPerAgent(agents));
            Map<Long, LongSums> sums = encoding.count(shuffled, source.scan(), configuration.behaviour());
            if (isPresetFromV4 && !header.timed()) {
                IdLeaks leaks = new IdLeaks(source, preprocessing, sums);
                sums = leaks.kept();
                warnings.addAll(leaks.warnings());
            } else if (isPresetFromV4) {
                // If no value recurs in a later period, training sees only zeros, and so must scoring.
                sums = new HashMap<>(sums);
                sums.values().removeIf(ofPeriods -> ofPeriods.merged(Folds.BITS).size() == ofPeriods.size());
            }
            encoding = encoding.fitted(sums, source.scan(), configuration.behaviour());
            Broadcast<TargetEncoding> sent =
                    JavaSparkContext.fromSparkContext(session.sparkContext()).broadcast(encoding.withoutCategories());
            try {
                parts = dealer.deal(
                        shuffled, sent, summed, sample, DealtTable.length(preprocessing, header), files, directory);
            } finally {
                sent.destroy();
            }
        }
        if (parts.stream().mapToLong(AgentPart::checksum).sum() != source.scan().checksum()) {
            throw TableDealer.changedSource();
        }
        Moments moments = new Moments(summed);
        LabelScaling labels = new LabelScaling(header, preprocessing);
        StringBuilder sha256 = new StringBuilder();
        for (AgentPart part : parts) {
            moments.add(part.moments());
            labels.add(part.labels());
            sha256.append(part.sha256());
        }
        DealtTable table = DealtTable.of(
                files,
                directory,
                scaled(labels, moments, warnings)
                        .withDerived(encoding.preprocessing().derived()),
                header,
                task().isWeighted(),
                moments.mean(RecordHeader.WEIGHT),
                DealtTable.Part.of(parts.stream().map(AgentPart::files).toList(), agents),
                configuration);
        return new Dealt(
                table,
                AgentPart.sha256(sha256.toString().getBytes(StandardCharsets.US_ASCII)),
                sample.of(parts, table, source.columns().elementNames()),
                warnings);
    }

    /**
     * Returns how many tasks sort and write an agent's rows, so that a few agents do not leave the other task slots idle. It decides the order of
     * the rows, and so must not depend on the cluster.
     */
    private int piecesPerAgent(int agents) {
        if (!isBinned(configuration) || !configuration.behaviour().isAtLeast(Behaviour.V3)) {
            return 1;
        }
        long rows = trainingRows() + validationRows() + testRows();
        return (int) Math.max(1, Math.min(MOST_PIECES, rows / ROWS_OF_A_PIECE) / agents);
    }

    /**
     * Returns the test rows: the labels, as the name of a class or as numbers, the record and the weight. Each partition holds the rows of one agent, in
     * the order of their hashes.
     *
     * @param saved the preprocessing of a finished run
     */
    public Dataset<Row> test(SparkSession session, Preprocessing saved) {
        return dealer(session, preprocessing.with(saved.columns()).withDerived(saved.derived()), List.of())
                .test(source.rows(session), configuration.value(Keys.AGENTS), preprocessing.task());
    }

    /** Returns the names of the label columns of {@link #test}. */
    public static List<String> testLabels(Task task) {
        return task.labels().size() == 1
                ? List.of(LABEL)
                : task.labels().stream()
                        .map(label -> LABEL + "_" + label.name())
                        .toList();
    }

    private TableDealer dealer(SparkSession session, Preprocessing by, List<Double> classWeights) {
        return new TableDealer(
                JavaSparkContext.fromSparkContext(session.sparkContext())
                        .broadcast(new RecordCoder(source.columns(), task().header(), by, classWeights)),
                source.hash(),
                source.rowSplit(),
                configuration.value(Keys.DATA_DETECTION) == Detection.FULL);
    }

    private Preprocessing scaled(LabelScaling labels, Moments moments, List<String> warnings) {
        Preprocessing scaled = labels.scaled(preprocessing);
        if (earlier != null) {
            LabelMatch match = new LabelMatch(earlier, scaled, configuration.behaviour());
            match.rescaledLabels()
                    .forEach(label -> warnings.add("The label " + label
                            + " has another level or spread than in the earlier model, and is scaled anew"));
            scaled = match.scaled();
        }
        return configuration.value(Keys.DATA_STANDARDIZE)
                ? scaled.with(StandardColumns.scaled(
                        scaled.columns(), task().header(), moments, earlier == null ? List.of() : earlier.columns()))
                : scaled;
    }
}
