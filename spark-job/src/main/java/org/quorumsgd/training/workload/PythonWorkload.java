package org.quorumsgd.training.workload;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.spark.SparkContext;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.broadcast.Broadcast;
import org.apache.spark.sql.SparkSession;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.backend.python.Delivery;
import org.quorumsgd.backend.python.Interpreter;
import org.quorumsgd.backend.python.Layout;
import org.quorumsgd.backend.python.PythonProblem;
import org.quorumsgd.backend.python.Scheduler;
import org.quorumsgd.backend.python.Trial;
import org.quorumsgd.backend.saved.ModelWriter;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Notice;
import org.quorumsgd.data.arrow.AgentRows;
import org.quorumsgd.data.arrow.ArrowPartitions;
import org.quorumsgd.data.arrow.ArrowTable;
import org.quorumsgd.data.arrow.Vocabularies;
import org.quorumsgd.platform.resources.GrantedMemory;
import org.quorumsgd.platform.resources.SparkSettings;
import org.quorumsgd.quorum.Merging;
import org.quorumsgd.run.Manifest;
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
    /** The vectors in a worker beside those of the trial: the old position, velocity and squares twice, and the quorum variable. */
    private static final int WORKER_VECTORS = 6;

    private ArrowTable table() {
        return agentRows.table();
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

    @Override
    public Merging merging() {
        return PythonMerging.of(configuration, trial.findings());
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

    static GrantedMemory granted(Configuration configuration) {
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

    @Override
    public LoadedWorkload load(JavaSparkContext context, String scratch) {
        ArrowPartitions rows =
                PythonPreparation.partitions(context, hadoop, agentRows, configuration.value(Keys.AGENTS), scratch);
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
