package org.quorumsgd.report;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.report.page.Alarm;
import org.quorumsgd.report.page.AlarmRules;
import org.quorumsgd.report.page.KeptRounds;
import org.quorumsgd.report.page.LayerSeries;
import org.quorumsgd.report.page.OwnSeries;
import org.quorumsgd.report.page.TableRound;
import org.quorumsgd.run.AgentsTable;
import org.quorumsgd.run.Column;
import org.quorumsgd.run.EvaluationReport;
import org.quorumsgd.run.Forecast;
import org.quorumsgd.run.LayersTable;
import org.quorumsgd.run.MetricsTable;
import org.quorumsgd.run.OrderTable;
import org.quorumsgd.run.RoundsTable;
import org.quorumsgd.run.Row;
import org.quorumsgd.run.StalenessTable;
import org.quorumsgd.run.Summary;

/**
 * A run with as many of its rounds as a page can show.
 *
 * @param logged how many rounds its table has
 * @param rounds those that are kept, in their order
 * @param last the newest, in their order
 * @param layers rows of the newest round in layers.csv
 * @param layerSeries those of some rounds
 * @param order of the commits, where it was recorded
 * @param staleness of the commits of agents in their own time
 * @param alarms in the order in which they began
 * @param own the model's own metrics in the kept rounds
 */
record RunDetails(
        RunFacts facts,
        @Nullable Forecast forecast,
        @Nullable EvaluationReport evaluation,
        long logged,
        List<Row> rounds,
        List<Row> last,
        AgentsDigest agents,
        List<Row> layers,
        LayerSeries layerSeries,
        OrderDigest order,
        StalenessDigest staleness,
        List<Alarm> alarms,
        OwnSeries own) {
    /** At most twice as many points as a chart has pixels on a usual screen; the page stays below 600 KB. */
    static final int KEPT = 1_000;

    private static final int LAST = 30;

    static RunDetails read(RunFiles files, RunFacts facts) {
        Forecast forecast = files.forecast();
        Double given = forecast == null ? null : forecast.spreadBound();
        double bound = given == null ? Double.NaN : given;
        AlarmRules rules = new AlarmRules();
        KeptRounds<TableRound> kept = new KeptRounds<>(TableRound.MEASURES.size(), KEPT);
        Deque<Row> last = new ArrayDeque<>();
        long[] logged = {0};
        files.forEach(RoundsTable.SCHEMA, row -> {
            logged[0]++;
            kept.add(new TableRound(row));
            rules.completed(AlarmRules.Round.of(row), facts.manifest().agents(), bound);
            last.addLast(row);
            if (last.size() > LAST) {
                last.removeFirst();
            }
        });
        List<TableRound> rounds = kept.rows();
        // Where a mean is extreme says nothing of the agents.
        Set<Long> columns = KeptRounds.thin(rounds, 0, AgentsDigest.COLUMNS).stream()
                .map(TableRound::round)
                .collect(Collectors.toSet());
        AgentsDigest agents = new AgentsDigest(columns);
        files.forEach(AgentsTable.SCHEMA, agents::add);
        List<Row> layers = new ArrayList<>();
        LayerSeries layerSeries = new LayerSeries();
        files.forEach(LayersTable.SCHEMA, row -> {
            if (!layers.isEmpty() && layers.get(0).whole(LayersTable.ROUND) != row.whole(LayersTable.ROUND)) {
                addRound(layers, columns, layerSeries);
                layers.clear();
            }
            layers.add(row);
        });
        addRound(layers, columns, layerSeries);
        OrderDigest order = new OrderDigest();
        files.forEach(OrderTable.SCHEMA, order::add);
        StalenessDigest staleness = new StalenessDigest();
        files.forEach(StalenessTable.SCHEMA, staleness::add);
        Set<Long> shown = rounds.stream().map(TableRound::round).collect(Collectors.toSet());
        OwnSeries own = new OwnSeries();
        files.forEach(MetricsTable.SCHEMA, row -> {
            if (shown.contains(row.whole(MetricsTable.ROUND))) {
                own.add(
                        row.whole(MetricsTable.ROUND),
                        Objects.requireNonNullElse(row.text(MetricsTable.NAME), ""),
                        row.number(MetricsTable.VALUE));
            }
        });
        return new RunDetails(
                facts,
                forecast,
                files.evaluation(),
                logged[0],
                rounds.stream().map(TableRound::row).toList(),
                List.copyOf(last),
                agents,
                List.copyOf(layers),
                layerSeries,
                order,
                staleness,
                rules.alarms(),
                own);
    }

    private static void addRound(List<Row> layers, Set<Long> wanted, LayerSeries series) {
        if (!layers.isEmpty() && wanted.contains(layers.get(0).whole(LayersTable.ROUND))) {
            series.add(
                    layers.get(0).whole(LayersTable.ROUND),
                    LayerSeries.Round.of(
                            layers.stream()
                                    .map(row -> String.valueOf(row.text(LayersTable.BLOCK)))
                                    .toList(),
                            layers.stream()
                                    .map(row -> row.number(LayersTable.SPREAD))
                                    .toList()));
        }
    }

    /** Whether agents went in their own time. */
    boolean isOnClock() {
        return !Double.isNaN(latest(RoundsTable.MEAN_STALENESS));
    }

    /** Bound (22), null where there is none. */
    @Nullable
    Double spreadBound() {
        return forecast == null ? null : forecast.spreadBound();
    }

    /** The value of the whole run or of its delivered model where the summary has one, otherwise the newest; NaN where there is none. */
    double latest(Column measure) {
        Summary summary = facts.summary();
        Double ofRun = summary == null ? null : summary.finalValues().get(measure);
        if (ofRun != null) {
            return ofRun;
        }
        for (int at = rounds.size() - 1; at >= 0; at--) {
            if (rounds.get(at).isMeasured(measure)) {
                return rounds.get(at).number(measure);
            }
        }
        return Double.NaN;
    }
}
