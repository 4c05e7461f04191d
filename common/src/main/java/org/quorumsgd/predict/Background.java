package org.quorumsgd.predict;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.features.Preprocessing;
import org.quorumsgd.features.RecordReader;

/**
 * The training rows against which contributions are measured.
 *
 * @param elementNames the names that elements such as {@code features[3]} had before they were assembled
 */
public record Background(List<float[]> records, Map<String, String> elementNames) implements Serializable {
    public static final String FILE = "background.json";

    private static final int FORMAT = 1;
    private static final JsonMapper MAPPER = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
            .build();

    /** Writes the records. For other programs it adds the same rows in the table's own values, and the names of the contributions. */
    public byte[] toJson(Preprocessing preprocessing) throws IOException {
        ObjectNode root = MAPPER.createObjectNode().put("format", FORMAT);
        root.putPOJO("columns", new SourceColumns(preprocessing, elementNames).names());
        root.putPOJO("outputs", preprocessing.task().explainedNames());
        root.putPOJO("elementNames", new TreeMap<>(elementNames));
        root.putPOJO(
                "rows",
                records.stream()
                        .map(record -> new RecordReader(preprocessing, record).row())
                        .toList());
        return MAPPER.writeValueAsBytes(root.putPOJO("records", records));
    }

    /** @throws InvalidInputException if it is not the file that a run with this preprocessing writes */
    public static Background fromJson(String file, byte[] json, Preprocessing preprocessing) {
        String problem = "another format or other columns";
        try {
            JsonNode root = MAPPER.readTree(json);
            if (root.path("format").asInt() == FORMAT) {
                Background read = MAPPER.treeToValue(root, Background.class);
                if (!read.records.isEmpty()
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
