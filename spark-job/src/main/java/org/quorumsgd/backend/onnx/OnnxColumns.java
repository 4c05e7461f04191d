package org.quorumsgd.backend.onnx;

import static org.quorumsgd.backend.onnx.OnnxProto.Type.FLOAT;
import static org.quorumsgd.backend.onnx.OnnxProto.Type.INT64;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.Derived;
import org.quorumsgd.model.features.ExactOffset;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.features.Transform;

/**
 * A {@link Preprocessing} as nodes of an ONNX graph; {@link FeatureWriter} is its counterpart in the JVM. The graph's input
 * {@value OnnxModel#INPUT} holds the first part of a record. Each column of text, keys or sparse vectors has the inputs {@code NAME.indices} and
 * {@code NAME.values}.
 */
final class OnnxColumns {
    /** A value beyond this limit is clipped to 3 anyway, and its square might overflow. */
    private static final double FAR = 1e9;

    private final OnnxGraph graph;
    private final List<String> dense = new ArrayList<>();
    private final Map<String, List<OnnxInputs.Entries>> sparse = new HashMap<>();
    private final OnnxBins bins;

    /** The shared lookups of categories and keys, each of shape [batch, entries]. */
    private final List<OnnxInputs.Entries> categories = new ArrayList<>();

    private Optional<String> offset = Optional.empty();

    private final Function<Column, String> inputName;

    private OnnxColumns(OnnxGraph graph, Function<Column, String> inputName) {
        this.graph = graph;
        this.inputName = inputName;
        this.bins = new OnnxBins(graph);
    }

    /** Declares the graph's inputs and adds the nodes that make the network's inputs of them. */
    static OnnxInputs features(OnnxGraph graph, Preprocessing preprocessing) {
        return features(graph, preprocessing, () -> graph.input(OnnxModel.INPUT, FLOAT, preprocessing.numbers()), null);
    }

    /**
     * Adds the nodes that make the network's inputs.
     *
     * @param record adds the first part of the records, [batch, numbers]; it is not called if that part is empty
     * @param served the schema of a served model, or null
     */
    static OnnxInputs features(
            OnnxGraph graph, Preprocessing preprocessing, Supplier<String> record, @Nullable ServingSchema served) {
        Function<Column, String> inputName = served == null ? Column::name : served::input;
        String any = preprocessing.numbers() > 0
                ? record.get()
                : inputName.apply(preprocessing.columns().get(0)) + ".values";
        OnnxColumns features = new OnnxColumns(graph, inputName);
        List<Supplier<String>> values = new ArrayList<>();
        long next = 0;
        for (Column column : preprocessing.columns()) {
            long first = next;
            values.add(() -> graph.columns(any, LongStream.range(first, first + column.numbers())));
            next += column.numbers();
        }
        for (Derived derived : preprocessing.derived()) {
            String tensor = new OnnxDerived(graph, preprocessing, served)
                    .add(derived, source -> values.get(source).get());
            values.add(() -> tensor);
        }
        List<Column> all = preprocessing.allColumns();
        int firstLookup = 0;
        for (int i = 0; i < all.size(); i++) {
            Column column = all.get(i);
            if (!(column.transform() instanceof Transform.Offset)
                    || ExactOffset.of(preprocessing).isEmpty()) {
                features.add(column, Preprocessing.ownInput(i), values.get(i), firstLookup);
            }
            firstLookup += column.transform().lookups();
        }
        return features.finish(any);
    }

    private void add(Column column, String ownInput, Supplier<String> ofRecord, int firstLookup) {
        column.transform().accept(new Transform.Visitor() {
            @Override
            public void visit(Transform.Entries entries) {
                OnnxInputs.Entries given = entries(inputName.apply(column), entries);
                if (entries.shared()) {
                    categories.add(new OnnxInputs.Entries(
                            graph.apply("Add", given.indices(), graph.whole(firstLookup)), given.values()));
                } else {
                    sparse.put(ownInput, List.of(given));
                }
            }

            @Override
            public void visit(Transform.Offset scaling) {
                String x = ofRecord.get();
                String finite = graph.apply("Where", graph.missing(x), graph.floats(Double.NaN), x);
                String centered = graph.apply(
                        "Sub",
                        scaling.logarithm() ? graph.apply("Log", finite) : finite,
                        graph.floats(scaling.center()));
                offset = Optional.of(graph.apply("Div", centered, graph.floats(scaling.scale())));
            }

            @Override
            public void visit(Transform.Standardize scaling) {
                if (scaling.denseFeatures() > 0) {
                    String values = ofRecord.get();
                    flushBins();
                    dense.add(standardized(values, scaling));
                }
            }

            /** NaN and -1 equal no index, so a missing or unseen value is none of the categories. */
            @Override
            public void visit(Transform.OneHot oneHot) {
                String values = ofRecord.get();
                String indices = graph.floats(
                        IntStream.range(0, oneHot.size()).asDoubleStream().toArray());
                flushBins();
                dense.add(graph.cast(graph.apply("Equal", values, indices), FLOAT));
            }

            @Override
            public void visit(Transform.Bins binning) {
                if (binning.denseFeatures() > 0) {
                    bins.add(ofRecord.get(), column.numbers(), binning.binned(), firstLookup);
                }
            }

            @Override
            public void visit(Transform.Lookup lookup) {
                if (lookup.embedded()) {
                    sparse.put(ownInput, List.of(lookup(ofRecord.get(), lookup, 0)));
                } else {
                    categories.add(lookup(ofRecord.get(), lookup, firstLookup));
                }
            }
        });
    }

    /** Precedes any other dense feature, to keep their order. */
    private void flushBins() {
        bins.flush().map(this::softClip).ifPresent(dense::add);
    }

    /** @param any a float input of the graph, which gives the size of the batch */
    private OnnxInputs finish(String any) {
        flushBins();
        List<OnnxInputs.Entries> lookups = new ArrayList<>();
        bins.lookups().ifPresent(lookups::add);
        if (!categories.isEmpty()) {
            lookups.add(new OnnxInputs.Entries(
                    graph.concat(
                            categories.stream().map(OnnxInputs.Entries::indices).toList()),
                    graph.concat(
                            categories.stream().map(OnnxInputs.Entries::values).toList())));
        }
        if (!lookups.isEmpty()) {
            sparse.put(Preprocessing.LOOKUPS, lookups);
        }
        if (dense.isEmpty()) {
            String counts = graph.apply("ReduceSum", graph.cast(graph.apply("IsNaN", any), FLOAT), graph.whole(1));
            dense.add(graph.apply("Mul", counts, graph.floats(0)));
        }
        return new OnnxInputs(graph.concat(dense), sparse, offset);
    }

    private String standardized(String values, Transform.Standardize scaling) {
        int length = scaling.mean().length;
        String mean = graph.floats(
                IntStream.range(0, length).mapToDouble(j -> scaling.mean()[j]).toArray());
        String deviation = graph.floats(IntStream.range(0, length)
                .mapToDouble(j -> scaling.deviation()[j] == 0 ? Double.POSITIVE_INFINITY : scaling.deviation()[j])
                .toArray());
        String imputed = graph.apply("Where", graph.missing(values), mean, values);
        return graph.apply("Div", graph.apply("Sub", imputed, mean), deviation);
    }

    /** An index that is out of range counts as unseen, so it never selects a row of another column. */
    private OnnxInputs.Entries lookup(String value, Transform.Lookup lookup, int first) {
        String known = graph.apply(
                "And",
                graph.apply("GreaterOrEqual", value, graph.floats(0)),
                graph.apply("Less", value, graph.floats(lookup.size())));
        String missing = graph.apply("IsNaN", value);
        String otherIndex = graph.apply(
                "Where",
                missing,
                graph.floats(Transform.Lookup.MISSING - Transform.Lookup.FIRST),
                graph.floats(Transform.Lookup.OTHER - Transform.Lookup.FIRST));
        String otherValue = graph.apply(
                "Where", missing, graph.floats(lookup.gaps() ? 1 : 0), graph.floats(lookup.pooled() ? 1 : 0));
        String index = graph.cast(graph.apply("Where", known, value, otherIndex), INT64);
        return new OnnxInputs.Entries(
                graph.apply("Add", index, graph.whole((long) first + Transform.Lookup.FIRST)),
                graph.apply("Where", known, graph.floats(1), otherValue));
    }

    private OnnxInputs.Entries entries(String column, Transform.Entries entries) {
        String indices = graph.input(column + ".indices", INT64, column + ".entries");
        String values = graph.input(column + ".values", FLOAT, column + ".entries");
        String finite = graph.apply("Where", graph.missing(values), graph.floats(0), values);
        return new OnnxInputs.Entries(indices, softClip(graph.apply("Div", finite, graph.floats(entries.scale()))));
    }

    /** See {@link Transform#softClip}. */
    private String softClip(String values) {
        String z = graph.clamp(values, -FAR, FAR);
        String square = graph.apply("Div", graph.apply("Mul", z, z), graph.floats(9));
        return graph.apply("Div", z, graph.apply("Sqrt", graph.apply("Add", square, graph.floats(1))));
    }
}
