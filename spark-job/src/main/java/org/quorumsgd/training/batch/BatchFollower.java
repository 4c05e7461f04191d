package org.quorumsgd.training.batch;

import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.spark.SparkContext;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Batch;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Secrets;
import org.quorumsgd.event.BatchUpdated;
import org.quorumsgd.report.BatchRun;
import org.quorumsgd.report.ComparedRun;
import org.quorumsgd.report.Comparison;
import org.quorumsgd.report.ComparisonPage;
import org.quorumsgd.report.Directory;
import org.quorumsgd.report.EarlierNights;
import org.quorumsgd.report.Report;
import org.quorumsgd.report.RunFiles;
import org.quorumsgd.report.RunResult;
import org.quorumsgd.report.nights.Nights;
import org.quorumsgd.run.BatchCommands;
import org.quorumsgd.run.RunIds;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.store.HadoopDirectory;
import org.quorumsgd.training.plan.PlannedRun;
import org.quorumsgd.training.session.KeptRuns;
import org.quorumsgd.training.session.RunLauncher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows a running batch for its page in Spark's UI. It compares the runs' files, as the report does, so the page also has the runs of earlier
 * attempts. Nothing that fails here disturbs the training.
 */
final class BatchFollower {
    private static final Logger LOG = LoggerFactory.getLogger(BatchFollower.class);

    /** The longest list on the page, which bounds its size. The report has the rest. */
    private static final int MOST_LISTED = 200;

    private static final long SHORTEST_PAUSE_MILLIS = 2_000;

    /** A pause is so many times as long as the update before it. */
    private static final int PAUSE_FACTOR = 10;

    /** The event log gets an update whenever the batch is a tenth older, within these limits. */
    private static final long SHORTEST_LOG_MILLIS = 30_000;

    private static final long LONGEST_LOG_MILLIS = 300_000;

    /** A file system that hangs must not keep the batch from ending. */
    private static final long LONGEST_WAIT_MILLIS = 20_000;

    /** What a run's files said while it was in a state. */
    private record Reading(BatchRun state, Optional<RunResult> result) {}

    private final SparkContext context;
    private final BatchRequest request;
    private final HadoopDirectory directory;
    private final BatchCommands commands;
    private final long begin = System.nanoTime();
    private final Map<String, BatchRun> states = new ConcurrentHashMap<>();
    private final Set<String> withPage = ConcurrentHashMap.newKeySet();
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Thread thread = new Thread(this::follow, "quorum-batch-page");
    private final int toDo;

    // Only one thread at a time updates the page.
    private final Map<String, Reading> readings = new HashMap<>();
    private final ComparisonPage page =
            new ComparisonPage(MOST_LISTED, run -> withPage.contains(run.id()) ? run.id() : null);
    private @Nullable Map<String, RunResult> ofEarlierGrids;
    private Optional<EarlierNights> lastNights = Optional.empty();
    private int begunAtLastNights = -1;

    /** @param before how all runs stand; those that have no status are to do */
    BatchFollower(
            SparkContext context,
            BatchRequest request,
            HadoopDirectory directory,
            BatchCommands commands,
            Collection<BatchResult> before) {
        this.context = context;
        this.request = request;
        this.directory = directory;
        this.commands = commands;
        this.toDo =
                (int) before.stream().filter(result -> result.status() == null).count();
        before.forEach(this::returned);
        thread.setDaemon(true);
    }

    /** @param kept the runs that an earlier attempt has ended */
    void start(RunLauncher launcher, List<PlannedRun> kept) {
        if (context.ui().isDefined() || context.eventLogger().isDefined()) {
            KeptRuns pages = new KeptRuns(launcher, kept);
            kept.stream()
                    .takeWhile(any -> !launcher.interruption().requested())
                    .filter(pages::recall)
                    .map(PlannedRun::id)
                    .forEach(withPage::add);
        }
        thread.start();
    }

    void running(Batch.Run run) {
        if (!run.configuration().simulates()) { // which has no page in the tab
            withPage.add(run.label());
        }
        set(run, ComparedRun.RUNNING, null);
    }

    /** Takes in a run that is not running. It waits, unless it has come to an end. */
    void returned(BatchResult result) {
        if (result.status() == null) {
            set(result.run(), ComparedRun.WAITING, null);
        } else if (result.is(RunStatus.INTERRUPTED)) {
            set(result.run(), ComparedRun.WAITING, "Waits in its checkpoint");
        } else {
            ended(result);
        }
    }

    void ended(BatchResult result) {
        set(result.run(), result.statusText(), result.failure());
    }

    private void set(Batch.Run run, String status, @Nullable String reason) {
        states.put(
                run.label(),
                new BatchRun(
                        run.label(),
                        null,
                        run.group(),
                        status,
                        reason == null ? null : Secrets.masked(reason),
                        Map.of(),
                        null));
    }

    private void follow() {
        long logged = -LONGEST_LOG_MILLIS;
        long pause = 0;
        try {
            while (!closing.await(pause, TimeUnit.MILLISECONDS)) {
                long now = millis();
                boolean logs = now - logged >= Math.max(SHORTEST_LOG_MILLIS, Math.min(LONGEST_LOG_MILLIS, now / 10));
                if (logs || context.ui().isDefined()) {
                    try {
                        post(false, logs);
                        logged = logs ? now : logged;
                    } catch (IOException | RuntimeException e) { // a run may be replacing its files
                        LOG.debug("The page of {} is not updated this time", request.id(), e);
                    }
                }
                pause = Math.max(SHORTEST_PAUSE_MILLIS, PAUSE_FACTOR * (millis() - now));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private long millis() {
        return (System.nanoTime() - begin) / 1_000_000;
    }

    private Comparison post(boolean ended, boolean logs) throws IOException {
        List<BatchRun> table = request.batch().runs().stream()
                .map(run -> Objects.requireNonNull(states.get(run.label())))
                .toList();
        Map<String, RunResult> results = new LinkedHashMap<>(ofEarlierGrids());
        for (BatchRun state : table) {
            result(state).ifPresent(result -> results.put(state.run(), result));
        }
        String name = request.batch().runs().get(0).configuration().value(Keys.NAME);
        Comparison comparison = Comparison.of(ComparedRun.ofBatch(name, table, results), commands);
        Optional<EarlierNights> nights = ended ? Nights.of(directory) : changedSettings(table, results.size());
        String json = page.text(request.id(), comparison, nights.orElse(null));
        context.listenerBus()
                .post(new BatchUpdated(
                        request.id(),
                        Secrets.masked(Report.pathIn(directory)),
                        millis() / 1e3,
                        toDo,
                        ended,
                        json,
                        logs));
        return comparison;
    }

    /** This reads manifests of two nights, so it is repeated only when a quarter more runs have begun. */
    private Optional<EarlierNights> changedSettings(List<BatchRun> table, int begun) throws IOException {
        if (request.night().isPresent() && 4 * begun > 5 * begunAtLastNights) {
            lastNights = Optional.of(
                    Nights.soFar(RunIds.safe(request.name()), request.night().get(), directory, table));
            begunAtLastNights = begun;
        }
        return lastNights;
    }

    /** Reads a run's files again if it is running or has a new state. */
    @SuppressWarnings("ReferenceEquality") // a run that waits for the second time has an equal state
    private Optional<RunResult> result(BatchRun state) throws IOException {
        Reading reading = readings.get(state.run());
        if (reading == null || reading.state() != state || state.status().equals(ComparedRun.RUNNING)) {
            reading = new Reading(state, read(directory.subdirectory(state.run())));
            readings.put(state.run(), reading);
        }
        return reading.result();
    }

    private static Optional<RunResult> read(Directory run) throws IOException {
        try {
            return run.has(RunFiles.MANIFEST) ? Optional.of(RunResult.read(run)) : Optional.empty();
        } catch (InvalidInputException e) { // a damaged run is left out, and the report warns of it
            return Optional.empty();
        }
    }

    private Map<String, RunResult> ofEarlierGrids() throws IOException {
        if (ofEarlierGrids == null) {
            Map<String, RunResult> found = new LinkedHashMap<>();
            for (Directory run : directory.subdirectories()) {
                if (!states.containsKey(run.name())) {
                    read(run).ifPresent(result -> found.put(run.name(), result));
                }
            }
            ofEarlierGrids = found;
        }
        return ofEarlierGrids;
    }

    /** Posts the last state, and returns its comparison. The batch's table must have been written. */
    Optional<Comparison> end() throws InterruptedException {
        closing.countDown();
        thread.join(LONGEST_WAIT_MILLIS);
        if (thread.isAlive()) {
            return Optional.empty();
        }
        for (Batch.Run run : request.batch().runs()) {
            if (Set.of(ComparedRun.WAITING, ComparedRun.RUNNING)
                    .contains(Objects.requireNonNull(states.get(run.label())).status())) {
                ended(BatchResult.pending(run));
            }
        }
        try {
            return Optional.of(post(true, true));
        } catch (IOException | RuntimeException e) {
            LOG.warn("Spark's UI does not show the end of {}: {}", request.id(), e.toString());
            return Optional.empty();
        }
    }
}
