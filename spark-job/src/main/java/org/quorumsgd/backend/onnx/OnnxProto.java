package org.quorumsgd.backend.onnx;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The messages of <a href="https://github.com/onnx/onnx/blob/main/onnx/onnx.proto3">onnx.proto3</a> that a model consists of. The numbers
 * are those of their fields. As proto3 prescribes, a single field is left out if it has its default value.
 */
public final class OnnxProto {
    /** The version of the file format that came with opset 13. */
    private static final int IR_VERSION = 7;

    /** The type of a tensor's elements. */
    public enum Type {
        FLOAT(1),
        INT64(7),
        STRING(8),
        BOOL(9),
        DOUBLE(11);

        final int number;

        Type(int number) {
            this.number = number;
        }
    }

    private OnnxProto() {}

    /** @param opsets the version of the operators of each domain; the standard domain is the empty string */
    static OnnxMessage model(OnnxMessage graph, Map<String, Integer> opsets, Map<String, String> metadata) {
        OnnxMessage model =
                new OnnxMessage().integer(1, IR_VERSION).text(2, "quorum").message(7, graph);
        opsets.forEach((domain, version) -> model.message(
                8, (domain.isEmpty() ? new OnnxMessage() : new OnnxMessage().text(1, domain)).integer(2, version)));
        metadata.forEach(
                (key, value) -> model.message(14, new OnnxMessage().text(1, key).text(2, value)));
        return model;
    }

    static OnnxMessage graph(
            List<OnnxMessage> nodes, List<OnnxMessage> constants, List<OnnxMessage> inputs, List<OnnxMessage> outputs) {
        return new OnnxMessage()
                .messages(1, nodes)
                .text(2, "quorum")
                .messages(5, constants)
                .messages(11, inputs)
                .messages(12, outputs);
    }

    static OnnxMessage node(
            String name,
            String domain,
            String operator,
            List<String> inputs,
            List<String> outputs,
            List<OnnxMessage> attributes) {
        OnnxMessage node = new OnnxMessage();
        inputs.forEach(input -> node.text(1, input));
        outputs.forEach(output -> node.text(2, output));
        node.text(3, name).text(4, operator).messages(5, attributes);
        return domain.isEmpty() ? node : node.text(7, domain);
    }

    /** Declares an input or output. An extent is a number, or a name if it may differ from call to call. */
    static OnnxMessage value(String name, Type type, List<?> extents) {
        OnnxMessage shape = new OnnxMessage();
        for (Object extent : extents) {
            shape.message(
                    1,
                    extent instanceof Number number
                            ? new OnnxMessage().integer(1, number.longValue())
                            : new OnnxMessage().text(2, extent.toString()));
        }
        OnnxMessage tensor = new OnnxMessage().integer(1, type.number).message(2, shape);
        return new OnnxMessage().text(1, name).message(2, new OnnxMessage().message(1, tensor));
    }

    static OnnxMessage tensor(String name, float[] values, long... shape) {
        OnnxMessage tensor = tensor(Type.FLOAT, shape).text(8, name);
        return values.length == 0 ? tensor : tensor.raw(9, values);
    }

    static OnnxMessage tensor(String name, Type type, long[] bits) {
        OnnxMessage tensor = tensor(type, bits.length).text(8, name);
        return bits.length == 0 ? tensor : tensor.raw(9, bits);
    }

    static OnnxMessage tensor(String name, List<String> values) {
        OnnxMessage tensor = tensor(Type.STRING, values.size());
        values.forEach(value -> tensor.text(6, value));
        return tensor.text(8, name);
    }

    private static OnnxMessage tensor(Type type, long... shape) {
        return new OnnxMessage().integers(1, shape).integer(2, type.number);
    }

    static OnnxMessage number(String name, float value) {
        return (value == 0 ? attribute(name) : attribute(name).number(2, value)).integer(20, 1);
    }

    static OnnxMessage integer(String name, long value) {
        return (value == 0 ? attribute(name) : attribute(name).integer(3, value)).integer(20, 2);
    }

    static OnnxMessage numbers(String name, float[] values) {
        return attribute(name).raw(7, values).integer(20, 6);
    }

    static OnnxMessage integers(String name, int... values) {
        return longs(name, IntStream.of(values).asLongStream().toArray());
    }

    static OnnxMessage longs(String name, long... values) {
        return attribute(name).integers(8, values).integer(20, 7);
    }

    static OnnxMessage texts(String name, List<String> values) {
        OnnxMessage attribute = attribute(name);
        values.forEach(value -> attribute.text(9, value));
        return attribute.integer(20, 8);
    }

    private static OnnxMessage attribute(String name) {
        return new OnnxMessage().text(1, name);
    }
}
