package org.quorumsgd.model.features;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.TrainingLoss;
import org.quorumsgd.migration.StoredFile;
import org.quorumsgd.model.task.TaskJson;

/**
 * The file {@code preparation.json}. A column's object holds the column's fields, the name of its transform and the transform's fields.
 *
 */
final class PreprocessingJson {

    private static final Map<String, Class<? extends Transform>> TRANSFORMS = Map.of(
            "standardize",
            Transform.Standardize.class,
            "one-hot",
            Transform.OneHot.class,
            "bins",
            Transform.Bins.class,
            "lookup",
            Transform.Lookup.class,
            "entries",
            Transform.Entries.class,
            "offset",
            Transform.Offset.class);

    private static final JsonMapper MAPPER = JsonMapper.builder()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
            .enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_ENUMS)
            .build();

    private PreprocessingJson() {}

    static String write(Preprocessing preprocessing) {
        ObjectNode root = MAPPER.createObjectNode()
                .put("format", StoredFile.PREPARATION.newest())
                .put("loss", preprocessing.loss().label());
        TaskJson.write(preprocessing.task(), root);
        ArrayNode columns = root.putArray("columns");
        preprocessing.columns().forEach(column -> write(column, columns.addObject()));
        ArrayNode derived = root.putArray("derived");
        preprocessing.derived().forEach(column -> write(column, derived.addObject()));
        try {
            return MAPPER.writerWithDefaultPrettyPrinter().writeValueAsString(root);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("Preprocessing is plain data", e);
        }
    }

    private static void write(Column column, ObjectNode node) {
        node.put("name", column.name()).put("kind", column.kind().name().toLowerCase(Locale.ROOT));
        node.put("numbers", column.numbers()).putPOJO("categories", column.categories());
        node.put("pooledShare", column.pooledShare());
        node.putPOJO("minimum", column.minimum()).putPOJO("maximum", column.maximum());
        TRANSFORMS.forEach((name, type) -> {
            if (type.isInstance(column.transform())) {
                node.put("transform", name);
            }
        });

        node.setAll(MAPPER.<ObjectNode>valueToTree(column.transform()));
    }

    private static void write(Derived derived, ObjectNode node) {
        write(derived.column(), node);
        node.putPOJO("sources", derived.sources());
        if (derived instanceof ShiftedNumber shifted) {
            node.put("as", "shifted")
                    .put("element", shifted.element())
                    .put("origin", shifted.origin())
                    .put("direction", shifted.direction());
        } else if (derived instanceof Code code) {
            node.put("as", "code").put("element", code.element());
        } else if (derived instanceof Day day) {
            node.put("as", "day").put("first", day.first());
        } else if (derived instanceof Cell cell) {
            node.put("as", "cell")
                    .put("element", cell.element())
                    .put("exponent", cell.exponent())
                    .put("origin", cell.origin());
        } else if (derived instanceof LabelStatistics statistics) {
            node.put("as", "statistics").putPOJO("keys", statistics.keys()).putPOJO("values", statistics.values());
        }
    }

    private static Derived derived(JsonNode node) throws JsonProcessingException {
        List<Integer> sources = List.of(MAPPER.treeToValue(node.required("sources"), Integer[].class));
        int element = node.path("element").asInt();
        return switch (node.required("as").asText()) {
            case "shifted" ->
                new ShiftedNumber(
                        column(node),
                        sources.get(0),
                        element,
                        node.required("origin").asDouble(),
                        node.path("direction").asInt());
            case "code" -> Code.of(column(node), sources.get(0), element);
            case "cell" ->
                new Cell(
                        column(node),
                        sources.get(0),
                        element,
                        node.required("exponent").asInt(),
                        node.required("origin").floatValue());
            case "day" ->
                new Day(column(node), sources.get(0), node.required("first").asInt());
            case "statistics" ->
                new LabelStatistics(
                        column(node),
                        sources,
                        MAPPER.treeToValue(node.required("keys"), long[].class),
                        floats(node.required("values")));
            default -> throw new IllegalArgumentException("the derivation " + node.get("as"));
        };
    }

    static Preprocessing read(String json, String source) {
        try {
            JsonNode root = MAPPER.readTree(json);
            StoredFile.PREPARATION.migrate(source, root);
            List<Column> columns = new ArrayList<>();
            for (JsonNode column : root.required("columns")) {
                columns.add(column(column));
            }
            TrainingLoss loss = TrainingLoss.valueOf(
                    root.required("loss").asText().replace('-', '_').toUpperCase(Locale.ROOT));
            List<Derived> derived = new ArrayList<>();
            for (JsonNode column : root.path("derived")) {
                derived.add(derived(column));
            }
            return new Preprocessing(loss, TaskJson.read(loss, root), columns, derived);
        } catch (InvalidInputException e) {
            throw e;
        } catch (JsonProcessingException | IllegalArgumentException | IndexOutOfBoundsException e) {
            String why = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
            throw InvalidInputException.of(
                    "Invalid preprocessing " + source + ": " + why + " (expected the JSON that a run writes)");
        }
    }

    private static Column column(JsonNode node) throws JsonProcessingException {
        Class<? extends Transform> transform =
                TRANSFORMS.get(node.required("transform").asText());
        if (transform == null) {
            throw new IllegalArgumentException("the transform " + node.get("transform"));
        }
        return new Column(
                node.required("name").asText(),
                MAPPER.treeToValue(node.required("kind"), Column.Kind.class),
                node.required("numbers").asInt(),
                texts(node.path("categories")),
                node.path("pooledShare").asDouble(),
                floats(node.path("minimum")),
                floats(node.path("maximum")),
                MAPPER.treeToValue(node, transform));
    }

    static List<String> texts(JsonNode array) {
        List<String> texts = new ArrayList<>();
        array.forEach(text -> texts.add(text.asText()));
        return texts;
    }

    private static float[] floats(JsonNode array) throws JsonProcessingException {
        return array.isArray() ? MAPPER.treeToValue(array, float[].class) : new float[0];
    }
}
