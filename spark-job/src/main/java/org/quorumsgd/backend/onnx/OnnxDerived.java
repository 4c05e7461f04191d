package org.quorumsgd.backend.onnx;

import static org.quorumsgd.backend.onnx.OnnxProto.Type.DOUBLE;
import static org.quorumsgd.backend.onnx.OnnxProto.Type.FLOAT;
import static org.quorumsgd.backend.onnx.OnnxProto.Type.INT64;

import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.model.features.Cell;
import org.quorumsgd.model.features.Code;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.Day;
import org.quorumsgd.model.features.Derived;
import org.quorumsgd.model.features.LabelStatistics;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.features.ShiftedNumber;

/**
 * {@link Derived} columns as nodes of an ONNX graph. A tensor of one value for each row has the shape [batch, 1].
 *
 * @param served the schema of a graph that takes doubles; null for one that takes a record of floats
 */
record OnnxDerived(
        OnnxGraph graph,
        Preprocessing preprocessing,
        @Nullable ServingSchema served) {
    /** @param values gives the part of the record that an earlier column has, by its index */
    String add(Derived derived, IntFunction<String> values) {
        if (derived instanceof ShiftedNumber shifted) {
            String distance = graph.apply(
                    "Sub", exact(shifted.source(), shifted.element(), values), graph.doubles(shifted.origin()));
            String nanUnlessFinite = graph.cast(graph.apply("Sub", distance, distance), FLOAT);
            return graph.apply(
                    "Add",
                    graph.clamp(graph.cast(distance, FLOAT), -ShiftedNumber.FURTHEST, ShiftedNumber.FURTHEST),
                    nanUnlessFinite);
        }
        if (derived instanceof Cell cell) {
            String x = graph.columns(values.apply(cell.source()), LongStream.of(cell.element()));
            String distance = graph.apply(
                    "Floor",
                    graph.apply(
                            "Mul", graph.apply("Sub", x, graph.floats(cell.origin())), graph.floats(cell.density())));
            String middle = graph.floats(Cell.MIDDLE);
            return graph.apply(
                    "Where",
                    graph.apply("Less", graph.apply("Abs", distance), middle),
                    graph.apply("Add", distance, middle),
                    graph.floats(Column.UNSEEN));
        }
        if (derived instanceof Day day) {
            String index =
                    graph.apply("Sub", graph.apply("Floor", values.apply(day.source())), graph.floats(day.first()));
            String isKnown = graph.apply(
                    "And",
                    graph.apply("Less", graph.floats(-1), index),
                    graph.apply(
                            "Less",
                            index,
                            graph.floats(day.column().categories().size())));
            return graph.apply("Where", isKnown, index, graph.floats(Column.UNSEEN));
        }
        return derived instanceof Code code
                ? index(code, exact(code.source(), code.element(), values))
                : statistics((LabelStatistics) derived, values);
    }

    private String exact(int source, int element, IntFunction<String> values) {
        Column column = preprocessing.columns().get(source);
        if (served == null) {
            return graph.cast(graph.columns(values.apply(source), LongStream.of(element)), DOUBLE);
        }
        return column.isArray()
                ? graph.columns(served.input(column), LongStream.of(element))
                : graph.apply("Unsqueeze", served.input(column), graph.whole(1));
    }

    /** Codes that are one float count as unseen in a graph that takes floats. */
    private String index(Code code, String x) {
        Map<Long, Integer> indices = new TreeMap<>();
        for (int i = 0; i < code.keys().length; i++) {
            long key = code.keys()[i];
            indices.merge(
                    served != null || Code.isFraction(key) ? key : Code.key((float) key),
                    code.indices()[i],
                    (one, other) -> (int) Column.UNSEEN);
        }
        String keys = Optional.ofNullable(served)
                .flatMap(schema -> schema.codeInput(preprocessing.columns().get(code.source())))
                .map(name -> graph.apply("Unsqueeze", graph.input(name, INT64), graph.whole(1)))
                .orElseGet(() -> key(x));
        String found = graph.encode(
                keys,
                indices.keySet().stream().mapToLong(Long::longValue).toArray(),
                indices.values().stream().mapToLong(Integer::longValue).toArray(),
                (long) Column.UNSEEN);
        return graph.apply(
                "Where", graph.missing(graph.cast(x, FLOAT)), graph.floats(Double.NaN), graph.cast(found, FLOAT));
    }

    /** See {@link Code#key}. */
    private String key(String x) {
        String millionths = whole(graph.apply(
                "Round", graph.apply("Mul", graph.cast(graph.cast(x, FLOAT), DOUBLE), graph.doubles(Code.MILLION))));
        return graph.apply(
                "Where",
                graph.apply("Equal", x, graph.apply("Round", x)),
                whole(x),
                graph.apply("Add", millionths, graph.whole(Code.FRACTIONS)));
    }

    private String whole(String x) {
        return graph.cast(
                graph.apply("Min", graph.apply("Max", x, graph.doubles(-Code.LARGEST)), graph.doubles(Code.LARGEST)),
                INT64);
    }

    /** An unseen category gets a digit that no key has, and an unknown key the last row of the table, which is 0. */
    private String statistics(LabelStatistics statistics, IntFunction<String> values) {
        String key = graph.whole(0);
        for (int source : statistics.sources()) {
            String index = values.apply(source);
            String digit = graph.apply(
                    "Where",
                    graph.apply("Less", index, graph.floats(0)),
                    graph.floats(LabelStatistics.BASE - 1),
                    graph.apply("Add", index, graph.floats(1)));
            key = graph.apply(
                    "Add",
                    graph.apply("Mul", key, graph.whole(LabelStatistics.BASE)),
                    graph.cast(graph.apply("Where", graph.apply("IsNaN", index), graph.floats(0), digit), INT64));
        }
        int rows = statistics.keys().length;
        int width = statistics.column().numbers();
        String table = graph.constant(
                "statistics_" + statistics.sources(),
                Arrays.copyOf(statistics.values(), (rows + 1) * width),
                rows + 1L,
                width);
        String row =
                graph.encode(key, statistics.keys(), LongStream.range(0, rows).toArray(), rows);
        return graph.apply("Gather", table, graph.apply("Squeeze", row, graph.whole(1)));
    }
}
