package org.quorumsgd.model;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import onnx.Onnx.TensorProto;
import org.quorumsgd.features.Column;
import org.quorumsgd.features.Preprocessing;
import org.quorumsgd.features.Transform;

/** What {@link Preprocessing} does to a row, as nodes of an ONNX graph. */
final class OnnxColumns {

    private OnnxColumns() {}

    /**
     * From numbers, [batch, numbers], to features, [batch, features].
     *
     * @return name of the features
     */
    static String features(OnnxGraph graph, String numbers, Preprocessing preparation) {
        List<String> features = new ArrayList<>();
        int from = 0;
        for (int i = 0; i < preparation.columns().size(); i++) {
            Column column = preparation.columns().get(i);
            String name = "column_" + i;
            String places = graph.places(
                    name + ".places",
                    LongStream.range(from, (long) from + column.numbers()).toArray());
            String values = graph.node("Gather", List.of(numbers, places), OnnxGraph.integer("axis", 1));
            features.add(
                    column.transform() instanceof Transform.Standardize scaling
                            ? scaled(graph, name, values, scaling)
                            : oneHot(graph, name, values, column));
            from += column.numbers();
        }
        return graph.node("Concat", features, OnnxGraph.integer("axis", 1));
    }

    private static String scaled(OnnxGraph graph, String name, String values, Transform.Standardize scaling) {
        float[] divisors = scaling.deviation().clone();
        for (int j = 0; j < divisors.length; j++) {
            divisors[j] = divisors[j] == 0 ? Float.POSITIVE_INFINITY : divisors[j];
        }
        String mean = graph.constant(name + ".mean", scaling.mean(), 1, divisors.length);
        String deviation = graph.constant(name + ".deviation", divisors, 1, divisors.length);
        String missing = graph.node("IsNaN", List.of(values));
        String whole = graph.node("Where", List.of(missing, mean, values));
        return graph.node("Div", List.of(graph.node("Sub", List.of(whole, mean)), deviation));
    }

    /** NaN equals no place, so what is missing or new is none of the categories. */
    private static String oneHot(OnnxGraph graph, String name, String values, Column column) {
        float[] each = new float[column.categories().size()];
        for (int c = 0; c < each.length; c++) {
            each[c] = c;
        }
        String categories = graph.constant(name + ".categories", each, 1, each.length);
        String equal = graph.node("Equal", List.of(values, categories));
        return graph.node("Cast", List.of(equal), OnnxGraph.integer("to", TensorProto.DataType.FLOAT_VALUE));
    }

    /** Converts a predicted number from the unit of the training targets to that of the label. */
    static void label(OnnxGraph graph, String number, Preprocessing preparation) {
        String deviation = graph.constant("label.deviation", new float[] {preparation.targetDeviation()}, 1, 1);
        String mean = graph.constant("label.mean", new float[] {preparation.targetMean()}, 1, 1);
        graph.node("Add", List.of(graph.node("Mul", List.of(number, deviation)), mean));
    }
}
