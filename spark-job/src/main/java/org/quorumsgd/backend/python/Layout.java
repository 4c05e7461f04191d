package org.quorumsgd.backend.python;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.data.arrow.RowForm;
import org.quorumsgd.engine.sharding.DriverVector;
import org.quorumsgd.platform.disk.FileVector;
import org.quorumsgd.run.Npy;
import org.quorumsgd.run.QuorumHash;
import org.quorumsgd.run.Safetensors;
import org.quorumsgd.vector.Slices;
import org.quorumsgd.vector.ZeroVector;

/**
 * What a PyTorch model consists of, as the trial has found it. Every later worker must build the same model.
 *
 * @param seed with which the model is built
 * @param parameters the trained ones, in the order of the parameter vector
 * @param buffers those that training may change, in the order of the running statistics
 * @param frozenSha256 the hash of all other parameters and buffers, which are neither exchanged nor saved
 * @param label the column whose values are classes, of which {@code predict} gives scores; null if the model is no classifier
 * @param inputs the columns that {@code predict} reads
 * @param shapes see {@link org.quorumsgd.data.arrow.ArrowTable#shapes}; null if each minibatch decides for itself
 * @param ignoredLabel the {@code ignore_index} of the loss
 * @param directions the buffers that hold unit vectors
 * @param scalesLoss whether the loss is computed in float16
 * @param countedTerms how many terms of the loss are means over labels whose number varies
 * @param hasOtherTerms whether the loss also has terms beside these
 * @param integers the buffers whose whole numbers may need more than one float
 * @param blueprint lets the model's adapter build it without the files that {@code model()} reads; null if it cannot
 * @param hasFlashAttention whether a model of Transformers in it was trained with flash attention, which not every machine has
 * @param packs whether a language model gets packed rows; null if nobody has asked for that
 * @param derivedColumns the predicted columns whose names follow that of the column {@code prediction}
 * @param requirements the packages that the model needs beside PyTorch, as pip names them
 * @param form null if the functions get the table's rows as they are
 * @param predictsGroups whether {@code predict} needs whole groups
 * @param keepsCompiled whether {@code load_module} leaves the wrappers of {@code torch.compile} in place. No trial sets this or the following.
 * @param skipsRecognition whether a Hugging Face model gets its tokens as given and predicts only logits, whatever its task and its training arguments
 * @param zeroBatchIndex whether Lightning's {@code predict_step} gets the index 0 for every minibatch
 * @param ignoresSftArguments whether the arguments that only an {@code SFTConfig} has, and those for accelerate, have no effect
 * @param plainTexts whether a language model's texts get only the tokenizer's own special tokens and cuts, and its answers lose all special tokens
 * @param cutsPromptEnd whether a prompt that is too long loses the side that the tokenizer names
 * @param floatDecimals whether decimals without a fraction become floats too
 */
public record Layout(
        long seed,
        List<Safetensors.Tensor> parameters,
        List<Safetensors.Tensor> buffers,
        String frozenSha256,
        @Nullable String label,
        List<String> inputs,
        @Nullable Map<String, List<Integer>> shapes,
        @Nullable Long ignoredLabel,
        @Nullable List<Direction> directions,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean scalesLoss,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) int countedTerms,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean hasOtherTerms,

        @JsonInclude(JsonInclude.Include.NON_EMPTY) @Nullable
        List<String> integers,

        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String blueprint,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean hasFlashAttention,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Boolean packs,

        @JsonInclude(JsonInclude.Include.NON_EMPTY) @Nullable
        List<String> derivedColumns,

        @JsonInclude(JsonInclude.Include.NON_EMPTY) @Nullable
        List<String> requirements,

        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable RowForm form,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean predictsGroups,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean keepsCompiled,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean skipsRecognition,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean zeroBatchIndex,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean ignoresSftArguments,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean plainTexts,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean cutsPromptEnd,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean floatDecimals)
        implements Serializable {
    /** What a manifest calls the subject of {@link #sha256}. */
    public static final String DESCRIPTION = "the model's shapes and frozen values";

    private static final int PIECE_LENGTH = 1 << 14;

    /**
     * A buffer that has the length 1 along some axes, which a mean of agents' buffers has not.
     *
     * @param iterated whether it follows from the parameters alone, as in a power iteration
     */
    public record Direction(String name, List<Integer> axes, boolean iterated) implements Serializable {}

    /** Returns the length of an agent's running statistics. What {@code extras.py} describes follows the buffers, and starts at 0. */
    public int statisticsLength() {
        return remaindersBegin() + 2 * length(integerBuffers());
    }

    /** Returns where the two floats begin that complete each of the {@link #integers}. */
    public int remaindersBegin() {
        return length(buffers) + (scalesLoss ? 2 : 0) + (countedTerms > 0 ? 1 + countedTerms : 0);
    }

    private List<Safetensors.Tensor> integerBuffers() {
        return buffers.stream()
                .filter(buffer -> integers != null && integers.contains(buffer.name()))
                .toList();
    }

    /** Returns the buffers that are not those of batch normalisation, and so may count or remember single steps. */
    public List<String> ownBuffers() {
        return buffers.stream()
                .map(Safetensors.Tensor::name)
                .filter(name -> !name.matches(".*(running_mean|running_var|num_batches_tracked)"))
                .toList();
    }

    public RowForm rowForm() {
        return Objects.requireNonNullElse(form, RowForm.PLAIN);
    }

    boolean hasDirections() {
        return directions != null && !directions.isEmpty();
    }

    public int dimension() {
        return length(parameters);
    }

    List<ParameterBlock> blocks() {
        return parameters.stream()
                .map(tensor -> new ParameterBlock(
                        tensor.name(),
                        (int) tensor.length(),
                        tensor.shape().size() >= 2 ? ParameterBlock.Kind.WEIGHT : ParameterBlock.Kind.OTHER,
                        0,
                        tensor.shape().stream().map(Number::intValue).toList()))
                .toList();
    }

    /** Returns a hash of what a checkpoint depends on. */
    public String sha256() {
        return QuorumHash.sha256((tensors() + frozenSha256).getBytes(StandardCharsets.UTF_8));
    }

    List<Safetensors.Tensor> tensors() {
        return Stream.concat(parameters.stream(), buffers.stream()).toList();
    }

    private static int length(List<Safetensors.Tensor> tensors) {
        return Math.toIntExact(
                tensors.stream().mapToLong(Safetensors.Tensor::length).sum());
    }

    /** Writes parameters and buffers as safetensors, under their names in the module. */
    void write(OutputStream out, Model model) throws IOException {
        float[] statistics = Arrays.copyOf(model.statistics().hostValues(), statisticsLength());
        Map<String, Integer> begins = begins(buffers);
        Map<String, Integer> remainders = begins(integerBuffers());
        List<Safetensors.Tensor> ofFloats = buffers.stream()
                .filter(buffer -> !remainders.containsKey(buffer.name()))
                .toList();
        Map<Safetensors.Tensor, long[]> exact = new LinkedHashMap<>();
        for (Safetensors.Tensor buffer : integerBuffers()) {
            int begin = Objects.requireNonNull(begins.get(buffer.name()));
            int rest = remaindersBegin() + 2 * Objects.requireNonNull(remainders.get(buffer.name()));
            exact.put(
                    buffer,
                    IntStream.range(0, (int) buffer.length())
                            .mapToLong(i -> whole(statistics[begin + i])
                                    + whole(statistics[rest + 2 * i])
                                    + whole(statistics[rest + 2 * i + 1]))
                            .toArray());
        }
        Safetensors.begin(
                out,
                exact,
                Stream.concat(parameters.stream(), ofFloats.stream()).toList(),
                Map.of("format", "pt"),
                (long) model.parameters().length() + length(ofFloats));
        for (int slice = 0; slice < Slices.count(dimension()); slice++) {
            Npy.append(out, Slices.of(model.parameters(), slice));
        }
        for (Safetensors.Tensor buffer : ofFloats) {
            int begin = Objects.requireNonNull(begins.get(buffer.name()));
            Npy.append(out, Arrays.copyOfRange(statistics, begin, begin + (int) buffer.length()));
        }
    }

    private static long whole(float value) {
        return (long) Math.rint(value);
    }

    /**
     * Reads such a file into {@link DriverVector}s.
     *
     * @throws InvalidInputException if it holds other tensors
     */
    Model read(String file, InputStream in) throws IOException {
        return read(
                file,
                in,
                values -> new Model(DriverVector.of(values.parameters()), DriverVector.of(values.statistics())));
    }

    /** Does the same into files that last as long as some work uses them. */
    <T> T read(String file, InputStream in, Function<Model, T> work) throws IOException {
        try (FileVector ofParameters = FileVector.unfilled(dimension());
                FileVector statistics = FileVector.of(new ZeroVector(statisticsLength()))) {
            readInto(file, in, this, ofParameters, statistics);
            return work.apply(new Model(ofParameters, statistics));
        }
    }

    /** Overwrites what the file of a model with another layout has of these tensors; see {@link GrownTensor}. */
    void readInto(String file, InputStream in, Layout stored, FileVector ofParameters, FileVector statistics)
            throws IOException {
        Map<String, Integer> begins = begins(tensors());
        Map<String, Integer> remainders = begins(integerBuffers());
        Map<String, GrownTensor> kept = GrownTensor.between(stored.tensors(), tensors());
        Safetensors.Pieces floats = (tensor, begin, values) -> {
            GrownTensor grown = kept.get(tensor.name());
            if (grown != null) {
                int first = Objects.requireNonNull(begins.get(tensor.name()));
                boolean isBuffer = first >= dimension();
                grown.place(
                        begin,
                        values,
                        1,
                        (place, piece) -> (isBuffer ? statistics : ofParameters)
                                .write(first - (isBuffer ? dimension() : 0) + place, piece));
            }
        };
        Safetensors.read(file, in, stored.tensors(), PIECE_LENGTH, floats, (tensor, values) -> {
            float[] nearest = new float[values.length];
            float[] rest = new float[2 * values.length];
            for (int i = 0; i < values.length; i++) {
                nearest[i] = Math.min((float) values[i], Math.nextDown(0x1p63f));
                rest[2 * i] = (float) (values[i] - whole(nearest[i]));
                rest[2 * i + 1] = (float) (values[i] - whole(nearest[i]) - whole(rest[2 * i]));
            }
            floats.take(tensor, 0, nearest);
            Integer begin = remainders.get(tensor.name());
            GrownTensor grown = kept.get(tensor.name());
            if (begin != null && grown != null) {
                grown.place(
                        0, rest, 2, (place, piece) -> statistics.write(remaindersBegin() + 2 * (begin + place), piece));
            }
        });
    }

    /** Returns where each tensor begins in the vector of them all. */
    private static Map<String, Integer> begins(List<Safetensors.Tensor> tensors) {
        Map<String, Integer> begins = new HashMap<>();
        int begin = 0;
        for (Safetensors.Tensor tensor : tensors) {
            begins.put(tensor.name(), begin);
            begin += Math.toIntExact(tensor.length());
        }
        return begins;
    }
}
