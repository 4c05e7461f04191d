package org.quorumsgd.backend.onnx;

import static org.quorumsgd.backend.onnx.OnnxProto.Type.BOOL;
import static org.quorumsgd.backend.onnx.OnnxProto.Type.DOUBLE;
import static org.quorumsgd.backend.onnx.OnnxProto.Type.FLOAT;
import static org.quorumsgd.backend.onnx.OnnxProto.Type.INT64;
import static org.quorumsgd.backend.onnx.OnnxProto.Type.STRING;
import static org.quorumsgd.backend.onnx.OnnxProto.integer;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.task.Classification;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.model.task.Regression;
import org.quorumsgd.predict.Members;

/**
 * The ONNX graph that serves a table's model. It has one named input for each column and gives the label's own values. Between these it is
 * the graph of {@link OnnxModel}.
 */
public final class OnnxServing {
    private final ServingSchema schema;
    private final Preprocessing preprocessing;
    private final OnnxGraph graph;

    private OnnxServing(ServingSchema schema) {
        this.schema = schema;
        this.preprocessing = schema.preprocessing();
        this.graph = new OnnxGraph(schema.innerPrefix());
    }

    public static void write(OutputStream out, Members members, ServingSchema schema, NetworkLoss loss)
            throws IOException {
        OnnxServing serving = new OnnxServing(schema);
        serving.outputs(OnnxModel.predict(serving.graph, serving.features(), members, loss));
        serving.graph.write(out, Map.of("quorum", schema.toJson()));
    }

    private OnnxInputs features() {
        List<String> numbers = new ArrayList<>();
        for (Column column : preprocessing.columns()) {
            if (!column.kind().hasEntries()) {
                numbers.add(numbers(column));
            }
        }
        return OnnxColumns.features(graph, preprocessing, () -> graph.concat(numbers), schema);
    }

    /** Declares a column's input and returns its part of the record, of shape [batch, numbers]. */
    private String numbers(Column column) {
        String name = schema.input(column);
        if (column.isArray()) {
            return graph.cast(graph.input(name, DOUBLE, column.numbers()), FLOAT);
        }
        String values = column.isCategory()
                ? indices(graph.input(name, STRING), column)
                : graph.cast(graph.input(name, DOUBLE), FLOAT);
        return graph.apply("Unsqueeze", values, graph.whole(1));
    }

    private String indices(String strings, Column column) {
        List<String> keys = new ArrayList<>(column.categories());
        keys.addAll(ServingSchema.nulls(column));
        float[] indices = new float[keys.size()];
        Arrays.fill(indices, Float.NaN);
        for (int index = 0; index < column.categories().size(); index++) {
            indices[index] = index;
        }
        return graph.encode(strings, keys, indices, Column.UNSEEN);
    }

    /** @param output the probabilities [batch, classes], or the numbers [batch, outputs] in the unit of the training targets */
    private void outputs(String output) {
        if (preprocessing.task() instanceof Regression regression) {
            Column last = preprocessing.columns().get(preprocessing.columns().size() - 1);
            String labels = OnnxModel.withBase(
                    graph,
                    OnnxModel.labels(graph, output, regression),
                    preprocessing,
                    () -> graph.apply("Unsqueeze", schema.input(last), graph.whole(1)));
            for (Regression.Output column : regression.outputs()) {
                flat(graph.columns(labels, LongStream.of(column.output())));
                graph.output(ServingSchema.PREDICTION + column.suffix(), DOUBLE);
            }
            return;
        }
        List<String> classes = preprocessing.classes();
        Classification task = (Classification) preprocessing.task();
        Double threshold = task.threshold();
        String best = threshold == null
                ? graph.node("ArgMax", List.of(output), integer("axis", 1), integer("keepdims", 0))
                : graph.cast(
                        graph.apply(
                                task.positive() == 1 ? "GreaterOrEqual" : "Less",
                                flat(graph.columns(output, LongStream.of(task.positive()))),
                                graph.floats(threshold)),
                        INT64);
        String label = graph.apply("Gather", labels(classes), best);
        if (schema.predictionType() == BOOL) {
            graph.cast(label, BOOL);
        }
        graph.output(ServingSchema.PREDICTION, schema.predictionType());
        for (int index = 0; index < classes.size(); index++) {
            flat(graph.columns(output, LongStream.of(index)));
            graph.output(schema.probability(index), FLOAT);
        }
    }

    private String labels(List<String> classes) {
        if (schema.predictionType() == INT64 || schema.predictionType() == BOOL) {
            return graph.whole(classes.stream().mapToLong(Long::parseLong).toArray());
        }
        return schema.predictionType() == DOUBLE
                ? graph.doubles(
                        classes.stream().mapToDouble(Double::parseDouble).toArray())
                : graph.texts(IntStream.range(0, classes.size())
                        .mapToObj(schema::className)
                        .toList());
    }

    private String flat(String column) {
        return graph.apply("Squeeze", column, graph.whole(1));
    }
}
