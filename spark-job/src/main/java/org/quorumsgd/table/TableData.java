package org.quorumsgd.table;

import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.lit;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.quorumsgd.config.ClassWeights;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Problems;
import org.quorumsgd.config.TrainingLoss;
import org.quorumsgd.data.DealtTable;
import org.quorumsgd.data.TableColumn;
import org.quorumsgd.data.TablePreparation;
import org.quorumsgd.data.image.AgentImages;
import org.quorumsgd.data.io.HadoopFiles;
import org.quorumsgd.learning.Losses;
import org.quorumsgd.learning.NetworkLoss;
import org.quorumsgd.random.Purpose;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.reading.TableOpener;
import org.quorumsgd.reading.UntypedText;

/** A table whose rows have been looked at once: what there is to learn, and how many rows are for what. The rows stay where they are. */
public final class TableData {
    private static final int MOST_FEATURES = 4096;

    private final Configuration configuration;
    private final TableOpener reader;
    private final SelectedColumns columns;
    private final TableScan scan;
    private final RowHash hash;
    private final RowSplit split;

    private TableData(
            Configuration configuration,
            TableOpener reader,
            SelectedColumns columns,
            TableScan scan,
            RowHash hash,
            RowSplit split) {
        this.configuration = configuration;
        this.reader = reader;
        this.columns = columns;
        this.scan = scan;
        this.hash = hash;
        this.split = split;
    }

    /**
     * Looks at the table that a configuration names.
     *
     * @throws InvalidInputException with every problem of the table
     */
    public static TableData open(SparkSession session, Configuration configuration) {
        TableOpener reader = new TableOpener(configuration);
        Dataset<Row> table = reader.open(session);
        SelectedColumns columns = SelectedColumns.of(table.schema(), configuration);
        RowHash hash = new RowHash(new RandomStreams(0).key(Purpose.SPLIT, 0, 0), columns);
        RowSplit split = new RowSplit(
                configuration.value(Keys.DATA_TEST_FRACTION), configuration.value(Keys.DATA_VALIDATION_FRACTION));
        boolean labelled = configuration.value(Keys.MODEL_LOSS).isOfClasses();
        TableScan scan = TableScan.of(select(columns, table, reader.openTest(session)), columns, labelled, hash, split);
        TableData data = new TableData(configuration, reader, columns, scan, hash, split);
        data.check(reader.isText());
        return data;
    }

    /** What a look depends on, which the seed is not: of configurations that are equal in it, one look does for all. */
    public static List<Object> lookOf(Configuration configuration) {
        return Keys.all().stream()
                .filter(key -> key.name().startsWith("data.") || key == Keys.MODEL_LOSS)
                .map(key -> (Object) configuration.value(key))
                .toList();
    }

    /** The same look for another run. */
    public TableData with(Configuration other) {
        return new TableData(other, reader, columns, scan, hash, split);
    }

    private Dataset<Row> rows(SparkSession session) {
        return select(columns, reader.open(session), reader.openTest(session))
                .filter(col("c" + SelectedColumns.LABEL).isNotNull());
    }

    /** What is allowed but was hardly meant. */
    public List<String> warnings() {
        return scan.withoutLabel() == 0
                ? List.of()
                : List.of(String.format(
                        Locale.ROOT, "%,d rows without %s are left out", scan.withoutLabel(), columns.label()));
    }

    private static Dataset<Row> select(SelectedColumns columns, Dataset<Row> table, Optional<Dataset<Row>> test) {
        Dataset<Row> rows = columns.select(table);
        if (test.isEmpty()) {
            return rows;
        }
        String place = "c" + SelectedColumns.SPLIT;
        return rows.withColumn(place, lit("train"))
                .unionByName(columns.ofTest(test.get()).withColumn(place, lit("test")));
    }

    private void check(boolean isText) {
        Problems problems = new Problems();
        String label = "label " + columns.label();
        long training = scan.count(RowSplit.Part.TRAINING);
        if (scan.badWeights() > 0) {
            problems.invalid(
                    "weight " + columns.weight(),
                    "missing or below 0 in " + scan.badWeights() + " rows",
                    "a number of at least 0 in every row");
        }
        if (scan.count(RowSplit.Part.UNKNOWN) > 0) {
            problems.invalid("split " + columns.split(), scan.unknownSplit(), "train, validation or test");
        }
        if (training == 0 && problems.isEmpty()) {
            problems.invalid("number of training rows", 0, "at least 1 with a value of " + columns.label());
        }
        problems.throwIfAny(); // what follows is about training rows
        if (isText && columns.labelIsText()) {
            UntypedText.check(label, scan.labels(), "a query in data.table can convert them", problems);
        }
        checkLabel(label, problems);
        for (int i = 0; i < columns.features().size(); i++) {
            SelectedColumns.Feature feature = columns.features().get(i);
            String without = "\"!" + feature.name() + "\" in data.features leaves it out";
            if (isText) {
                UntypedText.check("column " + feature.name(), scan.categories(i), without, problems);
            }
            String why = scan.unfitness(i, feature.kind());
            if (!why.isEmpty()) {
                problems.invalid(
                        "column " + feature.name(),
                        why,
                        (feature.kind() == SelectedColumns.Kind.TEXT
                                        ? "at most " + TableScan.MOST_CATEGORIES + " categories; "
                                        : "one length; ")
                                + without);
            }
        }
        if (problems.isEmpty() && features() > MOST_FEATURES) {
            problems.invalid(
                    "number of features",
                    features(),
                    "at most " + MOST_FEATURES + "; each text of a column is one, and each number of an array");
        }
        problems.throwIfAny();
    }

    private void checkLabel(String label, Problems problems) {
        if (!isOfClasses()) {
            if (lossName() == TrainingLoss.POISSON && scan.negativeLabels() > 0) {
                problems.invalid(
                        label, "below 0 in " + scan.negativeLabels() + " rows", "counts with model.loss = poisson");
            }
            if (columns.labelIsText()) {
                problems.invalid(
                        label, "text", "numbers with model.loss = " + lossName().label());
            }
            return;
        }
        int classes = scan.labels().size();
        if (classes == 1) {
            problems.invalid(label, "only " + scan.labels().get(0), "at least 2 different values");
        } else if (classes > TableScan.MOST_CATEGORIES) {
            problems.invalid(
                    label,
                    "more than " + TableScan.MOST_CATEGORIES + " different values",
                    "at most so many classes; numbers are learnt with model.loss = squared");
        }
    }

    private TrainingLoss lossName() {
        return configuration.value(Keys.MODEL_LOSS);
    }

    private boolean isOfClasses() {
        return lossName().isOfClasses();
    }

    public NetworkLoss loss() {
        return Losses.of(lossName(), scan.labels().size(), isWeighted());
    }

    private boolean isWeighted() {
        return !columns.weight().isEmpty() || isBalanced();
    }

    private boolean isBalanced() {
        return isOfClasses() && configuration.value(Keys.DATA_CLASS_WEIGHTS) == ClassWeights.BALANCED;
    }

    /** Names of the label's values, in the order of the network's outputs; none where it is a number. */
    public List<String> classes() {
        return isOfClasses() ? scan.labels() : List.of();
    }

    /** n / (k n_c) of each class. */
    private List<Double> classWeights() {
        return isBalanced()
                ? scan.labels().stream()
                        .map(label -> (double) trainingRows() / scan.labels().size() / Math.max(1, scan.rows(label)))
                        .toList()
                : List.of();
    }

    /** Numbers that the network takes. */
    public int features() {
        return columns().stream().mapToInt(TableColumn::features).sum();
    }

    public long trainingRows() {
        return scan.count(RowSplit.Part.TRAINING);
    }

    public long validationRows() {
        return scan.count(RowSplit.Part.VALIDATION);
    }

    public long testRows() {
        return scan.count(RowSplit.Part.TEST);
    }

    /** Without means and deviations. */
    private List<TableColumn> columns() {
        List<TableColumn> made = new ArrayList<>();
        for (int i = 0; i < columns.features().size(); i++) {
            SelectedColumns.Feature feature = columns.features().get(i);
            boolean text = feature.kind() == SelectedColumns.Kind.TEXT;
            int numbers = feature.kind() == SelectedColumns.Kind.NUMBERS ? scan.length(i) : 1;
            made.add(new TableColumn(
                    feature.name(), numbers, text ? scan.categories(i) : List.of(), new float[0], new float[0]));
        }
        return made;
    }

    /**
     * Rows that agents can train on.
     *
     * @param sha256 of all that was dealt
     */
    public record Dealt(DealtTable table, String sha256) {}

    /**
     * Deals the rows to agents and writes each one's to files.
     *
     * @param directory that all machines see; the caller removes it after the training
     * @throws InvalidInputException when an agent would have no training row
     */
    public Dealt deal(SparkSession session, HadoopFiles files, String directory) {
        int agents = configuration.value(Keys.AGENTS);
        List<String> classes = classes();
        RecordCoder coder = new RecordCoder(columns, classes, classWeights(), columns());
        List<AgentPart> parts = new TableDealer(coder, hash, split).deal(rows(session), agents, files, directory);
        Moments moments = new Moments(coder.numbers());
        StringBuilder sha256 = new StringBuilder();
        for (AgentPart part : parts) {
            moments.add(part.moments());
            sha256.append(part.sha256());
            if (part.trainingRows() == 0) {
                throw InvalidInputException.of("Invalid " + Keys.AGENTS.name() + ": " + agents + " (expected fewer for "
                        + trainingRows() + " training rows: one agent has none)");
            }
        }
        DealtTable table = new DealtTable(
                files,
                directory,
                preparation(classes, moments),
                isWeighted(),
                moments.mean(1),
                parts.stream().map(AgentPart::files).toList(),
                configuration.value(Keys.DATA_ASSIGNMENT),
                AgentImages.batchSizes(configuration),
                new RandomStreams(configuration.value(Keys.SEED)));
        return new Dealt(table, AgentPart.sha256(sha256.toString().getBytes(StandardCharsets.US_ASCII)));
    }

    /** Names of the columns of {@link #test}. */
    public static final String LABEL = "label";

    public static final String NUMBERS = "numbers";

    /**
     * The rows for test: label, as a class by its name or as a number, and numbers as {@link TablePreparation#copyFeatures} takes them. A
     * partition is what an agent judges models by, in its order.
     */
    public Dataset<Row> test(SparkSession session) {
        List<String> classes = classes();
        RecordCoder coder = new RecordCoder(columns, classes, List.of(), columns());
        return new TableDealer(coder, hash, split).test(rows(session), configuration.value(Keys.AGENTS), classes);
    }

    private TablePreparation preparation(List<String> classes, Moments moments) {
        List<TableColumn> made = new ArrayList<>();
        int at = 2;
        for (TableColumn column : columns()) {
            int numbers = column.isCategory() ? 0 : column.numbers();
            float[] mean = new float[numbers];
            float[] deviation = new float[numbers];
            for (int j = 0; j < numbers; j++) {
                mean[j] = moments.mean(at + j);
                deviation[j] = moments.deviation(at + j);
            }
            made.add(new TableColumn(column.name(), column.numbers(), column.categories(), mean, deviation));
            at += column.numbers();
        }
        boolean counts = lossName() == TrainingLoss.POISSON;
        return new TablePreparation(
                TablePreparation.FORMAT,
                lossName().label(),
                columns.label(),
                classes,
                isOfClasses() || counts ? 0 : moments.mean(0),
                isOfClasses() ? 1 : counts ? Math.max(moments.mean(0), Float.MIN_NORMAL) : moments.deviation(0),
                made);
    }
}
