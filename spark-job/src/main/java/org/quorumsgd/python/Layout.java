package org.quorumsgd.python;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Serializable;
import java.nio.FloatBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.run.QuorumHash;
import org.quorumsgd.run.Safetensors;
import org.quorumsgd.vector.HeapVector;

/**
 * What a PyTorch model consists of, as the trial has found it. Every later worker must build the same model.
 *
 * @param seed with which the model is built
 * @param parameters the trained ones, in the order of the parameter vector
 * @param buffers those that training may change, in the order of the running statistics
 * @param frozenSha256 the hash of all other parameters and buffers, which are neither exchanged nor saved
 * @param label the column whose values are classes, of which {@code predict} gives scores; null if the model is no classifier
 * @param inputs the columns that {@code predict} reads
 * @param behaviour the number of the run's {@link org.quorumsgd.config.Behaviour}; 0 in files that lack it and all that follows
 * @param shapes see {@link org.quorumsgd.arrow.ArrowTable#shapes}
 * @param ignoredLabel the {@code ignore_index} of the loss
 * @param directions the buffers that hold unit vectors
 * @param scalesLoss whether the loss is computed in float16
 */
public record Layout(
        long seed,
        List<Safetensors.Tensor> parameters,
        List<Safetensors.Tensor> buffers,
        String frozenSha256,
        @Nullable String label,
        List<String> inputs,
        int behaviour,
        @Nullable Map<String, List<Integer>> shapes,
        @Nullable Long ignoredLabel,
        @Nullable List<Direction> directions,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean scalesLoss)
        implements Serializable {

    /**
     * A buffer that has the length 1 along some axes, which a mean of agents' buffers has not.
     *
     * @param iterated whether it follows from the parameters alone, as in a power iteration
     */
    public record Direction(String name, List<Integer> axes, boolean iterated) implements Serializable {}

    /** Returns the running statistics of an agent that starts with these buffers. The state of {@code loss_scale.py} follows them, and is not saved. */
    HeapVector statistics(float[] ofBuffers) {
        return HeapVector.owning(scalesLoss ? Arrays.copyOf(ofBuffers, ofBuffers.length + 2) : ofBuffers);
    }

    /** Returns the buffers that are not those of batch normalisation, and so may count or remember single steps. */
    public List<String> ownBuffers() {
        return buffers.stream()
                .map(Safetensors.Tensor::name)
                .filter(name -> !name.matches(".*(running_mean|running_var|num_batches_tracked)"))
                .toList();
    }

    boolean hasDirections() {
        return directions != null && !directions.isEmpty();
    }

    /** Returns whether a label names one of so many classes. The loss ignores other labels. */
    public boolean isClass(long value, int classes) {
        return value >= 0 && value < classes && !Long.valueOf(value).equals(ignoredLabel);
    }

    public int dimension() {
        return length(parameters);
    }

    List<ParameterBlock> blocks() {
        return parameters.stream()
                .map(tensor -> new ParameterBlock(
                        tensor.name(),
                        (int) tensor.length(),
                        tensor.shape().size() >= 2 ? ParameterBlock.Kind.WEIGHT : ParameterBlock.Kind.OTHER))
                .toList();
    }

    /** Returns a hash of what a checkpoint depends on. */
    public String sha256() {
        return QuorumHash.sha256((tensors() + frozenSha256).getBytes(StandardCharsets.UTF_8));
    }

    private List<Safetensors.Tensor> tensors() {
        return Stream.concat(parameters.stream(), buffers.stream()).toList();
    }

    private static int length(List<Safetensors.Tensor> tensors) {
        return Math.toIntExact(
                tensors.stream().mapToLong(Safetensors.Tensor::length).sum());
    }

    /** Writes parameters and buffers as safetensors, under their names in the module. */
    void write(OutputStream out, Model model) throws IOException {
        float[] ofBuffers = Arrays.copyOf(model.statistics().hostValues(), length(buffers));
        Safetensors.write(
                out,
                tensors(),
                Map.of("format", "pt"),
                List.of(model.parameters().hostValues(), ofBuffers));
    }

    /** @throws InvalidInputException if the file holds other tensors */
    Model read(String file, InputStream in) throws IOException {
        Map<String, float[]> values = Safetensors.read(file, in, tensors());
        return new Model(
                joined(parameters, values), statistics(joined(buffers, values).hostValues()));
    }

    private static HeapVector joined(List<Safetensors.Tensor> tensors, Map<String, float[]> values) {
        FloatBuffer joined = FloatBuffer.allocate(length(tensors));
        tensors.forEach(tensor -> joined.put(values.get(tensor.name())));
        return HeapVector.owning(joined.array());
    }
}
