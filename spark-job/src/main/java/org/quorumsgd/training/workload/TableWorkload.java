package org.quorumsgd.training.workload;

import java.nio.charset.StandardCharsets;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.SparkSession;
import org.quorumsgd.backend.saved.ModelWriter;
import org.quorumsgd.backend.saved.RecordedTable;
import org.quorumsgd.backend.saved.SavedRun;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.GroupVariant;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Notice;
import org.quorumsgd.config.Quirk;
import org.quorumsgd.config.TableSize;
import org.quorumsgd.data.PerCommand;
import org.quorumsgd.data.init.LabelCopies;
import org.quorumsgd.data.reading.Precedent;
import org.quorumsgd.data.table.TableData;
import org.quorumsgd.data.table.fit.ChangedColumns;
import org.quorumsgd.data.table.partition.TablePartitioner;
import org.quorumsgd.data.table.scan.VocabularyMemory;
import org.quorumsgd.data.table.select.TablePlan;
import org.quorumsgd.model.features.ColumnTreatments;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.learning.LearningProblem;
import org.quorumsgd.model.learning.MonotoneNetwork;
import org.quorumsgd.model.learning.Network;
import org.quorumsgd.model.learning.VariedNetwork;
import org.quorumsgd.model.network.Architecture;
import org.quorumsgd.model.network.MonotoneWeights;
import org.quorumsgd.platform.io.HadoopFiles;
import org.quorumsgd.predict.Background;
import org.quorumsgd.predict.Members;
import org.quorumsgd.predict.Population;
import org.quorumsgd.run.MissingShares;
import org.quorumsgd.run.SplitRule;
import org.quorumsgd.run.TimeColumn;
import org.quorumsgd.selection.SelectionFigure;

/**
 * A network on the rows of a table.
 *
 * @param earlierSha256 the SHA-256 of the files that a warm start continues, by their paths
 * @param hadoop the command's
 */
record TableWorkload(
        Configuration configuration,
        TableData table,
        ChosenNetwork network,
        Map<String, String> earlierSha256,
        EarlierRun.Leaks leaks,
        org.apache.hadoop.conf.Configuration hadoop)
        implements Workload {
    private static final PerCommand<List<Object>, TableData> LOOKS = new PerCommand<>();
    private static final PerCommand<List<Object>, TablePartitioner.Dealt> DEALT = new PerCommand<>();

    /** Looks at the table, once for all runs of a command, in the Spark application that is there, or in one for the look alone. */
    static TableWorkload prepare(
            Configuration configuration, org.apache.hadoop.conf.Configuration hadoop, Optional<RecordedTable> begun) {
        Optional<RecordedTable> recorded = begun.filter(RecordedTable::exist);
        boolean hasRareIds =
                begun.filter(run -> run.quirks().contains(Quirk.RARE_IDS)).isPresent();
        Precedent precedent = recorded.map(RecordedTable::own)
                .orElseGet(() -> EarlierRun.of(configuration, hadoop)
                        .map(EarlierRun::precedent)
                        .orElse(Precedent.NONE)
                        .with(hasRareIds ? Set.of(Quirk.RARE_IDS) : Set.of()));
        List<String> fitted =
                recorded.stream().map(files -> files.sha256(Preprocessing.FILE)).toList();
        TableData look = LOOKS.get(
                hadoop,
                List.of(TablePlan.of(configuration), precedent, fitted),
                keys -> TableSession.with(session -> TableData.open(
                        session, configuration, precedent, recorded.flatMap(RecordedTable::preparation))));
        if (recorded.isEmpty() && !hasRareIds) {
            LabelCopies.refuse(look.source());
        }
        TableWorkload planned = of(configuration, look, hadoop);
        return recorded.map(planned::begun).orElse(planned);
    }

    /** Whether its held-out rows are unseen was decided, and told, when the run began. */
    private TableWorkload begun(RecordedTable recorded) {
        return new TableWorkload(
                configuration, table, network, earlierSha256, EarlierRun.Leaks.none(recorded.seenRows()), hadoop);
    }

    static TableWorkload of(Configuration given, TableData scanned, org.apache.hadoop.conf.Configuration hadoop) {
        Optional<EarlierRun> from = EarlierRun.of(given, hadoop);
        Configuration configuration = sized(given, scanned, from);
        TableData table = scanned.with(configuration);
        if (table.validationRows() == 0 && configuration.evaluatesAgents()) {
            throw InvalidInputException.of("Invalid " + Keys.DATA_VALIDATION_FRACTION.name() + ": "
                    + configuration.value(Keys.DATA_VALIDATION_FRACTION)
                    + " (expected more, so that at least one row is left to evaluate agents on)");
        }

        if (table.validationRows() == 0
                && configuration.value(Keys.SELECTION_THRESHOLD_METRIC).isPresent()) {
            throw InvalidInputException.of("Invalid number of validation rows: 0 (expected some, on which "
                    + Keys.SELECTION_THRESHOLD_METRIC.name() + " chooses the threshold)");
        }
        MonotoneWeights.check(table.preprocessing(), configuration);
        SelectionFigure.check(
                configuration.value(Keys.SELECTION_METRIC),
                table.preprocessing().task());

        SavedRun run = from.map(EarlierRun::run).orElse(null);
        Preprocessing earlier = run == null ? null : run.preparation();
        if (run == null || earlier == null) {
            return byArrays(configuration, table, hadoop);
        }
        if (TablePlan.of(run.configuration()).binned() != table.plan().binned()) {
            throw InvalidInputException.of("Invalid " + Keys.MODEL_PRESET.name() + ": "
                    + configuration.value(Keys.MODEL_PRESET).label() + " (expected "
                    + run.configuration().value(Keys.MODEL_PRESET).label() + ", as in the run in "
                    + Keys.START_FROM.name() + ", because the two make different features of a table)");
        }
        TableData continued = table.continuing(earlier);
        ChangedColumns changes = continued.changes();
        ChosenNetwork network = ChosenNetwork.of(configuration, continued.inputs(), continued.loss(), hadoop);

        return new TableWorkload(
                configuration,
                continued,
                changes.areMost()
                        ? network
                        : network.started(run, changes.remembered(earlier), continued.preprocessing()),
                from.orElseThrow().sha256(configuration),
                from.orElseThrow().leaks(table.fittedSplit(), table.seenRows()),
                hadoop);
    }

    /** A warm start that has new layers, outputs or columns to learn is as long as a cold one. */
    private static Configuration sized(Configuration given, TableData scanned, Optional<EarlierRun> from) {
        TableSize size = new TableSize(
                scanned.trainingRows(),
                scanned.validationRows(),
                scanned.features(),
                scanned.classes().size() == 2,
                scanned.minorityShare(),
                scanned.explainedShare(),
                from.map(earlier -> earlier.run().configuration().value(Keys.MODEL_HIDDEN))
                        .orElse(List.of()));
        boolean hasNewColumns = from.map(earlier -> earlier.run().preparation())
                .map(scanned::changesSince)
                .filter(ChangedColumns::needFullTraining)
                .isPresent();
        return from.isEmpty()
                        || (from.get().hasModelOf(given.stated().forTable(size)) && !hasNewColumns)
                        || !given.chosenKeys().contains(Keys.EPOCHS)
                ? given.stated().forTable(size)
                : given.stated()
                        .withChoicesOf(given.stated()
                                .with(Keys.START_FROM, Optional.empty())
                                .forTable(size));
    }

    /** Plans a run that fits its own preprocessing. If it is a warm start, it copies whole arrays. */
    private static TableWorkload byArrays(
            Configuration configuration, TableData table, org.apache.hadoop.conf.Configuration hadoop) {
        ChosenNetwork network = ChosenNetwork.of(configuration, table.inputs(), table.loss(), hadoop);
        return new TableWorkload(
                configuration,
                table,
                network.started(table.classes(), hadoop),
                EarlierRun.of(configuration, hadoop)
                        .map(from -> from.sha256(configuration))
                        .orElse(Map.of()),
                EarlierRun.Leaks.none(table.seenRows()),
                hadoop);
    }

    @Override
    public Map<String, String> tableSha256() {
        Map<String, String> sha256 = new LinkedHashMap<>(Map.of(name(), table.sha256()));
        sha256.putAll(network.model().sha256());
        sha256.putAll(earlierSha256);
        return sha256;
    }

    @Override
    public int parameters() {
        return network.parameters();
    }

    @Override
    public long examplesPerEpoch() {
        return table.trainingRows();
    }

    @Override
    public Optional<SplitRule> split() {
        return Optional.of(table.split());
    }

    @Override
    public Optional<AssignedRows> assignedRows(SparkSession session) {
        return Optional.of(new AssignedRows(
                table.assignedRows(session),
                table.preprocessing().labelNames(),
                table.preprocessing().columns().stream()
                        .map(column -> column.name())
                        .toList(),
                table.fittedSplit().time()));
    }

    @Override
    public Optional<TimeColumn> time() {
        return table.time();
    }

    @Override
    public boolean hasValidationData() {
        return table.validationRows() > 0;
    }

    @Override
    public String description() {
        return String.format(
                Locale.ROOT,
                "%s on %s: %,d parameters, %,d training, %,d validation and %,d test rows of %,d features",
                configuration.value(Keys.MODEL_PRESET).label(),
                name(),
                parameters(),
                table.trainingRows(),
                table.validationRows(),
                table.testRows(),
                table.features());
    }

    @Override
    public List<String> columnTreatments() {
        return ColumnTreatments.lines(table.preprocessing());
    }

    private String name() {
        return name(configuration);
    }

    /** Returns the name of the table, or the last part of its path. */
    static String name(Configuration configuration) {
        return configuration.value(Keys.DATA_TABLE).orElseGet(() -> {
            String path = configuration.value(Keys.DATA_PATH).orElse("table").replaceAll("/+$", "");
            return path.substring(path.lastIndexOf('/') + 1);
        });
    }

    @Override
    public Map<String, String> dataChecksums() {
        return table.checksums();
    }

    @Override
    public List<String> warnings() {
        return Stream.of(table.warnings(), leaks.warnings(), network.model().warnings())
                .flatMap(List::stream)
                .toList();
    }

    /** Rows stay in files. */
    @Override
    public MemoryEstimate agentMemory() {
        boolean onHeap = configuration.computesInJava();
        double bytes = network.nativeBytes();
        return MemoryEstimate.of(parameters(), onHeap ? bytes : 0, onHeap ? 0 : bytes)
                .withRows(
                        configuration,
                        table.trainingRows(),
                        table.validationRows() + table.testRows(),
                        table.recordBytes());
    }

    @Override
    public double vocabularyBytes() {
        return VocabularyMemory.bytesOf(table.preprocessing());
    }

    @Override
    public double multiplyAdds() {
        return network.multiplyAdds();
    }

    @Override
    public String device() {
        return network.device();
    }

    @Override
    public List<Notice> enable() {
        return network.enable();
    }

    /** Runs that have their scratch directory in common share the rows in it. */
    @Override
    public LoadedWorkload load(JavaSparkContext context, String scratch) {
        context.setJobDescription("quorum · partitioning the table's rows among agents");
        SparkSession session = SparkSession.builder().sparkContext(context.sc()).getOrCreate();
        TablePartitioner.Dealt dealt = DEALT.get(
                hadoop,
                List.of(table.plan(), configuration.value(Keys.AGENTS), scratch, earlierSha256, table.recorded()),
                keys -> table.deal(session, HadoopFiles.of(context.hadoopConfiguration()), scratch));
        LearningProblem problem = new LearningProblem(
                trained(),
                dealt.table().with(configuration),
                table.loss(),
                configuration.value(Keys.EVALUATION_BATCH_SIZE),
                configuration.value(Keys.PROBE_BATCH_SIZE));
        Preprocessing trained = dealt.table().preprocessing();
        return new LoadedWorkload(
                problem,
                tableSha256(),
                task -> files(trained.with(task.orElseThrow()), dealt.population()),
                Optional.empty(),
                dealt.warnings(),
                decisions(trained),
                dealt.sha256(),
                dealt.table().copies());
    }

    /** A warm start's members keep the encodings that they have. */
    private Network trained() {
        List<GroupVariant> variants = GroupVariant.of(configuration);
        if (variants.isEmpty()) {
            return constrained(network);
        }
        return new VariedNetwork(
                constrained(network),
                variants,
                variants.stream()
                        .map(each -> constrained(ChosenNetwork.of(
                                each.regularised(configuration), table.inputs(), table.loss(), hadoop)))
                        .toList(),
                network.start() == null && constraints().isEmpty()
                        ? VariedNetwork.binsOf(network.model().description().orElseThrow(), table.preprocessing())
                        : new BitSet());
    }

    private Network constrained(ChosenNetwork chosen) {
        return constraints()
                .<Network>map(signs -> new MonotoneNetwork(chosen.network(), signs))
                .orElse(chosen.network());
    }

    private Optional<MonotoneWeights> constraints() {
        return network.model().description().flatMap(layers -> MonotoneWeights.of(layers, table.preprocessing()));
    }

    private Map<String, byte[]> decisions(Preprocessing preprocessing) {
        Map<String, byte[]> files = LoadedWorkload.decisions(table.split(), leaks.seen(), table.reading());
        files.put(MissingShares.FILE, table.missingShares().toJson());
        files.put(Preprocessing.FILE, preprocessing.toJson().getBytes(StandardCharsets.UTF_8));
        return files;
    }

    private Map<String, ModelWriter> files(Preprocessing preprocessing, Population population) {
        Map<String, ModelWriter> files = LoadedWorkload.writers(decisions(preprocessing));
        Optional<MonotoneWeights> constraints = constraints();
        if (table.plan().binned() && !population.records().isEmpty()) {
            ModelWriter background = background(preprocessing, population);
            files.put(Background.FILE, constraints.map(background::under).orElse(background));
        }
        network.files(preprocessing, table.reading())
                .forEach((name, writer) ->
                        files.put(name, constraints.map(writer::under).orElse(writer)));
        return files;
    }

    private ModelWriter background(Preprocessing preprocessing, Population population) {
        Architecture layers = network.model().description().orElseThrow();
        int rows = configuration.value(Keys.DATA_BACKGROUND_ROWS);
        return (out, parameters, statistics) -> out.write(population
                .background(preprocessing, Members.of(layers, parameters, statistics), rows)
                .toJson(preprocessing));
    }
}
