package org.quorumsgd.training.session;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.quorumsgd.event.RoundCompleted;
import org.quorumsgd.report.page.KeptRounds;
import org.quorumsgd.report.page.TableRound;
import org.quorumsgd.run.AgentsTable;
import org.quorumsgd.run.LayersTable;
import org.quorumsgd.run.MetricsTable;
import org.quorumsgd.run.RoundsTable;
import org.quorumsgd.run.Row;
import org.quorumsgd.run.TableSchema;

/** Makes the events of rounds that another application has trained, from the rows that it has written. */
final class RecalledRounds {
    /** As many as a report draws. */
    static final int MOST = 1_000;

    /** The tables of a run's directory or checkpoint. */
    @FunctionalInterface
    interface Tables {
        void forEach(TableSchema schema, Consumer<Row> consumer) throws IOException;
    }

    private RecalledRounds() {}

    /** Returns the events of about so many evenly spaced rounds, with their evaluations. A choice of extreme ones would raise false alarms. */
    static List<RoundCompleted> of(String runId, Tables tables, int most) throws IOException {
        KeptRounds<TableRound> kept = new KeptRounds<>(0, most);
        tables.forEach(RoundsTable.SCHEMA, row -> kept.add(new TableRound(row)));
        Map<Long, List<Row>> details = new HashMap<>();
        kept.rows().forEach(round -> details.put(round.round(), new ArrayList<>()));
        for (TableSchema schema : List.of(AgentsTable.SCHEMA, LayersTable.SCHEMA, MetricsTable.SCHEMA)) {
            tables.forEach(schema, row -> {
                List<Row> rows = details.get(row.whole(schema.columns().get(0)));
                if (rows != null) {
                    rows.add(row);
                }
            });
        }
        return kept.rows().stream()
                .map(round -> event(runId, round.row(), details.getOrDefault(round.round(), List.of())))
                .toList();
    }

    private static RoundCompleted event(String runId, Row round, List<Row> details) {
        List<Row> agents = of(AgentsTable.SCHEMA, details);
        double slowestStep = agents.stream()
                .mapToDouble(agent -> agent.number(AgentsTable.STEP_SECONDS))
                .max()
                .orElse(Double.NaN);
        double steps = round.number(RoundsTable.SLOWEST_AGENT_SECONDS) / slowestStep;
        Map<String, Double> own = new LinkedHashMap<>();
        of(MetricsTable.SCHEMA, details)
                .forEach(row -> own.put(String.valueOf(row.text(MetricsTable.NAME)), row.number(MetricsTable.VALUE)));
        return RoundCompleted.of(
                        runId,
                        round,
                        agents.stream().map(agent -> agent(agent, steps)).toList(),
                        of(LayersTable.SCHEMA, details).stream()
                                .map(row -> new RoundCompleted.Layer(
                                        String.valueOf(row.text(LayersTable.BLOCK)), row.number(LayersTable.SPREAD)))
                                .toList())
                .withOwnMetrics(own);
    }

    private static List<Row> of(TableSchema schema, List<Row> rows) {
        return rows.stream().filter(row -> row.schema().equals(schema)).toList();
    }

    private static RoundCompleted.Agent agent(Row row, double steps) {
        return new RoundCompleted.Agent(
                (int) row.whole(AgentsTable.AGENT),
                String.valueOf(row.text(AgentsTable.HOST)),
                row.text(AgentsTable.DEVICE),
                row.number(AgentsTable.TRAIN_LOSS),
                row.number(AgentsTable.DISTANCE_TO_CENTER),
                row.number(AgentsTable.GRADIENT_NORM),
                steps * row.number(AgentsTable.STEP_SECONDS),
                row.number(AgentsTable.LEARNING_RATE),
                row.number(AgentsTable.COUPLING_GAIN),
                row.number(AgentsTable.VALIDATION_LOSS),
                row.number(AgentsTable.STALENESS));
    }
}
