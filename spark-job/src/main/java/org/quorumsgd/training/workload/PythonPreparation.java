package org.quorumsgd.training.workload;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.SparkSession;
import org.quorumsgd.backend.python.EarlierModel;
import org.quorumsgd.backend.python.Interpreter;
import org.quorumsgd.backend.python.Layout;
import org.quorumsgd.backend.python.PythonCode;
import org.quorumsgd.backend.python.Scheduler;
import org.quorumsgd.backend.python.Trial;
import org.quorumsgd.backend.saved.RecordedTable;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.LongRounds;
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
import org.quorumsgd.run.Safetensors;
import org.quorumsgd.run.SeenRows;

/** Makes a {@link PythonWorkload}. The runs of a command share its costly steps. */
final class PythonPreparation {
    private static final PerCommand<List<Object>, ArrowTable> TABLES = new PerCommand<>();
    private static final PerCommand<List<Object>, AgentRows> ROWS = new PerCommand<>();
    private static final PerCommand<List<Object>, Trial> TRIALS = new PerCommand<>();
    private static final PerCommand<List<Object>, ArrowPartitions> PARTITIONS = new PerCommand<>();

    /** The partitioning of more rows would hold up the report of a mistake in the model. */
    private static final long MOST_BYTES_BESIDE_TRIAL = 128 << 20;

    private PythonPreparation() {}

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
            IntFunction<AgentRows> rowsFor = size -> ROWS.get(
                    hadoop,
                    List.of(
                            table,
                            earlierSha256,
                            given.value(Keys.DATA_ENTITY_COLUMN)
                                    .filter(any ->
                                            given.value(Keys.DATA_GROUP_COLUMN).isEmpty())
                                    .map(any -> size)),
                    keys -> new AgentRows(
                            table,
                            given,
                            size,
                            earlier.map(model -> model.vocabularies(
                                            List.of(table.schema().fieldNames()), ArrowColumns.numbered(given)))
                                    .orElse(Vocabularies.NONE)));
            Function<AgentRows, Trial> trialOn = own -> trial(context, hadoop, given, interpreter, code, own, scratch);
            int usualSize = given.value(Keys.BATCH_SIZE);
            AgentRows presumed = rowsFor.apply(usualSize);
            Trial first = trialOn.apply(presumed);
            int batchSize =
                    given.states(Keys.BATCH_SIZE) ? usualSize : first.settings().value(Keys.BATCH_SIZE, usualSize);
            // Whether entities fit a minibatch is decided by the size with which the run would resume.
            AgentRows rows = Optional.of(rowsFor.apply(batchSize))
                    .filter(other -> !other.form().equals(presumed.form()))
                    .orElse(presumed);
            Trial trial = rows.equals(presumed) ? first : trialOn.apply(rows);
            long examples = rows.examplesPerEpoch(batchSize);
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

    private static Trial trial(
            JavaSparkContext context,
            org.apache.hadoop.conf.Configuration hadoop,
            Configuration given,
            Interpreter interpreter,
            PythonCode code,
            AgentRows rows,
            Optional<String> scratch) {
        context.setJobDescription("quorum · trying the Python model");
        long bytes = rows.table().trainingRows() * rows.table().rowBytes();
        Runnable meanwhile = () -> scratch.filter(any -> bytes <= MOST_BYTES_BESIDE_TRIAL)
                .ifPresent(place -> partitions(context, hadoop, rows, given.value(Keys.AGENTS), place));
        return TRIALS.get(
                hadoop,
                List.of(rows, Trial.keyOf(given)),
                keys -> Trial.run(
                        context,
                        given,
                        interpreter,
                        code,
                        rows,
                        WorkerNeeds.admission(given, PythonWorkload.granted(given)),
                        meanwhile));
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

    /** Runs that have their scratch directory in common share the rows in it. */
    static ArrowPartitions partitions(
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
}
