package org.quorumsgd.data.table.partition;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.broadcast.Broadcast;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.InternalRow;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.data.table.fit.ColumnFitter;
import org.quorumsgd.data.table.fit.RecordHeader;
import org.quorumsgd.data.table.fit.StandardColumns;
import org.quorumsgd.data.table.fit.TableTask;
import org.quorumsgd.data.table.scan.CodeDetection;
import org.quorumsgd.data.table.scan.LongSums;
import org.quorumsgd.data.table.scan.Moments;
import org.quorumsgd.data.table.scan.TableSource;
import org.quorumsgd.model.features.LabelMatch;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.task.Task;
import org.quorumsgd.platform.io.HadoopFiles;
import org.quorumsgd.predict.Population;
import org.quorumsgd.run.Part;

/**
 * Turns a scanned table into the agents' records, and completes its preprocessing with what only the records show.
 *
 * @param earlier the model whose scaling is kept, if there is one
 * @param isComplete whether the preprocessing is that of a run that has begun, and stays as it is
 */
public record TablePartitioner(
        Configuration configuration,
        TableSource source,
        Preprocessing preprocessing,
        @Nullable Preprocessing earlier,
        boolean isComplete) {
    /** The names of the columns of {@link #test}. */
    public static final String LABEL = "label";

    public static final String NUMBERS = "numbers";
    public static final String WEIGHT = "_quorum_weight";

    private static final int ROWS_OF_A_PIECE = 100_000;
    private static final int MOST_PIECES = 2048;

    private TableTask task() {
        return new TableTask(source);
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
        boolean binned = source.plan().binned();
        int background = source.plan().backgroundRows();
        PopulationSample sample = new PopulationSample(
                binned && background > 0 ? Math.max(background, Population.size(recordBytes())) : background,
                binned,
                task().classWeights());
        CodeDetection detection = source.statistics().detection();
        TargetEncoding encoding = new TargetEncoding(
                preprocessing,
                header,
                source.statistics().targets(),
                task().classWeights(),
                binned && header.timed()
                        ? Folds.byTime(detection, source.scan().lastTime(), header)
                        : Folds.random(detection),
                Map.of(),
                Map.of());
        try (TableDealer dealer = dealer(session, preprocessing, task().classWeights())) {
            JavaRDD<InternalRow> shuffled = dealer.shuffled(source.rows(session), agents * piecesPerAgent(agents));
            Map<Long, LongSums> sums = encoding.count(shuffled, source.scan());
            encoding = isComplete
                    ? encoding.refitted(sums, source.scan())
                    : encoding.fitted(binned ? lasting(sums, header, warnings) : sums, source.scan());
            encoding = isComplete ? encoding : encoding.storing(ColumnFitter.stored(encoding.preprocessing(), source));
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
                isComplete
                        ? preprocessing
                        : ColumnFitter.stored(scaled(labels, moments, warnings), source)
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

    /** Returns the sums of the columns whose label statistics will help on new rows. */
    private Map<Long, LongSums> lasting(Map<Long, LongSums> sums, RecordHeader header, List<String> warnings) {
        if (header.timed()) {
            return sums;
        }
        IdLeaks leaks = new IdLeaks(source, preprocessing, sums);
        warnings.addAll(leaks.warnings());
        return leaks.kept();
    }

    /**
     * Returns how many tasks sort and write an agent's rows, so that a few agents do not leave the other task slots idle. It decides the order of
     * the rows, and so must not depend on the cluster.
     */
    private int piecesPerAgent(int agents) {
        if (!source.plan().binned()) {
            return 1;
        }
        long rows = Stream.of(Part.values()).mapToLong(source.scan()::count).sum();
        return (int) Math.max(1, Math.min(MOST_PIECES, rows / ROWS_OF_A_PIECE) / agents);
    }

    /**
     * Returns the test rows: the labels, as the name of a class or as numbers, the record and the weight. Each partition holds the rows of one agent, in
     * the order of their hashes.
     */
    public Dataset<Row> test(SparkSession session) {
        Task ofRows = task().task(); // whose classes may no longer be the model's
        return dealer(session, preprocessing.with(ofRows), List.of())
                .test(source.rows(session), configuration.value(Keys.AGENTS), ofRows);
    }

    /** Returns the names of the label columns of {@link #test}. */
    public static List<String> testLabels(Task task) {
        return task.labels().size() == 1
                ? List.of(LABEL)
                : task.labels().stream()
                        .map(label -> LABEL + "_" + label.name())
                        .toList();
    }

    /** Estimates the bytes that a row takes in an agent's files. Entries come with their count, and the record's length and position. */
    public long recordBytes() {
        double floats = task().header().length() + preprocessing.recordNumbers();
        long rows = source.scan().count(Part.TRAINING);
        for (int i = 0; i < preprocessing.columns().size(); i++) {
            if (preprocessing.columns().get(i).kind().hasEntries()) {
                floats += 4 + 2.0 * source.scan().column(i).words() / rows;
            }
        }
        return Math.round(Float.BYTES * floats);
    }

    private TableDealer dealer(SparkSession session, Preprocessing by, List<Double> classWeights) {
        return new TableDealer(
                JavaSparkContext.fromSparkContext(session.sparkContext())
                        .broadcast(new RecordCoder(source.columns(), task().header(), by, classWeights)),
                source.hash(),
                source.rowSplit());
    }

    private Preprocessing scaled(LabelScaling labels, Moments moments, List<String> warnings) {
        Preprocessing scaled = labels.scaled(preprocessing);
        if (earlier != null) {
            LabelMatch match = new LabelMatch(earlier, scaled);
            match.rescaledLabels()
                    .forEach(label -> warnings.add("The label " + label
                            + " has another level or spread than in the earlier model, and is scaled anew"));
            scaled = match.scaled();
        }
        return source.plan().standardizes()
                ? scaled.with(StandardColumns.scaled(
                        scaled.columns(), task().header(), moments, earlier == null ? List.of() : earlier.columns()))
                : scaled;
    }
}
