package org.quorumsgd.report.export;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.quorumsgd.report.Sweep;
import org.quorumsgd.run.Column;
import org.quorumsgd.run.Row;
import org.quorumsgd.run.TableSchema;

/** {@code sweep.csv}: the points of the report's plot over the swept parameters, whose values are text as in {@code summary.csv}. */
record SweepTable(Sweep sweep) {
    static final String NAME = "sweep";

    private static final Column MEAN = number("result_mean", "the mean of the ranking's metric over the seeds");
    private static final Column LOWEST = number("result_min", "its lowest value");
    private static final Column HIGHEST = number("result_max", "its highest value");
    private static final Column SPREAD = number("spread_mean", "the mean of the final spread");
    private static final Column DIVERGED = number("diverged_share", "the share of the seeds that have diverged");
    private static final Column STABILITY = number("stability_ratio", "theory predicts a divergence from 1 on");
    private static final List<Column> RESULTS = List.of(MEAN, LOWEST, HIGHEST, SPREAD, DIVERGED, STABILITY);

    private static Column number(String name, String text) {
        return new Column(name, "", Column.Type.DOUBLE, text);
    }

    /** Returns whether a header is that of such a table, whatever its parameters. */
    static boolean hasHeader(List<String> columns) {
        return columns.containsAll(RESULTS.stream().map(Column::name).toList());
    }

    private List<Column> parameters() {
        return sweep.axes().stream()
                .filter(axis ->
                        RESULTS.stream().noneMatch(column -> column.name().equals(axis.name())))
                .map(axis -> new Column(axis.name(), "", Column.Type.STRING, "the value of the parameter"))
                .toList();
    }

    TableSchema schema() {
        return TableSchema.of(
                NAME, Stream.concat(parameters().stream(), RESULTS.stream()).toList());
    }

    /** @param schema the result of {@link #schema} */
    List<Row> rows(TableSchema schema) {
        List<Column> parameters = schema.columns().stream()
                .filter(column -> !RESULTS.contains(column))
                .toList();
        return sweep.points().stream()
                .map(point -> {
                    Row row = schema.row();
                    parameters.forEach(column -> row.set(column, point.value(column.name())));
                    Map.of(
                                    MEAN, point.result().mean(),
                                    LOWEST, point.result().lowest(),
                                    HIGHEST, point.result().highest(),
                                    SPREAD, point.spread().mean(),
                                    DIVERGED, point.diverged(),
                                    STABILITY, point.stability())
                            .forEach((column, value) -> {
                                if (!value.isNaN()) {
                                    row.set(column, value);
                                }
                            });
                    return row;
                })
                .toList();
    }
}
