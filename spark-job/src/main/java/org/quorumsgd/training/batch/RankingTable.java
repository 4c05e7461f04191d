package org.quorumsgd.training.batch;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.quorumsgd.config.PlainLine;
import org.quorumsgd.report.Comparison;
import org.quorumsgd.report.Ranking;
import org.quorumsgd.report.Sample;
import org.quorumsgd.report.SeedGroup;
import org.quorumsgd.run.Column;
import org.quorumsgd.run.RoundsTable;

/** The rankings of a batch as tables for the console: one line for each configuration, with means over its seeds. */
final class RankingTable {
    /** Below this a fixed number of decimals shows too little. */
    private static final double SMALL = 0.01;

    /** The columns that follow the ranking's own metric. */
    private static final List<Column> FURTHER =
            List.of(RoundsTable.TEST_ERROR, RoundsTable.TEST_LOSS, RoundsTable.SPREAD);

    private RankingTable() {}

    static List<String> lines(Comparison comparison) {
        List<String> lines =
                new ArrayList<>(List.of("Mean ± standard deviation over the seeds, of the runs that are done"));
        for (Ranking ranking : comparison.rankings()) {
            if (!ranking.data().isEmpty()) {
                lines.add(PlainLine.of("On " + ranking.data()));
            }
            lines.addAll(table(ranking).lines());
        }
        return lines;
    }

    private static TextTable table(Ranking ranking) {
        List<SeedGroup> groups = ranking.groups();
        Map<String, List<String>> columns = new LinkedHashMap<>();
        columns.put("configuration", groups.stream().map(SeedGroup::name).toList());
        columns.put(
                "rank",
                IntStream.range(0, groups.size())
                        .mapToObj(at -> Objects.toString(ranking.rank(at), TextTable.NONE))
                        .toList());
        columns.put("runs", groups.stream().map(RankingTable::count).toList());
        List<Sample> ranked = samples(groups, ranking.metric().key());
        columns.put(ranking.metric().name(), means(ranked));
        columns.put("min .. max", ranges(ranked));
        FURTHER.forEach(column -> columns.put(column.name().replace('_', ' '), means(samples(groups, column.name()))));
        TextTable table = new TextTable(columns.keySet().toArray(String[]::new));
        for (int at = 0; at < groups.size(); at++) {
            int row = at;
            table.add(columns.values().stream().map(cells -> cells.get(row)).toArray(String[]::new));
        }
        return table;
    }

    private static List<Sample> samples(List<SeedGroup> groups, String metric) {
        return groups.stream().map(group -> group.results(metric)).toList();
    }

    private static String count(SeedGroup group) {
        long done = group.results();
        return (done == group.runs().size() ? "" : done + " of ") + group.runs().size();
    }

    private static List<String> means(List<Sample> samples) {
        String format = format(samples);
        return samples.stream()
                .map(sample -> switch (sample.size()) {
                    case 0 -> TextTable.NONE;
                    case 1 -> String.format(Locale.ROOT, format, sample.mean());
                    default ->
                        String.format(Locale.ROOT, format + " ± " + format, sample.mean(), sample.standardDeviation());
                })
                .toList();
    }

    private static List<String> ranges(List<Sample> samples) {
        String format = format(samples);
        return samples.stream()
                .map(sample -> sample.size() < 2
                        ? TextTable.NONE
                        : String.format(Locale.ROOT, format + " .. " + format, sample.lowest(), sample.highest()))
                .toList();
    }

    /** All numbers of a column get the same decimals, to be compared at a glance. */
    private static String format(List<Sample> samples) {
        return samples.stream()
                        .filter(sample -> sample.size() > 0)
                        .mapToDouble(sample -> Math.abs(sample.mean()))
                        .allMatch(mean -> mean == 0 || (mean >= SMALL && mean < 1 / SMALL))
                ? "%.4f"
                : "%.3e";
    }
}
