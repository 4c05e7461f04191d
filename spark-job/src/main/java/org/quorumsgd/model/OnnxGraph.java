package org.quorumsgd.model;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.LongStream;
import onnx.Onnx.AttributeProto;
import onnx.Onnx.AttributeProto.AttributeType;
import onnx.Onnx.GraphProto;
import onnx.Onnx.ModelProto;
import onnx.Onnx.NodeProto;
import onnx.Onnx.OperatorSetIdProto;
import onnx.Onnx.TensorProto;
import onnx.Onnx.TensorShapeProto;
import onnx.Onnx.TypeProto;
import onnx.Onnx.ValueInfoProto;
import org.nd4j.shade.protobuf.ByteString;

/** An ONNX graph that is built node by node. The first axis of its inputs and of its only output is the batch. */
final class OnnxGraph {
    private static final int IR_VERSION = 7; // the one that came with the opset
    private static final String BATCH = "batch";

    private final GraphProto.Builder graph = GraphProto.newBuilder().setName("quorum");

    /** Declares the input; returns its name. */
    String input(long... extents) {
        graph.addInput(value(OnnxModel.INPUT, extents));
        return OnnxModel.INPUT;
    }

    /** Declares an input of shape [batch, K], where K has this name and may differ from call to call. Returns the input's name. */
    String raggedInput(String name, TensorProto.DataType type, String length) {
        ValueInfoProto.Builder input = value(name).toBuilder();
        input.getTypeBuilder()
                .getTensorTypeBuilder()
                .setElemType(type.getNumber())
                .getShapeBuilder()
                .addDimBuilder()
                .setDimParam(length);
        graph.addInput(input);
        return name;
    }

    /** Adds a vector of floats, which operators broadcast over the batch. Returns its name. */
    String floats(double... values) {
        float[] rounded = new float[values.length];
        for (int j = 0; j < values.length; j++) {
            rounded[j] = (float) values[j];
        }
        return constant("constant_" + graph.getInitializerCount(), rounded, values.length);
    }

    /** Adds a vector of int64. Returns its name. */
    String whole(long... values) {
        return places("constant_" + graph.getInitializerCount(), values);
    }

    /** Adds a node without attributes. Returns the name of its output. */
    String apply(String operator, String... inputs) {
        return node(operator, List.of(inputs));
    }

    /** Selects columns of a matrix. */
    String columns(String matrix, LongStream columns) {
        return node("Gather", List.of(matrix, whole(columns.toArray())), integer("axis", 1));
    }

    /** Puts matrices side by side. */
    String concat(List<String> matrices) {
        return node("Concat", matrices, integer("axis", 1));
    }

    String cast(String tensor, TensorProto.DataType type) {
        return node("Cast", List.of(tensor), integer("to", type.getNumber()));
    }

    /** Limits each value to an interval. */
    String clamp(String tensor, double least, double most) {
        return apply("Min", apply("Max", tensor, floats(least)), floats(most));
    }

    /** Returns where a tensor is NaN or infinite. */
    String missing(String tensor) {
        return apply("Or", apply("IsNaN", tensor), apply("IsInf", tensor));
    }

    /** Adds an array of constants; returns its name. */
    String constant(String name, float[] values, long... shape) {
        ByteBuffer raw = ByteBuffer.allocate(Float.BYTES * values.length).order(ByteOrder.LITTLE_ENDIAN);
        raw.asFloatBuffer().put(values);
        graph.addInitializer(tensor(name, TensorProto.DataType.FLOAT_VALUE, raw, shape));
        return name;
    }

    /** The same of whole numbers, which count places. */
    String places(String name, long... values) {
        ByteBuffer raw = ByteBuffer.allocate(Long.BYTES * values.length).order(ByteOrder.LITTLE_ENDIAN);
        raw.asLongBuffer().put(values);
        graph.addInitializer(tensor(name, TensorProto.DataType.INT64_VALUE, raw, values.length));
        return name;
    }

    /** Adds a node; returns the name of its output. */
    String node(String operator, List<String> inputs, AttributeProto... attributes) {
        String output = operator.toLowerCase(Locale.ROOT) + "_" + graph.getNodeCount();
        graph.addNode(NodeProto.newBuilder()
                .setOpType(operator)
                .setName(output)
                .addAllInput(inputs)
                .addOutput(output)
                .addAllAttribute(List.of(attributes)));
        return output;
    }

    /** The model; what the last node gives is its output. */
    ModelProto finish(long outputs) {
        int last = graph.getNodeCount() - 1;
        graph.setNode(last, graph.getNode(last).toBuilder().setOutput(0, OnnxModel.OUTPUT));
        graph.addOutput(value(OnnxModel.OUTPUT, outputs));
        return ModelProto.newBuilder()
                .setIrVersion(IR_VERSION)
                .setProducerName("quorum")
                .addOpsetImport(OperatorSetIdProto.newBuilder().setDomain("").setVersion(OnnxModel.OPSET))
                .setGraph(graph)
                .build();
    }

    private static ValueInfoProto value(String name, long... extents) {
        TensorShapeProto.Builder shape = TensorShapeProto.newBuilder()
                .addDim(TensorShapeProto.Dimension.newBuilder().setDimParam(BATCH));
        LongStream.of(extents)
                .forEach(extent ->
                        shape.addDim(TensorShapeProto.Dimension.newBuilder().setDimValue(extent)));
        return ValueInfoProto.newBuilder()
                .setName(name)
                .setType(TypeProto.newBuilder()
                        .setTensorType(TypeProto.Tensor.newBuilder()
                                .setElemType(TensorProto.DataType.FLOAT_VALUE)
                                .setShape(shape)))
                .build();
    }

    private static TensorProto tensor(String name, int type, ByteBuffer raw, long... shape) {
        TensorProto.Builder tensor =
                TensorProto.newBuilder().setName(name).setDataType(type).setRawData(ByteString.copyFrom(raw));
        LongStream.of(shape).forEach(tensor::addDims);
        return tensor.build();
    }

    static AttributeProto integer(String name, long value) {
        return AttributeProto.newBuilder()
                .setName(name)
                .setType(AttributeType.INT)
                .setI(value)
                .build();
    }

    static AttributeProto integers(String name, int... values) {
        AttributeProto.Builder attribute =
                AttributeProto.newBuilder().setName(name).setType(AttributeType.INTS);
        Arrays.stream(values).forEach(attribute::addInts);
        return attribute.build();
    }

    static AttributeProto number(String name, float value) {
        return AttributeProto.newBuilder()
                .setName(name)
                .setType(AttributeType.FLOAT)
                .setF(value)
                .build();
    }
}
