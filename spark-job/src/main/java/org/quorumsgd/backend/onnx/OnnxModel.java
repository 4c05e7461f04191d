package org.quorumsgd.backend.onnx;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.quorumsgd.backend.ModelInput;
import org.quorumsgd.data.image.Normalisation;
import org.quorumsgd.model.features.ExactOffset;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.task.Label;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.model.task.Regression;
import org.quorumsgd.predict.Members;

/**
 * A described model as an ONNX graph from the raw data to the prediction: preprocessing, the network without dropout, and the conversion
 * of its output. An ensemble has one network for each member, and the mean of their predictions.
 */
public final class OnnxModel {
    /** The version of ONNX's operators. */
    static final int OPSET = 13;

    /** The name of the input: pixels [batch, channels, height, width], or numbers [batch, numbers]. */
    public static final String INPUT = "input";

    /** The name of the output: probabilities [batch, classes], or numbers [batch, outputs]. */
    public static final String OUTPUT = "output";

    /** A file holds 2^31 - 1 bytes. This leaves 147 MB of them for the graph and the preprocessing. */
    private static final long MOST_WEIGHT_BYTES = 2_000_000_000;

    private OnnxModel() {}

    /** Returns why a model with so many parameters and statistics cannot be exported, if it cannot. */
    public static Optional<String> obstacle(long values) {
        long bytes = Float.BYTES * values;
        return bytes <= MOST_WEIGHT_BYTES
                ? Optional.empty()
                : Optional.of(String.format(
                        Locale.ROOT, "the weights take %.2f GB, and an ONNX file holds at most 2 GB", bytes / 1e9));
    }

    public static void write(OutputStream out, Members members, ModelInput input, NetworkLoss loss) throws IOException {
        OnnxGraph graph = new OnnxGraph();
        if (input instanceof ModelInput.Columns columns) {
            Preprocessing preparation = columns.preparation();

            String prediction = predict(graph, OnnxColumns.features(graph, preparation), members, loss);
            if (preparation.task() instanceof Regression task) {
                String labels = withBase(
                        graph,
                        labels(graph, prediction, task),
                        preparation,
                        () -> graph.cast(
                                graph.columns(INPUT, LongStream.of(preparation.numbers() - 1L)),
                                OnnxProto.Type.DOUBLE));
                graph.cast(labels, OnnxProto.Type.FLOAT);
            }
        } else {
            List<Integer> shape = Input.dense(members.architecture().inputs()).shape();
            String pixels = graph.input(INPUT, OnnxProto.Type.FLOAT, shape.get(0), shape.get(1), shape.get(2));
            predict(
                    graph,
                    OnnxInputs.of(normalize(graph, pixels, ((ModelInput.Pixels) input).normalisation())),
                    members,
                    loss);
        }
        graph.output(OUTPUT, OnnxProto.Type.FLOAT, loss.outputs());
        graph.write(out, Map.of());
    }

    /** Adds the members and returns the name of their mean prediction: probabilities, or a number in the unit of the training targets. */
    public static String predict(OnnxGraph graph, OnnxInputs inputs, Members members, NetworkLoss loss) {
        List<String> predictions = new ArrayList<>();
        for (int member = 0; member < members.count(); member++) {
            String output = OnnxOps.add(graph, inputs, members, member);
            String sum = inputs.offset()
                    .map(offset -> graph.apply("Add", output, offset))
                    .orElse(output);
            predictions.add(
                    switch (loss.link()) {
                        case IDENTITY -> sum;
                        case LOG -> graph.apply("Exp", sum);
                        case LOGIT -> graph.apply("Sigmoid", sum);
                        case SOFTMAX -> graph.node("Softmax", List.of(sum), OnnxProto.integer("axis", 1));
                    });
        }
        return predictions.size() == 1 ? predictions.get(0) : graph.node("Mean", predictions);
    }

    /** Does what {@link Regression#predict} does between the link function and the base, and returns doubles of shape [batch, outputs]. */
    static String labels(OnnxGraph graph, String scaled, Regression task) {
        int width = task.ofLabel().outputs();
        int outputs = task.loss().outputs();
        String adjusted = task.shifts().isEmpty()
                ? scaled
                : graph.apply(
                        "Add",
                        scaled,
                        graph.floats(task.shifts().stream()
                                .mapToDouble(shift -> shift)
                                .toArray()));
        if (task.ofLabel().quantiles().size() > 1) {
            String byLabel = graph.apply("Reshape", adjusted, graph.whole(-1, width));
            adjusted = graph.apply("Reshape", graph.sorted(byLabel, width), graph.whole(-1, outputs));
        }
        List<Label> each = IntStream.range(0, outputs)
                .mapToObj(j -> task.labels().get(j / width))
                .toList();
        String scales = graph.doubles(each.stream().mapToDouble(Label::scale).toArray());
        String means = graph.doubles(each.stream().mapToDouble(Label::mean).toArray());
        return graph.apply("Add", graph.apply("Mul", graph.cast(adjusted, OnnxProto.Type.DOUBLE), scales), means);
    }

    /**
     * Adds the base of an {@link ExactOffset} to the {@link #labels}, if the model has one, and raises the sums to the labels' floors.
     *
     * @param offsets adds the doubles of shape [batch, 1]
     */
    static String withBase(OnnxGraph graph, String labels, Preprocessing preprocessing, Supplier<String> offsets) {
        String sums = ExactOffset.of(preprocessing)
                .map(offset -> {
                    String base = graph.apply("Sub", offsets.get(), graph.doubles(offset.center()));
                    String nanIfInfinite = graph.apply("Sub", base, base);
                    return graph.apply("Add", labels, graph.apply("Add", base, nanIfInfinite));
                })
                .orElse(labels);
        return floored(graph, sums, (Regression) preprocessing.task());
    }

    /** Uses Where, because runtimes differ in what Max makes of NaN. */
    private static String floored(OnnxGraph graph, String predictions, Regression task) {
        if (task.labels().stream().noneMatch(Label::nonNegative)) {
            return predictions;
        }
        String floors = graph.doubles(IntStream.range(0, task.loss().outputs())
                .mapToDouble(
                        j -> task.labels().get(j / task.ofLabel().outputs()).floor())
                .toArray());
        return graph.apply("Where", graph.apply("Less", predictions, floors), floors, predictions);
    }

    private static String normalize(OnnxGraph graph, String pixels, Normalisation normalisation) {
        int channels = normalisation.channels();
        float[] mean = new float[channels];
        float[] deviation = new float[channels];
        for (int channel = 0; channel < channels; channel++) {
            mean[channel] = normalisation.mean(channel);
            deviation[channel] = normalisation.standardDeviation(channel);
        }
        String centered = graph.node("Sub", List.of(pixels, graph.constant("mean", mean, 1, channels, 1, 1)));
        return graph.node("Div", List.of(centered, graph.constant("standard_deviation", deviation, 1, channels, 1, 1)));
    }
}
