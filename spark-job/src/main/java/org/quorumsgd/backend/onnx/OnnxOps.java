package org.quorumsgd.backend.onnx;

import static org.quorumsgd.backend.onnx.OnnxProto.integer;
import static org.quorumsgd.backend.onnx.OnnxProto.integers;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.network.Layer;
import org.quorumsgd.model.network.Op;
import org.quorumsgd.model.network.ParameterSpec;
import org.quorumsgd.predict.Members;
import org.quorumsgd.predict.StateDict;

/** Each {@link Op} as nodes of an ONNX graph, for inference. The arrays have the names that they have in {@link StateDict}. */
final class OnnxOps {
    /** The order in which ONNX's operators take a layer's arrays. */
    private static final List<String> ARRAYS = List.of("weight", "bias", "running_mean", "running_var", "gate");

    private final OnnxGraph graph;
    private final OnnxInputs inputs;
    private final Members members;
    private final int member;

    private OnnxOps(OnnxGraph graph, OnnxInputs inputs, Members members, int member) {
        this.graph = graph;
        this.inputs = inputs;
        this.members = members;
        this.member = member;
    }

    /** Adds one member's network to a graph and returns the name of its output. */
    static String add(OnnxGraph graph, OnnxInputs inputs, Members members, int member) {
        OnnxOps ops = new OnnxOps(graph, inputs, members, member);
        Map<String, String> tensors = new HashMap<>();
        String last = inputs.dense();
        tensors.put(Input.dense(members.architecture().inputs()).name(), last);
        for (Layer layer : members.architecture().layers()) {
            last = layer.op().takesEntries()
                    ? ops.embedding(layer)
                    : ops.apply(layer, layer.inputs().stream().map(tensors::get).toList());
            tensors.put(layer.name(), last);
        }
        return last;
    }

    private String apply(Layer layer, List<String> from) {
        Op op = layer.op();
        if (op instanceof Op.Linear) {
            return graph.node("Gemm", withArrays(from, layer), integer("transB", 1));
        } else if (op instanceof Op.Conv2d conv) {
            return graph.node(
                    "Conv",
                    withArrays(from, layer),
                    both("kernel_shape", conv.kernel()),
                    both("strides", conv.stride()),
                    pads(conv.padding()));
        } else if (op instanceof Op.BatchNorm) {
            return graph.node("BatchNormalization", withArrays(from, layer), OnnxProto.number("epsilon", (float)
                    Op.BatchNorm.EPSILON));
        } else if (op instanceof Op.Activation activation) {
            return switch (activation.function()) {
                case RELU -> graph.node("Relu", from);
                case SILU -> graph.node("Mul", List.of(from.get(0), graph.node("Sigmoid", from)));
            };
        } else if (op instanceof Op.Gate gate) {
            String gates = withArrays(List.of(), layer).get(0);
            return graph.apply("Mul", from.get(0), graph.apply("Mul", gates, graph.floats(gate.gain())));
        } else if (op instanceof Op.MaxPool pool) {
            OnnxMessage kernel = both("kernel_shape", pool.kernel());
            OnnxMessage strides = both("strides", pool.stride());
            return pool.padding() == 0
                    ? graph.node("MaxPool", from, kernel, strides)
                    : graph.node("MaxPool", from, kernel, strides, pads(pool.padding()));
        } else if (op instanceof Op.GlobalAveragePool) {
            return graph.node("ReduceMean", from, integers("axes", 2, 3), integer("keepdims", 0));
        } else if (op instanceof Op.Dropout) {
            return from.get(0);
        } else if (op instanceof Op.Add) {
            return graph.node("Sum", from);
        } else if (op instanceof Op.Concat) {
            return graph.node("Concat", from, integer("axis", 1));
        } else if (op instanceof Op.Flatten) {
            return graph.node("Flatten", from, integer("axis", 1));
        }
        throw new IllegalArgumentException("ONNX cannot express " + op);
    }

    /** Multiplies the values [batch, 1, K] by the rows that the indices select, [batch, K, width] or [K, width]. */
    private String embedding(Layer layer) {
        List<String> arrays = withArrays(List.of(), layer);
        String weight = arrays.get(0);
        String axis = graph.whole(1);
        if (layer.op() instanceof Op.GatedEmbedding gated) {
            String groups = graph.whole(
                    IntStream.of(gated.groupOfIndex()).asLongStream().toArray());
            String gates = graph.apply("Gather", graph.apply("Mul", arrays.get(1), graph.floats(gated.gain())), groups);
            weight = graph.apply("Mul", weight, graph.apply("Unsqueeze", gates, axis));
        }
        List<String> sums = new ArrayList<>();
        for (OnnxInputs.Entries entries :
                Objects.requireNonNull(inputs.sparse().get(layer.inputs().get(0)), layer.name())) {
            String rows = graph.apply("Gather", weight, entries.indices());
            sums.add(graph.apply("MatMul", graph.apply("Unsqueeze", entries.values(), axis), rows));
        }
        return graph.apply("Squeeze", graph.node("Sum", sums), axis);
    }

    /** Adds a layer's arrays to the graph and returns the operator's inputs. */
    private List<String> withArrays(List<String> from, Layer layer) {
        Map<Integer, String> ordered = new TreeMap<>();
        for (ParameterSpec spec : layer.parameters()) {
            long[] shape = spec.shape().stream().mapToLong(Integer::longValue).toArray();
            ordered.put(
                    ARRAYS.indexOf(spec.name().substring(layer.name().length() + 1)),
                    graph.constant(Members.name(member, members.count(), spec), members.values(member, spec), shape));
        }
        return Stream.concat(from.stream(), ordered.values().stream()).toList();
    }

    private static OnnxMessage both(String name, int extent) {
        return integers(name, extent, extent);
    }

    private static OnnxMessage pads(int padding) {
        return integers("pads", padding, padding, padding, padding);
    }
}
