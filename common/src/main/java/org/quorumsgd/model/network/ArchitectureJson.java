package org.quorumsgd.model.network;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.model.features.Input;

/**
 * An {@link Architecture} as JSON. An input or an operation is written as its record's components, with the record's name in snake case as
 * its {@code type}. Only the records that {@link Input} and {@link Op} permit can be read.
 */
public final class ArchitectureJson {
    private static final String TYPE = "type";
    private static final JsonMapper MAPPER = JsonMapper.builder()
            .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
            .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
            .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .build();

    private ArchitectureJson() {}

    public static JsonNode write(Architecture architecture) {
        ObjectNode json = MAPPER.createObjectNode();
        ArrayNode inputs = json.putArray("inputs");
        architecture.inputs().forEach(input -> inputs.add(typed(input)));
        ArrayNode nodes = json.putArray("nodes");
        for (Node node : architecture.nodes()) {
            ObjectNode entry = nodes.addObject().put("name", node.name());
            node.inputs().forEach(entry.putArray("inputs")::add);
            entry.set("op", typed(node.op()));
        }
        return json;
    }

    /**
     * Reads what {@link #write} wrote.
     *
     * @param file the name that error messages give
     * @throws InvalidInputException if it describes no network
     */
    public static Architecture read(String file, JsonNode json) {
        List<Input> inputs = new ArrayList<>();
        json.path("inputs").forEach(input -> inputs.add(record(file, input, Input.class)));
        long dense = inputs.stream().filter(Input.Floats.class::isInstance).count();
        if (dense != 1) {
            throw invalid(file, dense + " inputs of floats", "one");
        }
        List<Node> nodes = new ArrayList<>();
        for (JsonNode node : json.path("nodes")) {
            List<String> from = new ArrayList<>();
            node.path("inputs").forEach(name -> from.add(name.asText()));
            nodes.add(new Node(node.path("name").asText(), record(file, node.path("op"), Op.class), from));
        }
        return new Architecture(inputs, nodes);
    }

    static String typeName(Class<?> type) {
        return type.getSimpleName().replaceAll("(?<=.)(?=\\p{Upper})", "_").toLowerCase(Locale.ROOT);
    }

    private static ObjectNode typed(Object record) {
        ObjectNode components = MAPPER.valueToTree(record);
        return MAPPER.createObjectNode().put(TYPE, typeName(record.getClass())).setAll(components);
    }

    private static <T> T record(String file, JsonNode json, Class<T> sealed) {
        Map<String, Class<?>> types = new TreeMap<>();
        for (Class<?> type : sealed.getPermittedSubclasses()) {
            types.put(typeName(type), type);
        }
        String name = json.path(TYPE).asText();
        Class<?> type = types.get(name);
        if (type == null) {
            throw invalid(file, "the type \"" + name + "\"", "one of " + String.join(", ", types.keySet()));
        }
        ObjectNode components = json.deepCopy();
        components.remove(TYPE);
        try {
            return sealed.cast(MAPPER.treeToValue(components, type));
        } catch (JsonProcessingException e) {
            String problem = e.getOriginalMessage().lines().findFirst().orElse("");
            throw invalid(file, problem, "the settings of " + name);
        }
    }

    private static InvalidInputException invalid(String file, String what, String expected) {
        return InvalidInputException.of(
                "Invalid architecture in " + file + ": " + what + " (expected " + expected + ")");
    }
}
