package org.quorumsgd.predict;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.migration.StoredFile;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.features.RecordReader;

/**
 * The rows against which contributions are measured.
 *
 * @param elementNames the names that elements such as {@code features[3]} had before they were assembled
 * @param centre null if the rows stand only for themselves
 */
public record Background(
        List<float[]> records,
        Map<String, String> elementNames,
        @Nullable Centre centre) implements Serializable {
    public static final String FILE = "background.json";

    private static final JsonMapper MAPPER = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    /**
     * Corrects for what a few rows miss of all training rows, such as rare values. Against all rows, each column's contributions would have the mean
     * 0, so the mean that they have against these few is subtracted.
     *
     * @param baseValues the weighted mean of each explained value over the training rows
     * @param means that of the uncorrected contributions, by explained value and column
     */
    @SuppressWarnings("ArrayRecordComponent") // no one compares centres
    public record Centre(double[] baseValues, double[][] means) implements Serializable {
        public Centre {
            Objects.requireNonNull(baseValues, "baseValues");
            Objects.requireNonNull(means, "means");
        }

        private boolean has(int outputs, int columns) {
            return baseValues.length == outputs
                    && means.length == outputs
                    && Stream.of(means).allMatch(each -> each != null && each.length == columns);
        }
    }

    public Background {
        records = List.copyOf(records);
        elementNames = Map.copyOf(elementNames);
    }

    public Background(List<float[]> records, Map<String, String> elementNames) {
        this(records, elementNames, null);
    }

    /** Writes the records. For other programs it adds the same rows in the table's own values, and the names of the contributions. */
    public byte[] toJson(Preprocessing preprocessing) throws IOException {
        ObjectNode root = MAPPER.createObjectNode().put("format", StoredFile.BACKGROUND.newest());
        root.putPOJO("columns", new SourceColumns(preprocessing, elementNames).names());
        root.putPOJO("outputs", preprocessing.task().explainedNames());
        root.putPOJO("elementNames", new TreeMap<>(elementNames));
        root.putPOJO(
                "rows",
                records.stream()
                        .map(record -> new RecordReader(preprocessing, record).row())
                        .toList());
        if (centre != null) {
            root.putPOJO("centre", centre);
        }
        return MAPPER.writeValueAsBytes(root.putPOJO("records", records));
    }

    /** @throws InvalidInputException if it is not the file that a run with this preprocessing writes */
    public static Background fromJson(String file, byte[] json, Preprocessing preprocessing) {
        String problem = "other columns";
        try {
            JsonNode root = MAPPER.readTree(json);
            StoredFile.BACKGROUND.migrate(file, root);
            if (root.isObject()) {
                Background read = MAPPER.treeToValue(root, Background.class);
                if (!read.records.isEmpty()
                        && (read.centre == null
                                || read.centre.has(
                                        preprocessing.task().explainedNames().size(),
                                        new SourceColumns(preprocessing, read.elementNames)
                                                .names()
                                                .size()))
                        && read.records.stream().allMatch(record -> record.length >= preprocessing.recordNumbers())) {
                    return read;
                }
            }
        } catch (IOException e) {
            problem = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
        }
        throw InvalidInputException.of("Invalid " + file + ": " + problem + " (expected the file that the run wrote)");
    }
}
