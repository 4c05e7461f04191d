package org.quorumsgd.backend.onnx;

import static org.quorumsgd.backend.onnx.OnnxProto.integer;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.DoubleStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.quorumsgd.backend.onnx.OnnxProto.Type;

/** An ONNX graph that is built node by node. The first axis of its inputs and outputs is the batch. */
public final class OnnxGraph {
    private static final String ML_DOMAIN = "ai.onnx.ml";

    private final String prefix;
    private final List<Node> nodes = new ArrayList<>();
    private final List<OnnxMessage> constants = new ArrayList<>();
    private final List<OnnxMessage> inputs = new ArrayList<>();
    private final List<OnnxMessage> outputs = new ArrayList<>();
    private final Map<String, Integer> opsets = new TreeMap<>(Map.of("", OnnxModel.OPSET));

    private record Node(
            String name,
            String domain,
            String operator,
            List<String> inputs,
            String output,
            List<OnnxMessage> attributes) {
        Node into(String other) {
            return new Node(name, domain, operator, inputs, other, attributes);
        }

        OnnxMessage message() {
            // TopK must also name its indices, which no node uses.
            List<String> outputs = operator.equals("TopK") ? List.of(output, name + "_indices") : List.of(output);
            return OnnxProto.node(name, domain, operator, inputs, outputs, attributes);
        }
    }

    public OnnxGraph() {
        this("");
    }

    /** @param prefix begins the name of every inner tensor, which keeps these apart from inputs and outputs that users have named */
    public OnnxGraph(String prefix) {
        this.prefix = prefix;
    }

    /** Declares an input and returns its name. An extent is a number, or a name if it may differ from call to call. */
    public String input(String name, Type type, Object... extents) {
        inputs.add(value(name, type, extents));
        return name;
    }

    /** Declares what the last node gives as an output. No later node can use it. */
    public void output(String name, Type type, Object... extents) {
        int last = nodes.size() - 1;
        nodes.set(last, nodes.get(last).into(name));
        outputs.add(value(name, type, extents));
    }

    private static OnnxMessage value(String name, Type type, Object... extents) {
        return OnnxProto.value(
                name,
                type,
                Stream.concat(Stream.of("batch"), Stream.of(extents)).toList());
    }

    /** Adds an array of floats and returns its name. */
    String constant(String name, float[] values, long... shape) {
        constants.add(OnnxProto.tensor(prefix + name, values, shape));
        return prefix + name;
    }

    /** Adds a vector of floats, which operators broadcast over the batch. Returns its name. */
    String floats(double... values) {
        float[] rounded = new float[values.length];
        for (int j = 0; j < values.length; j++) {
            rounded[j] = (float) values[j];
        }
        return constant("constant_" + constants.size(), rounded, values.length);
    }

    /** Adds a vector of int64 and returns its name. */
    String whole(long... values) {
        return added(OnnxProto.tensor(nextConstant(), Type.INT64, values));
    }

    /** Adds a vector of doubles and returns its name. */
    String doubles(double... values) {
        long[] bits =
                DoubleStream.of(values).mapToLong(Double::doubleToLongBits).toArray();
        return added(OnnxProto.tensor(nextConstant(), Type.DOUBLE, bits));
    }

    /** Adds a vector of strings and returns its name. */
    String texts(List<String> values) {
        return added(OnnxProto.tensor(nextConstant(), values));
    }

    private String nextConstant() {
        return prefix + "constant_" + constants.size();
    }

    private String added(OnnxMessage constant) {
        String name = nextConstant();
        constants.add(constant);
        return name;
    }

    /** Adds a node and returns the name of its output. */
    String node(String operator, List<String> from, OnnxMessage... attributes) {
        return node("", operator, from, List.of(attributes));
    }

    private String node(String domain, String operator, List<String> from, List<OnnxMessage> attributes) {
        String name = prefix + operator.toLowerCase(Locale.ROOT) + "_" + nodes.size();
        nodes.add(new Node(name, domain, operator, List.copyOf(from), name, attributes));
        return name;
    }

    /** Adds a node without attributes and returns the name of its output. */
    String apply(String operator, String... from) {
        return node(operator, List.of(from));
    }

    /** Replaces each string by the number at its place among the keys, or by {@code otherwise}. */
    String encode(String strings, List<String> keys, float[] numbers, float otherwise) {
        opsets.put(ML_DOMAIN, 2);
        return node(
                ML_DOMAIN,
                "LabelEncoder",
                List.of(strings),
                List.of(
                        OnnxProto.texts("keys_strings", keys),
                        OnnxProto.numbers("values_floats", numbers),
                        OnnxProto.number("default_float", otherwise)));
    }

    /** Does the same for integers. */
    String encode(String integers, long[] keys, long[] numbers, long otherwise) {
        if (keys.length == 0) {
            return encode(integers, new long[1], new long[] {otherwise}, otherwise);
        }
        opsets.put(ML_DOMAIN, 2);
        return node(
                ML_DOMAIN,
                "LabelEncoder",
                List.of(integers),
                List.of(
                        OnnxProto.longs("keys_int64s", keys),
                        OnnxProto.longs("values_int64s", numbers),
                        integer("default_int64", otherwise)));
    }

    /** Selects columns of a matrix. */
    String columns(String matrix, LongStream columns) {
        return node("Gather", List.of(matrix, whole(columns.toArray())), integer("axis", 1));
    }

    /** Sorts each row of a matrix in rising order. */
    String sorted(String matrix, int columns) {
        return node("TopK", List.of(matrix, whole(columns)), integer("largest", 0));
    }

    /** Puts matrices side by side. */
    String concat(List<String> matrices) {
        return node("Concat", matrices, integer("axis", 1));
    }

    String cast(String tensor, Type type) {
        return node("Cast", List.of(tensor), integer("to", type.number));
    }

    /** Limits each value to an interval. */
    String clamp(String tensor, double least, double most) {
        return apply("Min", apply("Max", tensor, floats(least)), floats(most));
    }

    /** Returns where a tensor is NaN or infinite. */
    String missing(String tensor) {
        return apply("Or", apply("IsNaN", tensor), apply("IsInf", tensor));
    }

    /** Writes the graph as a model. It neither flushes nor closes the stream. */
    public void write(OutputStream out, Map<String, String> metadata) throws IOException {
        OnnxMessage model = OnnxProto.model(
                OnnxProto.graph(nodes.stream().map(Node::message).toList(), constants, inputs, outputs),
                opsets,
                metadata);
        if (model.size() > Integer.MAX_VALUE) {
            throw new IOException("An ONNX file holds at most 2 GB, and this one needs " + model.size() + " bytes");
        }
        model.writeTo(out);
    }
}
