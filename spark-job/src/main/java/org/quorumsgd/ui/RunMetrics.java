package org.quorumsgd.ui;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.report.page.Alarm;
import org.quorumsgd.run.Column;
import org.quorumsgd.run.RoundsTable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The newest numbers of the application's runs as gauges of Spark's metrics system, and alarms as warnings in the log. Gauges
 * are those of the run that reported last; NaN where it has not measured a quantity. Their names are a contract.
 */
final class RunMetrics implements RunWatcher {
    private static final Logger LOG = LoggerFactory.getLogger(RunMetrics.class);

    private static final List<Column> GAUGES = List.of(
            RoundsTable.ROUND,
            RoundsTable.EPOCH,
            RoundsTable.TRAIN_LOSS,
            RoundsTable.VALIDATION_LOSS,
            RoundsTable.VALIDATION_ERROR,
            RoundsTable.TEST_LOSS,
            RoundsTable.TEST_ERROR,
            RoundsTable.SPREAD,
            RoundsTable.CENTER_QUORUM_DISTANCE,
            RoundsTable.GRADIENT_NORM,
            RoundsTable.LEARNING_RATE,
            RoundsTable.COUPLING_GAIN,
            RoundsTable.IMAGES_PER_SECOND,
            RoundsTable.SLOWEST_AGENT_SECONDS,
            RoundsTable.OVERHEAD_SECONDS,
            RoundsTable.MEAN_STALENESS,
            RoundsTable.LARGEST_STALENESS);

    private final ConcurrentMap<String, RunRow> running = new ConcurrentHashMap<>();
    private volatile @Nullable RunRow newest;

    /** Of each running run, the alarms whose beginning or end needs no further line, because it was logged or the run has warned of it. */
    private final ConcurrentMap<String, Set<Change>> reported = new ConcurrentHashMap<>();

    private record Change(Alarm.Kind kind, boolean begins) {}

    void register(MetricRegistry registry) {
        for (Column measure : GAUGES) {
            gauge(registry, measure.name(), run -> run.latest(measure));
        }
        gauge(registry, "rounds_planned", RunRow::rounds);
        gauge(registry, "agents", RunRow::agents);
        gauge(registry, "spread_bound", run -> run.spreadBound() > 0 ? run.spreadBound() : Double.NaN);
        registry.register("runs_running", (Gauge<Integer>) running::size);
        registry.register("alarms", (Gauge<Long>) () -> running.values().stream()
                .flatMap(run -> run.alarms().stream())
                .filter(Alarm::lasts)
                .count());
    }

    private void gauge(MetricRegistry registry, String name, ToDoubleFunction<RunRow> value) {
        registry.register(name, (Gauge<Double>) () -> {
            RunRow run = newest;
            return run == null ? Double.NaN : value.applyAsDouble(run);
        });
    }

    @Override
    public void changed(RunRow run) {
        if (run.status().equals(RunRow.RUNNING)) {
            running.put(run.runId(), run);
        } else {
            running.remove(run.runId());
            reported.remove(run.runId());
        }
        newest = run;
    }

    @Override
    public void warned(String runId, String text) {
        if (text.startsWith(Alarm.LOST_SYNCHRONY)) {
            reported(runId).add(new Change(Alarm.Kind.DESYNCHRONIZED, true));
        }
    }

    private Set<Change> reported(String runId) {
        return reported.computeIfAbsent(runId, any -> ConcurrentHashMap.newKeySet());
    }

    @Override
    public void changed(RunRow run, Alarm alarm) {
        if (alarm.kind() == Alarm.Kind.AGENT_STUCK || alarm.kind() == Alarm.Kind.SLOW_EXCHANGES) {
            return; // whoever waits for the agents has said so
        }
        if (!reported(run.runId()).add(new Change(alarm.kind(), alarm.lasts()))) {
            return;
        }
        String kind = alarm.kind().title().toLowerCase(Locale.ROOT);
        if (alarm.lasts()) {
            LOG.warn("{}: {} since round {}: {}", run.runId(), kind, alarm.from(), alarm.text());
        } else {
            LOG.warn("{}: no longer {} in round {}", run.runId(), kind, alarm.to());
        }
    }
}
