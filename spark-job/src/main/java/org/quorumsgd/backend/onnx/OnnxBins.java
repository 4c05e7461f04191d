package org.quorumsgd.backend.onnx;

import static org.quorumsgd.backend.onnx.OnnxProto.Type.FLOAT;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.function.UnaryOperator;
import org.quorumsgd.model.features.BinnedNumber;
import org.quorumsgd.model.features.CalendarPart;

/**
 * The features of {@link BinnedNumber}s as nodes of an ONNX graph. Each example gets a value for every bin, point and gap, so all examples
 * have the same indices and their embedding is one matrix product.
 */
final class OnnxBins {
    private final OnnxGraph graph;
    private final List<String> values = new ArrayList<>();
    private final List<Integer> indices = new ArrayList<>();

    /** The tensors of the columns that wait for {@link #flush}, their total width, and their numbers. */
    private final List<String> columns = new ArrayList<>();

    private int width;
    private final List<Waiting> waiting = new ArrayList<>();

    /** A number, its place in the joined columns, and the index of its first feature among the shared lookups. */
    private record Waiting(BinnedNumber binned, int place, int first) {}

    /**
     * One sparse feature.
     *
     * @param number which of the waiting numbers it belongs to
     * @param index its index among the shared lookups
     * @param position which of that number's bins or points it is
     */
    private record Feature(int number, int index, BinnedNumber binned, int position) {
        float edge(int step) {
            return binned.edges()[position + step];
        }
    }

    OnnxBins(OnnxGraph graph) {
        this.graph = graph;
    }

    /**
     * Notes a column. Many columns share their nodes, because for a few rows a node costs more than its arithmetic.
     *
     * @param column the column's numbers, [batch, numbers]
     * @param first the index of its first feature among the shared lookups
     */
    void add(String column, int numbers, List<BinnedNumber> binned, int first) {
        int index = first;
        for (BinnedNumber number : binned) {
            waiting.add(new Waiting(number, width + number.index(), index));
            index += number.lookups();
        }
        columns.add(column);
        width += numbers;
    }

    /** Adds the sparse features of the noted columns, if any. Returns (x - median) / scale of each binned number, and 0 where x is missing. */
    Optional<String> flush() {
        if (waiting.isEmpty()) {
            return Optional.empty();
        }
        String scaled = features(
                graph.concat(columns), waiting.stream().map(Waiting::binned).toList());
        columns.clear();
        waiting.clear();
        width = 0;
        return Optional.of(scaled);
    }

    private String features(String column, List<BinnedNumber> binned) {
        List<Feature> bins = new ArrayList<>();
        List<Feature> points = new ArrayList<>();
        List<Feature> gaps = new ArrayList<>();
        for (int i = 0; i < binned.size(); i++) {
            int index = waiting.get(i).first();
            BinnedNumber number = binned.get(i);
            for (int j = 0; j < number.bins(); j++) {
                bins.add(new Feature(i, index++, number, j));
            }
            for (int j = 0; j < number.points().length; j++) {
                points.add(new Feature(i, index++, number, j));
            }
            if (number.gaps()) {
                gaps.add(new Feature(i, index++, number, 0));
            }
        }
        String x = numbers(column, binned);
        add(x, bins, each -> shares(each, bins));
        add(
                x,
                points,
                each -> graph.cast(
                        graph.apply(
                                "Equal",
                                each,
                                floats(points, point -> point.binned().points()[point.position()])),
                        FLOAT));
        add(x, gaps, each -> graph.cast(graph.missing(each), FLOAT));
        String median = floats(binned, BinnedNumber::median);
        String imputed = graph.apply("Where", graph.missing(x), median, x);
        if (binned.stream().anyMatch(BinnedNumber::bounded)) {
            String least = floats(binned, number -> number.bounded() ? number.edges()[0] : -Float.MAX_VALUE);
            String most = floats(binned, number -> number.bounded() ? number.edges()[number.bins()] : Float.MAX_VALUE);
            imputed = graph.apply("Min", graph.apply("Max", imputed, least), most);
        }
        return graph.apply("Div", graph.apply("Sub", imputed, median), floats(binned, BinnedNumber::scale));
    }

    /** Returns the sparse features of all columns, if there are any. */
    Optional<OnnxInputs.Entries> lookups() {
        return values.isEmpty()
                ? Optional.empty()
                : Optional.of(new OnnxInputs.Entries(
                        graph.whole(
                                indices.stream().mapToLong(Integer::longValue).toArray()),
                        graph.concat(values)));
    }

    /** Selects the numbers; neighbors that are the same calendar part share their nodes. */
    private String numbers(String column, List<BinnedNumber> binned) {
        List<String> runs = new ArrayList<>();
        int begin = 0;
        for (int end = 1; end <= binned.size(); end++) {
            CalendarPart part = binned.get(begin).part();
            if (end == binned.size() || binned.get(end).part() != part) {
                String run = graph.columns(
                        column, waiting.subList(begin, end).stream().mapToLong(Waiting::place));
                runs.add(OnnxCalendar.part(graph, run, part));
                begin = end;
            }
        }
        return graph.concat(runs);
    }

    /** @param value computes the features from a matrix that has, for each of them, the number that it belongs to */
    private void add(String numbers, List<Feature> features, UnaryOperator<String> value) {
        if (!features.isEmpty()) {
            values.add(value.apply(graph.columns(numbers, features.stream().mapToLong(Feature::number))));
            features.forEach(feature -> indices.add(feature.index()));
        }
    }

    private String shares(String x, List<Feature> bins) {
        String above = graph.apply("Sub", x, floats(bins, bin -> bin.edge(0)));
        String share =
                graph.clamp(graph.apply("Div", above, floats(bins, bin -> (double) bin.edge(1) - bin.edge(0))), 0, 1);
        String centered = graph.apply(
                "Sub", share, floats(bins, bin -> bin.position() < bin.binned().origin() ? 1 : 0));
        return graph.apply("Where", graph.missing(x), graph.floats(0), centered);
    }

    private <T> String floats(List<T> items, ToDoubleFunction<T> value) {
        return graph.floats(items.stream().mapToDouble(value).toArray());
    }
}
