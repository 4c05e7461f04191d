package org.quorumsgd.training.workload;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.spark.SparkContext;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.broadcast.Broadcast;
import org.apache.spark.sql.SparkSession;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.backend.python.Delivery;
import org.quorumsgd.backend.python.EarlierModel;
import org.quorumsgd.backend.python.Interpreter;
import org.quorumsgd.backend.python.Layout;
import org.quorumsgd.backend.python.OptimiserTraits;
import org.quorumsgd.backend.python.PythonCode;
import org.quorumsgd.backend.python.PythonProblem;
import org.quorumsgd.backend.python.Scheduler;
import org.quorumsgd.backend.python.Trial;
import org.quorumsgd.backend.saved.ModelWriter;
import org.quorumsgd.backend.saved.RecordedTable;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.LongRounds;
import org.quorumsgd.config.Notice;
import org.quorumsgd.config.Quirk;
import org.quorumsgd.config.RoundCosts;
import org.quorumsgd.data.PerCommand;
import org.quorumsgd.data.arrow.AgentRows;
import org.quorumsgd.data.arrow.ArrowColumns;
import org.quorumsgd.data.arrow.ArrowPartitions;
import org.quorumsgd.data.arrow.ArrowTable;
import org.quorumsgd.data.arrow.Vocabularies;
import org.quorumsgd.data.reading.Precedent;
import org.quorumsgd.data.table.select.TablePlan;
import org.quorumsgd.engine.KryoRequirement;
import org.quorumsgd.platform.io.HadoopFiles;
import org.quorumsgd.platform.resources.GrantedMemory;
import org.quorumsgd.platform.resources.SparkSettings;
import org.quorumsgd.quorum.Merging;
import org.quorumsgd.run.Manifest;
import org.quorumsgd.run.Safetensors;
import org.quorumsgd.run.SeenRows;
import org.quorumsgd.run.SplitRule;
import org.quorumsgd.store.RunDirectory;

/**
 * A PyTorch model from {@code model.python} on the rows of a table.
 *
 * @param earlierSha256 the SHA-256 of the weights of a warm start, by their path
 * @param hadoop the command's
 */
record PythonWorkload(
        Configuration configuration,
        AgentRows agentRows,
        Interpreter interpreter,
        Trial trial,
        Scheduler scheduler,
        OwnOptimiser optimiser,
        Map<String, String> earlierSha256,
        EarlierRun.Leaks leaks,
        List<String> startWarnings,
        boolean hasScaledRates,
        org.apache.hadoop.conf.Configuration hadoop)
        implements Workload {
    private static final PerCommand<List<Object>, ArrowTable> TABLES = new PerCommand<>();
    private static final PerCommand<List<Object>, AgentRows> ROWS = new PerCommand<>();
    private static final PerCommand<List<Object>, Trial> TRIALS = new PerCommand<>();
    private static final PerCommand<List<Object>, ArrowPartitions> PARTITIONS = new PerCommand<>();

    /** The vectors in a worker beside those of the trial: the old position, velocity and squares twice, and the quorum variable. */
    private static final int WORKER_VECTORS = 6;

    /** The partitioning of more rows would hold up the report of a mistake in the model. */
    private static final long MOST_BYTES_BESIDE_TRIAL = 128 << 20;

    /** Counts the table's rows and tries the model, each once for all runs of a command. */
    static PythonWorkload prepare(
            Configuration given,
            org.apache.hadoop.conf.Configuration hadoop,
            Optional<RecordedTable> begun,
            Optional<String> scratch) {
        Optional<RecordedTable> recorded = begun.filter(RecordedTable::exist);
        PythonCode code = PythonCode.read(given, hadoop);
        Optional<EarlierRun> from = EarlierRun.of(given, hadoop);
        Optional<EarlierModel> earlier = from.map(EarlierRun::run).map(EarlierModel::of);
        Precedent precedent = recorded.map(RecordedTable::own)
                .or(() -> from.map(EarlierRun::precedent))
                .orElse(Precedent.NONE);
        return TableSession.with(session -> {
            List<Object> look = List.of(TablePlan.of(given), precedent);

            JavaSparkContext context = JavaSparkContext.fromSparkContext(session.sparkContext());
            Interpreter interpreter = Interpreter.of(context.sc(), given).importing(code);
            ArrowTable table = TABLES.get(hadoop, look, keys -> {
                Trial.importAhead(context, given, interpreter);
                return new ArrowTable(session, given, precedent);
            });
            Map<String, String> earlierSha256 =
                    from.map(run -> run.sha256(given)).orElse(Map.of());
            Optional<Integer> roomForEntities =
                    given.value(Keys.DATA_ENTITY_COLUMN).map(any -> given.value(Keys.BATCH_SIZE));
            AgentRows rows = ROWS.get(
                    hadoop,
                    List.of(table, earlierSha256, roomForEntities),
                    keys -> new AgentRows(
                            table,
                            given,
                            earlier.map(model -> model.vocabularies(
                                            List.of(table.schema().fieldNames()), ArrowColumns.numbered(given)))
                                    .orElse(Vocabularies.NONE)));
            context.setJobDescription("quorum · trying the Python model");
            Runnable meanwhile =
                    () -> scratch.filter(any -> table.trainingRows() * table.rowBytes() <= MOST_BYTES_BESIDE_TRIAL)
                            .ifPresent(place -> partitions(context, hadoop, rows, given.value(Keys.AGENTS), place));
            Trial trial = TRIALS.get(
                    hadoop,
                    List.of(rows, Trial.keyOf(given)),
                    keys -> Trial.run(
                            context,
                            given,
                            interpreter,
                            code,
                            rows,
                            WorkerNeeds.admission(given, granted(given)),
                            meanwhile));
            int batchSize = given.value(Keys.BATCH_SIZE);
            long examples = rows.examplesPerEpoch(
                    given.states(Keys.BATCH_SIZE) ? batchSize : trial.settings().value(Keys.BATCH_SIZE, batchSize));
            Configuration configuration = given.stated()
                    .forNetwork(
                            new LongRounds(
                                    examples,
                                    trial.findings().layout().buffers().stream()
                                            .anyMatch(buffer -> buffer.name().endsWith("running_var")),
                                    trial.findings().traits().adaptive(),
                                    suitsDelay(trial.findings()),
                                    new RoundCosts(
                                            trial.size().parameters(),
                                            length(
                                                    trial.findings().layout(),
                                                    trial.findings().sparse()),
                                            Objects.requireNonNullElse(
                                                    trial.findings().stepOperations(), Double.POSITIVE_INFINITY),
                                            !trial.findings().device().equals("cpu")),
                                    trial.findings().traits().momentumGain() != null),
                            trial.findings().optimiser() == null
                                    ? OptionalDouble.empty()
                                    : OptionalDouble.of(trial.findings().learningRate()),
                            trial.settings());
            TrialChecks.require(configuration, table, trial.findings());
            RunLength length = RunLength.of(configuration, examples);
            long steps = length.plannedSteps(configuration);
            double epochSteps = 1 / length.epochs(1);
            Scheduler scheduler = OwnOptimiser.isUsed(configuration)
                    ? Scheduler.of(context, interpreter, configuration, trial, steps, epochSteps)
                    : Scheduler.none(steps, epochSteps);
            return new PythonWorkload(
                    configuration,
                    rows,
                    interpreter,
                    earlier.map(trial::startedFrom).orElse(trial),
                    scheduler,
                    OwnOptimiser.of(configuration, trial, scheduler, table.validationRows()),
                    earlierSha256,
                    recorded.map(files -> EarlierRun.Leaks.none(files.seenRows()))
                            .or(() -> from.map(run -> run.leaks(table.fittedSplit(), SeenRows.UNKNOWN)))
                            .orElse(EarlierRun.Leaks.none(SeenRows.UNKNOWN)),
                    earlier.map(model -> model.warnings(trial.model().layout())).orElse(List.of()),
                    precedent.quirks().contains(Quirk.SCALED_RATES),
                    hadoop);
        });
    }

    private ArrowTable table() {
        return agentRows.table();
    }

    /** A delay costs more than 1 % with batch normalisation, with bounds, and in a model that is mostly embeddings. */
    private static boolean suitsDelay(Trial.Findings findings) {
        Layout layout = findings.layout();
        return layout.dimension() >= LongRounds.LARGE
                && length(layout, findings.embeddings()) < 0.75 * layout.dimension()
                && layout.buffers().isEmpty()
                && !findings.traits().projects();
    }

    private static long length(Layout layout, List<String> parameters) {
        return layout.parameters().stream()
                .filter(tensor -> parameters.contains(tensor.name()))
                .mapToLong(Safetensors.Tensor::length)
                .sum();
    }

    /** Another PyTorch may round differently. */
    @Override
    public void checkVersions(Manifest manifest) {
        String before = manifest.versions().get("pytorch");
        String now = versions().get("pytorch");
        if (configuration.value(Keys.PYTHON_REPRODUCIBLE) && !Objects.equals(before, now)) {
            throw InvalidInputException.of("Invalid version of PyTorch: " + now + " (expected " + before
                    + ", as in the earlier run; python.reproducible = false allows another)");
        }
    }

    @Override
    public void recordFunctions(RunDirectory run) throws IOException {
        trial.findings().fingerprint().with(scheduler).recordIn(run);
    }

    /** Other rows or tensors give other results too, and are named when they are loaded. */
    @Override
    public void checkFunctions(RunDirectory run) throws IOException {
        Manifest manifest = run.manifest();
        if (manifest.dataChecksums().equals(dataChecksums())
                && manifest.dataSha256().containsValue(trial.findings().layout().sha256())) {
            trial.findings().fingerprint().with(scheduler).requireAsIn(run);
        }
    }

    @Override
    public int parameters() {
        return trial.findings().layout().dimension();
    }

    @Override
    public long examplesPerEpoch() {
        return agentRows.examplesPerEpoch(configuration.value(Keys.BATCH_SIZE));
    }

    @Override
    public Optional<SplitRule> split() {
        return Optional.of(table().split());
    }

    @Override
    public Optional<AssignedRows> assignedRows(SparkSession session) {
        List<String> names = List.of(table().schema().fieldNames());
        String label = configuration.value(Keys.DATA_LABEL_COLUMN);
        return Optional.of(new AssignedRows(
                table().assignedRows(session),
                names.stream().filter(label::equals).toList(),
                names.stream().filter(name -> !name.equals(label)).toList(),
                table().fittedSplit().time()));
    }

    /**
     * SGD's mean is not diluted, and a stretched move could leave the optimiser's bounds. The agents of EASGD do not begin near the quorum variable.
     * A sparse embedding counts in any case, because a filter would go on moving rows that no agent uses.
     */
    @Override
    public Merging merging() {
        OptimiserTraits traits = trial.findings().traits();
        boolean dilutes = OwnOptimiser.isUsed(configuration)
                ? traits.adaptive() && !traits.projects()
                : configuration.value(Keys.OPTIMISER_NAME).isAdam();
        Layout layout = trial.findings().layout();
        return configuration.value(Keys.AGENTS) == 1
                ? Merging.MEAN
                : new Merging(
                        spans(
                                layout.parameters(),
                                name -> (dilutes || trial.findings().sparse().contains(name))
                                        && (!configuration.steersGain() || configuration.pullsAllTheWay())
                                        && trial.findings().embeddings().contains(name)),
                        Stream.concat(
                                        spans(
                                                layout.buffers(),
                                                name -> !name.endsWith("running_mean") && !name.endsWith("running_var"))
                                                .stream(),
                                        Stream.of(
                                                new Merging.Span(layout.remaindersBegin(), layout.statisticsLength())))
                                .toList());
    }

    private static List<Merging.Span> spans(List<Safetensors.Tensor> tensors, Predicate<String> isWanted) {
        List<Merging.Span> spans = new ArrayList<>();
        int begin = 0;
        for (Safetensors.Tensor tensor : tensors) {
            int end = begin + Math.toIntExact(tensor.length());
            if (isWanted.test(tensor.name())) {
                spans.add(new Merging.Span(begin, end));
            }
            begin = end;
        }
        return spans;
    }

    @Override
    public boolean hasValidationData() {
        return table().validationRows() > 0;
    }

    @Override
    public boolean hasTestData() {
        return table().testRows() > 0;
    }

    @Override
    public boolean hasOwnMetrics() {
        return computesMetrics() || trial.findings().hasNotes();
    }

    @Override
    public boolean computesMetrics() {
        return trial.findings().hasMetrics() && hasValidationData();
    }

    @Override
    public String description() {
        long frozen = trial.findings().frozen();
        return String.format(
                Locale.ROOT,
                "%s on %s: %,d parameters%s, %,d training, %,d validation and %,d test rows",
                trial.findings().name(),
                TableWorkload.name(configuration),
                parameters(),
                frozen == 0 ? "" : String.format(Locale.ROOT, " and %,d frozen ones", frozen),
                table().trainingRows(),
                table().validationRows(),
                table().testRows());
    }

    @Override
    public Map<String, String> dataChecksums() {
        return Map.of(Manifest.ROWS, Long.toHexString(table().checksum()));
    }

    @Override
    public Map<String, String> tableSha256() {
        Map<String, String> sha256 = new LinkedHashMap<>();
        sha256.put(TableWorkload.name(configuration), table().sha256());
        sha256.put(Layout.DESCRIPTION, trial.findings().layout().sha256());
        sha256.putAll(earlierSha256);
        optimiser.onPlateau().ifPresent(own -> own.addTo(sha256));
        return sha256;
    }

    @Override
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>(agentRows.notes());
        warnings.addAll(startWarnings);
        warnings.addAll(leaks.warnings());
        warnings.addAll(TrialChecks.warnings(configuration, table(), trial.findings()));
        return warnings;
    }

    /** Returns the needs of an agent that is not sharded. The heap holds the optimiser's old and new state. */
    @Override
    public MemoryEstimate agentMemory() {
        double state = 2.0 * Float.BYTES * optimiser.stateFloats();
        double vectors = device().equals("cpu")
                ? (WORKER_VECTORS + Math.signum(configuration.value(Keys.EXCHANGE_DELAY))) * Float.BYTES * parameters()
                : 0;
        WorkerNeeds needs = needs();
        return withRows(MemoryEstimate.of(parameters(), state + needs.sentBytes(granted(configuration)), 0))
                .withWorker(trial.findings().workerBytes() + needs.rows().workerBytes() + vectors + state / 2);
    }

    @Override
    public Optional<WorkerNeeds> workers() {
        return Optional.of(needs());
    }

    private WorkerNeeds needs() {
        // YARN adds up the resident sizes of processes, although the preparing ones share the worker's pages.
        double shared = trial.findings().prepares() && granted(configuration).countsMappedFiles()
                ? interpreter.preparers() * trial.findings().inheritedBytes()
                : 0;
        return new WorkerNeeds(
                configuration,
                trial.size(),
                trial.machine(),
                trial.findings().deviceMemory(),
                (double) Float.BYTES * trial.findings().layout().statisticsLength(),
                trial.model().code().content().length,
                OwnOptimiser.isUsed(configuration),
                trial.findings().traits().projects(),
                withRows(new MemoryEstimate(0, 0, 0)).withWorker(shared));
    }

    private MemoryEstimate withRows(MemoryEstimate estimate) {
        return estimate.withRows(
                configuration,
                table().trainingRows(),
                table().validationRows() + table().testRows(),
                table().rowBytes());
    }

    private static GrantedMemory granted(Configuration configuration) {
        return GrantedMemory.of(
                SparkSettings.current(), (double) Runtime.getRuntime().maxMemory(), configuration.value(Keys.AGENTS));
    }

    /** It follows from a time, and so may decide where agents compute, but never a result. */
    @Override
    public double multiplyAdds() {
        return trial.findings().rowSeconds()
                * MULTIPLY_ADDS_PER_SECOND
                / agentRows.form().groupRows();
    }

    @Override
    public String device() {
        return trial.findings().device();
    }

    @Override
    public Map<String, String> versions() {
        return trial.findings().versions();
    }

    @Override
    public Map<String, String> computing() {
        String operator = trial.findings().nondeterministic();
        return operator == null ? Map.of() : Map.of(Manifest.NONDETERMINISTIC, operator);
    }

    @Override
    public List<Notice> enable() {
        return List.of(Notice.note("Python " + versions().get("python") + " (" + interpreter.executable()
                + "), PyTorch " + versions().get("pytorch") + " on " + device()));
    }

    @Override
    public List<Notice> deliver(LoadedWorkload loaded, RunDirectory directory, EvaluationSums validation, long step)
            throws IOException {
        JavaSparkContext context = JavaSparkContext.fromSparkContext(SparkContext.getOrCreate());
        boolean isDeterministic = !directory.manifest().computing().containsKey(Manifest.NONDETERMINISTIC);
        return new Delivery((PythonProblem) loaded.problem(), step, isDeterministic)
                .complete(context, directory, validation);
    }

    /** Runs that have their scratch directory in common share the rows in it. */
    private static ArrowPartitions partitions(
            JavaSparkContext context,
            org.apache.hadoop.conf.Configuration hadoop,
            AgentRows rows,
            int agents,
            String scratch) {
        KryoRequirement.check(context, "");
        context.setJobDescription("quorum · partitioning the table's rows among agents");
        SparkSession session = SparkSession.builder().sparkContext(context.sc()).getOrCreate();
        return PARTITIONS.get(
                hadoop,
                List.of(rows, agents, scratch),
                keys -> rows.partition(session, agents, HadoopFiles.of(context.hadoopConfiguration()), scratch));
    }

    @Override
    public LoadedWorkload load(JavaSparkContext context, String scratch) {
        ArrowPartitions rows = partitions(context, hadoop, agentRows, configuration.value(Keys.AGENTS), scratch);
        Map<String, byte[]> decisions = LoadedWorkload.decisions(table().split(), leaks.seen(), table().reading());
        Map<String, ModelWriter> files = LoadedWorkload.writers(decisions);
        if (!agentRows.form().sizes().isEmpty()) {
            Broadcast<Vocabularies> vocabularies = agentRows.vocabularies(context.sc());
            files.put(
                    Vocabularies.FILE,
                    (out, parameters, statistics) -> vocabularies.value().write(out));
        }
        files.putAll(trial.model().files());
        return new LoadedWorkload(
                new PythonProblem(configuration, interpreter, trial, scheduler, rows, hasScaledRates).checked(),
                tableSha256(),
                task -> files,
                Optional.empty(),
                List.of(),
                decisions,
                rows.sha256(),
                rows.copies());
    }
}
