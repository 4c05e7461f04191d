package org.quorumsgd.report.export;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.quorumsgd.report.Comparison;
import org.quorumsgd.report.Ranking;
import org.quorumsgd.report.Sample;
import org.quorumsgd.report.SeedGroup;
import org.quorumsgd.run.Column;
import org.quorumsgd.run.Row;
import org.quorumsgd.run.TableSchema;

/** {@code ranking.csv}: the comparison of the report, with one row for each configuration, the best of each data set first. */
final class RankingTable {
    private static final Column RUN =
            new Column(SummaryTable.RUN.name(), "", Column.Type.STRING, "the best run of the configuration");
    private static final Column GROUP =
            new Column(SummaryTable.GROUP.name(), "", Column.Type.STRING, "the configuration");
    private static final Column DATA =
            new Column("data", "", Column.Type.STRING, "its data set, if the runs had several");
    private static final Column RANK =
            new Column("rank", "", Column.Type.LONG, "its rank on that data set; empty if no run is done");
    private static final Column METRIC =
            new Column("metric", "", Column.Type.STRING, "what ranks the delivered models");
    private static final Column RUNS = new Column("runs", "", Column.Type.LONG, "the number of runs that are done");
    private static final Column MEAN = new Column("mean", "", Column.Type.DOUBLE, "the mean of the metric over them");
    private static final Column DEVIATION = new Column("std", "", Column.Type.DOUBLE, "its sample standard deviation");
    private static final Column LOWEST = new Column("min", "", Column.Type.DOUBLE, "its lowest value");
    private static final Column HIGHEST = new Column("max", "", Column.Type.DOUBLE, "its highest value");
    static final TableSchema SCHEMA =
            TableSchema.of("ranking", List.of(RUN, GROUP, DATA, RANK, METRIC, RUNS, MEAN, DEVIATION, LOWEST, HIGHEST));

    private RankingTable() {}

    static List<Row> rows(Comparison comparison, List<ExportedRun> runs) {
        Map<String, String> names =
                runs.stream().collect(Collectors.toMap(run -> run.facts().id(), ExportedRun::name));
        List<Row> rows = new ArrayList<>();
        for (Ranking ranking : comparison.rankings()) {
            for (int at = 0; at < ranking.groups().size(); at++) {
                SeedGroup group = ranking.groups().get(at);
                Sample results = group.results(ranking.metric().key());
                Row row = SCHEMA.row()
                        .set(GROUP, group.name())
                        .set(METRIC, ranking.metric().key())
                        .set(RUNS, results.size());
                if (!ranking.data().isEmpty()) {
                    row.set(DATA, ranking.data());
                }
                group.bestRun(ranking.metric())
                        .ifPresent(best -> row.set(RUN, names.getOrDefault(best.id(), best.id())));
                Integer rank = ranking.rank(at);
                if (rank != null) {
                    row.set(RANK, rank.longValue())
                            .set(MEAN, results.mean())
                            .set(LOWEST, results.lowest())
                            .set(HIGHEST, results.highest());
                }
                if (results.size() > 1) {
                    row.set(DEVIATION, results.standardDeviation());
                }
                rows.add(row);
            }
        }
        return rows;
    }
}
