package org.quorumsgd.training.plan;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.spark.SparkConf;
import org.apache.spark.SparkContext;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.quorumsgd.backend.saved.RecordedTable;
import org.quorumsgd.config.ChosenSetting;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Key;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.ModelPreset;
import org.quorumsgd.config.Problems;
import org.quorumsgd.config.Setting;
import org.quorumsgd.data.image.DataSettings;
import org.quorumsgd.data.image.ImageSurvey;
import org.quorumsgd.data.reading.TaskErrors;
import org.quorumsgd.platform.io.HadoopFiles;
import org.quorumsgd.platform.resources.ClusterSize;
import org.quorumsgd.platform.resources.GrantedCompute;
import org.quorumsgd.platform.resources.Processor;
import org.quorumsgd.platform.resources.SparkSettings;
import org.quorumsgd.store.RunDirectory;
import org.quorumsgd.store.UnbegunRun;
import org.quorumsgd.training.experiment.Experiment;
import org.quorumsgd.training.preflight.ChosenPlacement;
import org.quorumsgd.training.preflight.GpuRequest;
import org.quorumsgd.training.workload.Workload;

/**
 * Turns a request and the facts about data and cluster into a plan. It chooses in this order: the device, a draft from a look at the data, the
 * agents, the settings that follow from the data's statistics, and the placement. A run that has begun gets what it has
 * recorded instead, and only its placement is chosen again. It writes nothing, except rows into a scratch directory that it is given.
 */
public final class Planner {
    private static final Set<Key<?>> READING_OF_IMAGES = Set.of(
            Keys.DATA_CHANNELS, Keys.DATA_HEIGHT, Keys.DATA_WIDTH, Keys.DATA_PIXEL_ORDER, Keys.DATA_TEST_FRACTION);

    private final org.apache.hadoop.conf.Configuration hadoop;
    private final GpuCheck gpus;
    private final Consumer<String> notes;

    private Planner(org.apache.hadoop.conf.Configuration hadoop, GpuCheck gpus, Consumer<String> notes) {
        this.hadoop = hadoop;
        this.gpus = gpus;
        this.notes = notes;
    }

    /** @param context is started only if the executors have to be asked about their GPUs */
    public static Planner of(
            Supplier<JavaSparkContext> context,
            org.apache.hadoop.conf.Configuration hadoop,
            Consumer<String> gpuWarnings,
            Consumer<String> notes) {
        GpuProbe probe =
                new GpuProbe(context, () -> ClusterSize.of(context.get().sc()).executors());
        return new Planner(
                hadoop,
                new GpuCheck(GpuRequest.of(SparkSettings.current()), probe::fallback, hadoop, gpuWarnings),
                notes);
    }

    /** Returns a planner for runs whose device has been checked, such as a final training, or does not matter. */
    public static Planner withoutGpuCheck(org.apache.hadoop.conf.Configuration hadoop) {
        return new Planner(
                hadoop,
                new GpuCheck(new GpuRequest(0, false), any -> Optional.empty(), hadoop, line -> {}),
                line -> {});
    }

    public org.apache.hadoop.conf.Configuration hadoop() {
        return hadoop;
    }

    /** Checks the GPUs of a new run before any data are read, and returns what it will compute on. */
    public Processor processor(Configuration given) {
        return gpus.processor(given);
    }

    /** Checks the GPUs of a run, and returns its configuration with the backend that can use them. */
    public Configuration onDevice(Request request) throws IOException {
        return onDevice(request, gpus.areExpected() ? RecordedRun.resumedBy(request, hadoop) : Optional.empty());
    }

    private Configuration onDevice(Request request, Optional<RecordedRun> begun) throws IOException {
        Configuration given = request.configuration().withRuleLoaded();
        if (begun.isPresent()) {
            gpus.checkResumed(given, begun.get());
            return given;
        }
        return request.resumes() || request.replay().isEmpty() ? gpus.forNewRun(given) : given;
    }

    /** Looks at the data for {@code init}, which cannot know the device and assumes that images get the GPUs that Spark is asked for. */
    public FirstConfiguration propose(DataSource data) {
        return FirstConfiguration.of(
                data, List.of(), this, preset -> preset == ModelPreset.TABLE ? Processor.CPU : Processor.GPU);
    }

    /** Looks at the data for {@code train DATA}, which has these overrides. */
    public Draft draft(DataSource data, List<Setting> stated) {
        FirstConfiguration first = FirstConfiguration.of(
                data,
                stated,
                this,
                preset -> processor(ConfigurationLoader.partial(
                        Stream.concat(Stream.of(Setting.of(Keys.MODEL_PRESET, preset)), stated.stream())
                                .toList())));
        first.remarks().forEach(notes);
        return first.draft();
    }

    /** Drafts the fit of a table, whose rows are registered under the name that the request states. */
    public Draft draftTable(FitRequest fit, Dataset<Row> rows) {
        Dataset<Row> counted = rows.select().limit(TableChoices.rowsToCount(fit));
        Draft draft = TableChoices.of(
                fit,
                TableChoices.usesPreset(fit.own())
                        ? TaskErrors.unwrapped(() -> counted.collectAsList().size())
                        : TableChoices.FEWEST_TO_SPLIT);
        Supplier<ClusterFacts> cluster =
                () -> ClusterFacts.of(rows.sparkSession().sparkContext());
        Optional<ChosenAgents> agents = agents(draft, cluster, processor(fit.ofTable()));
        agents.ifPresent(chosen -> {
            noteAssumption(fit, cluster.get());
            notes.accept(chosen.text());
        });
        return agents.map(draft::with).orElse(draft);
    }

    /** Drafts the fit of images. The settings in {@code source} name their files. */
    public Draft draftImages(FitRequest fit, List<Setting> source, SparkConf conf) {
        Stream<Setting> reading = fit.stated().stream().filter(setting -> READING_OF_IMAGES.contains(setting.key()));
        Draft data = new Draft(source, List.of(FitRequest.NO_TEST_ROWS), reading.toList());
        ImageSurvey survey = ImageSurvey.of(DataSettings.of(data.configuration()), HadoopFiles.of(hadoop));
        ClusterFacts cluster = ClusterFacts.of(conf, List.of());
        noteAssumption(fit, cluster);

        List<Setting> choices = new ArrayList<>(data.choices());
        choices.addAll(
                ImageRecipe.of(survey, cluster, processor(fit.ofImages())).choices(fit.own()));
        return new Draft(List.of(), choices, fit.with(source).stated());
    }

    private void noteAssumption(FitRequest fit, ClusterFacts cluster) {
        if (!fit.own().states(Keys.AGENTS)) {
            cluster.assumption().ifPresent(notes);
        }
    }

    /** Chooses the agents from a table's statistics, unless the user states them, or something that was meant for their default number. */
    Optional<ChosenAgents> agents(Draft draft, Supplier<ClusterFacts> cluster, Processor processor) {
        Configuration given = draft.configuration();
        if (draft.own().states(Keys.AGENTS) || !given.chosenKeys().contains(Keys.ALGORITHM)) {

            return Optional.empty();
        }
        Workload table = Workload.prepare(given, hadoop); // the run reuses its statistics pass
        ChosenAgents agents = ChosenAgents.forTable(
                cluster.get(), // executors may have started meanwhile
                processor,
                new ChosenAgents.Table(table.examplesPerEpoch(), table.parameters(), table.vocabularyBytes()),
                Optional.of(given.value(Keys.GROUPS)).filter(groups -> given.states(Keys.GROUPS)));
        try {
            Workload.prepare(draft.with(agents).configuration(), hadoop);
            return Optional.of(agents);
        } catch (InvalidInputException e) { // such as a list with a value for each agent
            return Optional.empty();
        }
    }

    /** Returns the request of a PyTorch model's fit with the agents that suit it, unless they are stated or the run has begun. */
    public Request withAgents(Request request, SparkContext context) throws IOException {
        Configuration given = request.configuration().withRuleLoaded();
        if (!PythonAgents.areOpen(given)
                || (request.resumes() && RunDirectory.exists(hadoop, request.output(), request.id()))) {
            return request;
        }
        ClusterFacts cluster = ClusterFacts.of(context);
        cluster.assumption().ifPresent(notes);
        ChosenAgents agents = PythonAgents.choose(
                count -> planned(
                        request,
                        Experiment.prepare(
                                given.stated().with(Keys.AGENTS, count).beforeData(), hadoop)),
                cluster.planned(),
                GrantedCompute.of(context.getConf()).gpus());
        notes.accept(agents.text());
        Configuration chosen = given.stated().with(Keys.AGENTS, agents.count()).beforeData();
        return new Request(
                chosen,
                List.of(agents.setting().chosenIn(chosen)),
                request.output(),
                request.id(),
                request.resumes(),
                request.replay());
    }

    /** Returns what {@link #plan} would for a new run, without a directory. The caller checks {@link PlannedRun#checkGranted}. */
    public PlannedRun preview(Configuration given) throws IOException {
        Request request = Request.of(given, given.value(Keys.OUTPUT_DIR), given.value(Keys.NAME));
        Configuration configuration = onDevice(request);
        Experiment experiment = Experiment.prepare(configuration, hadoop);
        Problems problems = new Problems();
        experiment.workload().doubts().forEach(problems::add);
        problems.throwIfAny();
        experiment.workload().verify();
        return planned(request, experiment);
    }

    public PlannedRun plan(Request request) throws IOException {
        return plan(request, new Problems());
    }

    /** Does the same for a run that is about to begin, and whose executors are known to share its scratch directory. */
    public PlannedRun plan(Request request, String scratch) throws IOException {
        return plan(request, new Problems(), Optional.of(scratch));
    }

    /**
     * Finds everything that can be wrong with configuration, data, model and run directory before any work.
     *
     * @param problems found before
     * @throws InvalidInputException with all of them
     */
    public PlannedRun plan(Request request, Problems problems) throws IOException {
        return plan(request, problems, Optional.empty());
    }

    private PlannedRun plan(Request request, Problems problems, Optional<String> scratch) throws IOException {
        Optional<RecordedRun> begun = RecordedRun.resumedBy(request, hadoop);
        Configuration given = onDevice(request, begun);
        Optional<Replay> replay = request.replay().isEmpty()
                ? Optional.empty()
                : Replay.read(hadoop, request.replay().get(), given, problems);
        if (begun.isPresent()) {
            RecordedRun.check(begun.get().manifest(), given, RecordedRun.SAME, problems);
        } else if (!(request.resumes() && UnbegunRun.exists(hadoop, request.output(), request.id()))) {
            RunDirectory.check(hadoop, request.output(), request.id(), problems);
        }
        Configuration effective = begun.map(RecordedRun::manifest)
                .or(() -> replay.filter(any -> problems.isEmpty()).map(Replay::manifest))
                .map(recorded -> RecordedRun.asBegun(recorded, given))
                .orElse(given);
        Optional<RecordedTable> table = begun.isPresent() && problems.isEmpty()
                ? Optional.of(begun.get().files())
                : Optional.empty();
        Experiment prepared = problems.attempt(() -> Experiment.prepare(effective, hadoop, table, scratch));
        if (prepared != null) {
            planned(request, prepared, begun, replay).checkGranted(problems);
            if (begun.isEmpty()) {
                prepared.workload().doubts().forEach(problems::add);
            }
        }
        problems.throwIfAny();
        Experiment experiment = Objects.requireNonNull(prepared);
        if (replay.isPresent()) {
            int stop = given.value(Keys.STOP_AFTER_ROUND).orElse(Integer.MAX_VALUE);
            replay.get().checkLength(Math.min(experiment.plannedRounds(), stop), problems);
            experiment.workload().checkVersions(replay.get().manifest());
        }
        if (begun.isPresent()) {
            begun.get().checkContinuation(experiment, replay, problems);
        }
        problems.throwIfAny();
        return planned(request, experiment, begun, replay);
    }

    /** Places a run as one of a batch. */
    public PlannedRun amongOthers(PlannedRun run) throws IOException {
        boolean isShared = !new org.apache.hadoop.fs.Path(run.output())
                .getFileSystem(hadoop)
                .getScheme()
                .equals("file");
        return run.placed(ChosenPlacement.ofBatch(run.experiment(), SparkSettings.current(), isShared));
    }

    private PlannedRun planned(Request request, Experiment experiment) {
        return planned(request, experiment, Optional.empty(), Optional.empty());
    }

    private PlannedRun planned(
            Request request, Experiment experiment, Optional<RecordedRun> begun, Optional<Replay> replay) {
        PlannedRun.Start start = begun.isPresent()
                ? PlannedRun.Start.RESUMED
                : request.resumes() ? PlannedRun.Start.AGAIN : PlannedRun.Start.NEW;
        Configuration configuration = experiment.configuration();
        List<ChosenSetting> choices = new ArrayList<>(request.choices());
        if (configuration.states(Keys.MODEL_BACKEND)
                && request.configuration().stated().leavesBackendOpen()) {
            choices.add(ChosenSetting.of(
                    Keys.MODEL_BACKEND, configuration.text(Keys.MODEL_BACKEND), "This backend can use the GPUs."));
        }
        choices.addAll(configuration.choices());
        if (begun.isPresent()) {
            choices = begun.get().manifest().choices().stream()
                    .filter(choice -> !choice.key().equals(Keys.PLACEMENT.name()))
                    .toList();
        }
        ChosenPlacement placement = ChosenPlacement.of(experiment, SparkSettings.current());
        return new PlannedRun(
                experiment,
                hadoop,
                request.output(),
                request.id(),
                start,
                replay,
                PlannedRun.TO_THE_END,
                placement,
                List.copyOf(choices));
    }
}
