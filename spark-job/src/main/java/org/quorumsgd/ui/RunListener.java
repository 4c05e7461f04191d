package org.quorumsgd.ui;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.spark.scheduler.SparkListener;
import org.apache.spark.scheduler.SparkListenerEvent;
import org.apache.spark.scheduler.SparkListenerJobEnd;
import org.apache.spark.scheduler.SparkListenerJobStart;
import org.apache.spark.scheduler.SparkListenerTaskEnd;
import org.apache.spark.scheduler.StageInfo;
import org.apache.spark.util.kvstore.KVStore;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.event.AgentsLate;
import org.quorumsgd.event.BatchUpdated;
import org.quorumsgd.event.RoundCompleted;
import org.quorumsgd.event.RunEnded;
import org.quorumsgd.event.RunForecast;
import org.quorumsgd.event.RunStarted;
import org.quorumsgd.event.RunSummarized;
import org.quorumsgd.event.RunWarned;
import org.quorumsgd.report.page.Alarm;
import org.quorumsgd.report.page.AlarmRules;
import org.quorumsgd.report.page.KeptRounds;
import org.quorumsgd.run.RoundsTable;
import scala.collection.JavaConverters;

/**
 * Writes the events of runs into Spark's store, as they happen or from the event log. A run keeps about {@link #RUN_CAPACITY}
 * rounds, fewer where many runs share an application, and none when {@link #RETAINED_RUNS} others have ended after it. Spark calls it from one thread.
 */
final class RunListener extends SparkListener {
    static final int RUN_CAPACITY = 2_000;
    static final int RETAINED_RUNS = 200;
    private static final int APPLICATION_CAPACITY = 40_000;

    /** How the engine describes the job of a round, and one that neither is a round nor judges: it saves, is a work on a clock, or does all for some agents. */
    private static final Pattern ROUND_JOB = Pattern.compile("round (\\d+)/\\d+$");

    private static final Pattern OTHER_JOB = Pattern.compile("(checkpoint|start|end|agent \\d+|agents [\\d, ]+)$");

    private static final class Known {
        private final KeptRounds<RoundRow> kept;
        private final AlarmRules rules = new AlarmRules();
        private final RoundClock clock = new RoundClock();
        private final Set<String> warnings = new LinkedHashSet<>();
        private RunRow run;

        Known(RunRow run, int capacity) {
            this.run = run;
            this.kept = new KeptRounds<>(Measures.ALL.size(), capacity);
        }
    }

    private final KVStore store;
    private final RunWatcher watcher;
    private final Map<String, Known> runs = new HashMap<>();
    /** The runs that have ended and still have their rounds, the oldest first. */
    private final Deque<Known> retained = new ArrayDeque<>();

    private final Map<Integer, Known> jobs = new HashMap<>();
    private final Map<Integer, Integer> jobOfStage = new HashMap<>();

    /** Reads a log. */
    RunListener(KVStore store) {
        this(store, RunWatcher.NOBODY);
    }

    RunListener(KVStore store, RunWatcher watcher) {
        this.store = store;
        this.watcher = watcher;
    }

    @Override
    public void onJobStart(SparkListenerJobStart start) {
        Properties properties = start.properties();
        Known known = properties == null ? null : runs.get(runOf(properties));
        if (known == null) {
            return;
        }
        String description = properties.getProperty("spark.job.description", "");
        Matcher round = ROUND_JOB.matcher(description);
        if (round.find()) {
            List<StageInfo> stages = JavaConverters.seqAsJavaList(start.stageInfos());
            known.clock.roundBegan(Long.parseLong(round.group(1)), start.jobId(), start.time());
            stages.forEach(stage -> jobOfStage.put(stage.stageId(), start.jobId()));
        } else if (!OTHER_JOB.matcher(description).find()) {
            known.clock.otherBegan(start.jobId(), start.time());
        } else {
            return;
        }
        jobs.put(start.jobId(), known);
    }

    /** Event logs of earlier versions name the run only in the job group. */
    private static @Nullable String runOf(Properties job) {
        return job.getProperty("quorum.run", job.getProperty("spark.jobGroup.id"));
    }

    @Override
    public void onTaskEnd(SparkListenerTaskEnd end) {
        Integer job = jobOfStage.get(end.stageId());
        if (job != null) {
            Known known = jobs.get(job);
            if (known != null) {
                known.clock.taskEnded(job, end);
            }
        }
    }

    @Override
    public void onJobEnd(SparkListenerJobEnd end) {
        Known known = jobs.remove(end.jobId());
        if (known == null) {
            return;
        }
        jobOfStage.values().removeIf(job -> job == end.jobId());
        known.clock.jobEnded(end.jobId(), end.time());
    }

    /** Logs may be of another version of the job: an event of a run that has not begun is passed over. */
    @Override
    public void onOtherEvent(SparkListenerEvent event) {
        if (event instanceof RunStarted started) {
            begin(started);
        } else if (event instanceof BatchUpdated batch) {
            BatchRow.of(batch).ifPresent(this::write);
        } else if (event instanceof RoundCompleted round) {
            complete(round, runs.get(round.runId()));
        } else if (event instanceof AgentsLate late) {
            Known known = runs.get(late.runId());
            if (known != null) {
                tell(known, known.rules.late(late.round(), late.sentence()));
            }
        } else if (event instanceof RunWarned warned) {
            Known known = runs.get(warned.runId());
            if (known != null && warned.text() != null && known.warnings.add(warned.text())) {
                write(new WarningsRow(warned.runId(), List.copyOf(known.warnings)));
                watcher.warned(warned.runId(), warned.text());
            }
        } else if (event instanceof RunForecast forecast) {
            Known known = runs.get(forecast.runId());
            if (known != null) {
                change(known, known.run.with(forecast));
            }
        } else if (event instanceof RunSummarized summarized) {
            Known known = runs.get(summarized.runId());
            if (known != null) {
                ResultRow result = ResultRow.of(summarized);
                write(result);
                result.readSummary().ifPresent(summary -> change(known, known.run.with(summary)));
            }
        } else if (event instanceof RunEnded ended) {
            Known known = runs.get(ended.runId());
            if (known != null) {
                change(known, known.run.ended(ended));
                retain(known);
            }
        }
    }

    private void begin(RunStarted started) {
        String id = started.runId();
        if (id == null) {
            return;
        }
        Known before = runs.get(id);
        long last = started.origin().resumptions().isEmpty()
                ? Long.MAX_VALUE
                : started.origin().lastRound();
        if (before != null) {
            retained.remove(before);
            write(new ResultRow(id, "", ""));
            if (before.run.isContinuedBy(started) && before.run.latest(RoundsTable.ROUND) <= last) {
                change(before, before.run.goingOn(started));
                return;
            }
        }
        RunRow run = RunRow.of(started, before == null ? runs.size() : before.run.order());
        int capacity = Math.min(RUN_CAPACITY, APPLICATION_CAPACITY / Math.min(RETAINED_RUNS, run.order() + 1));
        Known known = new Known(run, capacity);
        if (before != null) {
            takeOver(before, known, started, last);
        }
        runs.put(id, known);
        runs.values().forEach(other -> delete(other.kept.shrinkTo(capacity)));
        change(known, known.run);
    }

    /** A run that returns to a checkpoint keeps its warnings, and its rounds up to the last one of that. */
    private void takeOver(Known before, Known known, RunStarted started, long last) {
        String id = started.runId();
        boolean continues = before.run.isContinuedBy(started);
        if (continues) {
            known.warnings.addAll(before.warnings);
            known.run = known.run.withBound(before.run.spreadBound());
        }
        for (RoundRow row : before.kept.rows()) {
            if (continues && row.round() <= last) {
                add(known, row, before.run.hosts());
            } else {
                delete(List.of(row));
            }
        }
        write(new WarningsRow(id, List.copyOf(known.warnings)));
    }

    /** Of a run that is no longer retained, the line in the list of runs and the warnings are left. */
    private void retain(Known ended) {
        if (ended.run.isPaused() || retained.contains(ended)) {
            return;
        }
        retained.add(ended);
        if (retained.size() > RETAINED_RUNS) {
            Known oldest = retained.remove();
            String id = oldest.run.runId();
            delete(oldest.kept.rows());
            write(new ResultRow(id, "", ""));
            Known reduced = new Known(oldest.run, 1);
            reduced.warnings.addAll(oldest.warnings);
            reduced.warnings.add("The tab keeps the charts and results of the newest " + RETAINED_RUNS
                    + " runs. Those of this run are in its report.");
            write(new WarningsRow(id, List.copyOf(reduced.warnings)));
            runs.put(id, reduced);
        }
    }

    private void complete(RoundCompleted event, @Nullable Known known) {
        if (known == null) {
            return;
        }
        RoundTimes times = known.clock.split(event.round(), RoundRow.computeSeconds(event));
        RoundRow row = RoundRow.of(event, known.clock.jobOf(event.round()), times);
        write(row);
        List<Alarm> changes = add(known, row, RoundRow.hosts(event));
        change(known, known.run);
        if (row.round() > known.run.origin().lastRound()) { // the application that has trained a round has told of it
            changes.forEach(alarm -> watcher.changed(known.run, alarm));
        }
    }

    /** Returns the alarms that begin or end with the round. */
    private List<Alarm> add(Known known, RoundRow row, List<String> hosts) {
        delete(known.kept.add(row));
        known.run = known.run.after(row, hosts);
        List<Alarm> changes = known.rules.completed(row, known.run.agents(), known.run.spreadBound());
        known.run = changes.isEmpty() ? known.run : known.run.with(known.rules.alarms());
        return changes;
    }

    private void tell(Known known, List<Alarm> changes) {
        if (!changes.isEmpty()) {
            change(known, known.run.with(known.rules.alarms()));
            changes.forEach(alarm -> watcher.changed(known.run, alarm));
        }
    }

    private void change(Known known, RunRow run) {
        known.run = run;
        write(run);
        if (!run.origin().kept()) {
            watcher.changed(run);
        }
    }

    private void write(Object row) {
        try {
            store.write(row);
        } catch (Exception e) { // KVStore declares no narrower one
            throw new IllegalStateException(e);
        }
    }

    private void delete(Collection<RoundRow> rows) {
        try {
            for (RoundRow row : rows) {
                store.delete(RoundRow.class, row.key());
            }
        } catch (Exception e) { // KVStore declares no narrower one
            throw new IllegalStateException(e);
        }
    }
}
