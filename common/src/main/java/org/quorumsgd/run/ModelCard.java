package org.quorumsgd.run;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Problems;
import org.quorumsgd.migration.StoredFile;

/**
 * What a run's model takes and what it gives, to use it elsewhere: {@code model.json}, beside the file of the model.
 *
 * @param version of this format; a later one may hold what a reader of this one would miss
 * @param file of the model, in the same directory
 * @param input extents of one example: channels, height and width of an image; features, 1 and 1 of a table's row
 * @param mean of each channel's pixels; they enter as (pixel - mean) / standard deviation. None of a table, whose preparation is in a
 *     file of its own
 * @param standardDeviation of each channel's pixels, positive; none of a table
 * @param classes names of what the outputs are probabilities of, in their order; none where outputs are numbers
 * @param family who reads the file: {@code preset}, {@code deeplearning4j} or {@code torchscript}; absent in version 1
 * @param members how many networks the model has, whose predictions are averaged; absent in version 1, where it is 1
 * @param architecture the description of a preset's network, or of one member, as {@code model.network.ArchitectureJson} writes it
 * @param weights each member's relative weight in that average; absent before version 3, where all are equal
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ModelCard(
        int version,
        String file,
        List<Integer> input,
        List<Float> mean,
        List<Float> standardDeviation,
        List<String> classes,
        @JsonProperty @Nullable String family,
        @JsonProperty @Nullable Integer members,
        @JsonProperty @Nullable JsonNode architecture,
        @JsonProperty @Nullable List<Double> weights) {
    /** The format that this version writes. */
    public static final int VERSION = StoredFile.MODEL.newest();

    /** Of the file in a run's directory. */
    public static final String NAME = "model.json";

    public ModelCard {
        input = List.copyOf(input);
        mean = List.copyOf(mean);
        standardDeviation = List.copyOf(standardDeviation);
        classes = List.copyOf(classes);
    }

    /** Returns the weight of each member. */
    public List<Double> memberWeights() {
        return weights != null ? weights : Collections.nCopies(Objects.requireNonNullElse(members, 1), 1.0);
    }

    /** Returns this card with its family and its members. */
    public ModelCard describing(String family, int members, @Nullable JsonNode architecture) {
        return new ModelCard(
                VERSION,
                file,
                input,
                mean,
                standardDeviation,
                classes,
                family,
                members,
                architecture,
                Collections.nCopies(members, 1.0));
    }

    /** Returns the card of a classifier of images. */
    public static ModelCard ofImages(
            String file, List<Integer> input, List<Float> mean, List<Float> standardDeviation, List<String> classes) {
        return new ModelCard(VERSION, file, input, mean, standardDeviation, classes, null, null, null, null);
    }

    /** Names of classes that are known by their numbers. */
    private static List<String> numbered(int classes) {
        return IntStream.range(0, classes).mapToObj(Integer::toString).toList();
    }

    /** Returns the card of a model for rows of a table. */
    public static ModelCard ofTable(String file, int features, List<String> classes) {
        return ofImages(file, List.of(features, 1, 1), List.of(), List.of(), classes);
    }

    public byte[] toJson() {
        return Json.pretty(this);
    }

    /**
     * Reads what {@link #toJson} wrote.
     *
     * @throws InvalidInputException with every problem of it
     */
    public static ModelCard fromJson(String file, byte[] json) {
        ModelCard card = Json.read(file, json, ModelCard.class, StoredFile.MODEL);
        card.check(file);
        return card;
    }

    /**
     * Takes it from what runs without a card have written into their {@code quorum.safetensors}.
     *
     * @param file the name that error messages give
     * @param in of that file; read up to the end of its header
     * @param model name of the file of the model
     */
    public static ModelCard fromSafetensors(String file, InputStream in, String model, int classes) throws IOException {
        Map<String, String> metadata = Safetensors.metadata(file, in);
        ModelCard card = ofImages(
                model,
                numbers(file, metadata, "input").stream().map(Float::intValue).toList(),
                numbers(file, metadata, "mean"),
                numbers(file, metadata, "standard_deviation"),
                numbered(classes));
        card.check(file);
        return card;
    }

    private static List<Float> numbers(String file, Map<String, String> metadata, String name) {
        String json = metadata.getOrDefault(name, "null");
        return List.of(Json.read(name + " in " + file, json.getBytes(StandardCharsets.UTF_8), Float[].class));
    }

    private void check(String source) {
        Problems problems = new Problems();

        if (members != null && members < 1) {
            problems.invalid("members in " + source, members, "at least 1");
        }

        if (weights != null
                && (weights.size() != Objects.requireNonNullElse(members, 1)
                        || !weights.stream()
                                .allMatch(weight -> weight != null && weight > 0 && Double.isFinite(weight)))) {
            problems.invalid("weights in " + source, weights, "a positive number for each member");
        }
        if (file.isEmpty() || file.contains("/") || file.startsWith(".")) {
            problems.invalid("file in " + source, file, "the name of a file beside it");
        }
        if (input.size() != 3 || input.stream().anyMatch(extent -> extent < 1)) {
            problems.invalid("input in " + source, input, "three extents of at least 1");
        }
        if (!mean.stream().allMatch(Float::isFinite)) {
            problems.invalid("mean in " + source, mean, "finite numbers");
        }
        if (standardDeviation.size() != mean.size()
                || !standardDeviation.stream().allMatch(deviation -> deviation > 0 && Float.isFinite(deviation))) {
            problems.invalid("standard_deviation in " + source, standardDeviation, mean.size() + " positive numbers");
        }
        if (classes.size() == 1) {
            problems.invalid("classes in " + source, classes, "at least 2 names, or none");
        }
        problems.throwIfAny();
    }
}
