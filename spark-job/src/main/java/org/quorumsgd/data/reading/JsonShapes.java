package org.quorumsgd.data.reading;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.values.ColumnReading;
import org.quorumsgd.values.ColumnType;

/**
 * Counts in which shapes and letter cases JSON rows write each field, and rewrites the odd ones like the others. Spark would read a field with
 * two shapes as text in all rows, and lose one of two spellings.
 */
final class JsonShapes implements Serializable {
    private static final long serialVersionUID = 1L;
    static final ObjectMapper JSON = JsonMapper.builder()
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS, JsonReadFeature.ALLOW_SINGLE_QUOTES)
            .disable(JsonWriteFeature.WRITE_NAN_AS_STRINGS)
            .build();
    /** A field is a list if it has brackets in one of so many rows. */
    private static final int ROWS_OF_A_LIST = 20;

    private static final int LONGEST_EXAMPLE = 60;

    /** Spark recurses into a schema, and some hundred levels overflow its stack. */
    private static final int DEEPEST = 32;

    private enum Shape {
        VALUE("a single value"),
        LIST("a list"),
        OBJECT("an object");

        private final String text;

        Shape(String text) {
            this.text = text;
        }

        static Shape of(JsonNode node) {
            return node.isObject() ? OBJECT : node.isArray() ? LIST : VALUE;
        }
    }

    /** By the name in lower case. */
    private final TreeMap<String, JsonShapes> fields = new TreeMap<>();

    private final TreeMap<String, Long> spellings = new TreeMap<>();
    private final long[] counts = new long[Shape.values().length];
    private final String[] examples = {"", "", ""};
    private @Nullable JsonShapes elements;
    private long emptyLists;
    /** A file in which one object has this field in two letter cases. */
    private String twiceIn = "";
    /** What {@link #decide} has found; null leaves the values as they are. */
    private @Nullable Shape shape;

    private @Nullable String spelling;

    /** Returns the rows in a line, or in a file that is one array. Spark reports what is malformed. */
    private static List<JsonNode> rows(String text) {
        try {
            JsonNode node = JSON.readTree(text.replaceFirst("^\uFEFF", ""));
            List<JsonNode> rows = new ArrayList<>();
            if (node.isContainerNode()) {
                (node.isArray() ? node : List.of(node)).forEach(rows::add);
            }
            return rows;
        } catch (JsonProcessingException e) {
            return List.of();
        }
    }

    JsonShapes add(String text, String file) {
        rows(text).forEach(row -> add(row, file, 1));
        return this;
    }

    private void add(JsonNode node, String file, int level) {
        if (level > DEEPEST && node.isContainerNode()) {
            throw InvalidInputException.of("Invalid file " + file + ": a row that nests deeper (expected at most "
                    + DEEPEST + " levels of objects and lists)");
        }
        if (node.isArray() && node.isEmpty()) {
            emptyLists++;
        } else if (!node.isNull()) {
            int kind = Shape.of(node).ordinal();
            if (counts[kind]++ == 0) {
                String text = node.toString();
                examples[kind] = text.substring(0, Math.min(LONGEST_EXAMPLE, text.length())) + " in " + file;
            }
        }
        if (node.isArray()) {
            JsonShapes inner = elements == null ? new JsonShapes() : elements;
            elements = inner;
            node.forEach(element -> inner.add(element, file, level + 1));
        }
        Set<String> seen = new HashSet<>();
        node.fieldNames().forEachRemaining(name -> {
            JsonShapes field = fields.computeIfAbsent(key(name), first -> new JsonShapes());
            field.spellings.merge(name, 1L, Long::sum);
            field.twiceIn = seen.add(key(name)) ? field.twiceIn : file;
            field.add(node.get(name), file, level + 1);
        });
    }

    private static String key(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    JsonShapes plus(JsonShapes other) {
        other.fields.forEach((name, field) -> fields.merge(name, field, JsonShapes::plus));
        other.spellings.forEach((name, count) -> spellings.merge(name, count, Long::sum));
        Arrays.setAll(examples, kind -> first(examples[kind], other.examples[kind]));
        Arrays.setAll(counts, kind -> counts[kind] + other.counts[kind]);
        elements =
                elements == null ? other.elements : other.elements == null ? elements : elements.plus(other.elements);
        emptyLists += other.emptyLists;
        twiceIn = first(twiceIn, other.twiceIn);
        return this;
    }

    private static String first(String one, String other) {
        return one.isEmpty() || (!other.isEmpty() && other.compareTo(one) < 0) ? other : one;
    }

    /**
     * Chooses each field's shape and spelling, and returns whether any row must be rewritten.
     *
     * @param trained how the training table was read, whose shapes then hold
     * @param keepsTexts whether training took a field with several shapes as text
     * @param notes gets a line for each field that loses values or is read by a guess
     */
    boolean decide(String name, Optional<TableReading> trained, boolean keepsTexts, List<String> notes) {
        boolean rewrites = elements != null && elements.decide(name + "[]", trained, keepsTexts, notes);
        for (JsonShapes field : fields.values()) {
            String usual = Collections.max(field.spellings.entrySet(), Map.Entry.comparingByValue())
                    .getKey();
            String full = name.isEmpty() ? usual : name + "." + usual;
            Optional<ColumnType> type =
                    trained.flatMap(reading -> reading.of(full)).map(ColumnReading::type);
            boolean wasStruct = trained.stream()
                    .flatMap(reading -> reading.columns().stream())
                    .anyMatch(column -> key(column.name()).startsWith(key(full) + "."));
            rewrites |= field.decideSpelling(usual, full, notes);
            if (!keepsTexts || !type.equals(Optional.of(ColumnType.TEXT))) {
                rewrites |= field.decideShape(full, type, wasStruct, notes);
                rewrites |= field.decide(full, trained, keepsTexts, notes);
            }
        }
        return rewrites;
    }

    private boolean decideSpelling(String usual, String name, List<String> notes) {
        if (spellings.size() > 1) {
            spelling = usual;
            notes.add("The fields " + String.join(" and ", spellings.keySet()) + " are read as one, " + name
                    + (twiceIn.isEmpty()
                            ? ""
                            : "; an object in " + twiceIn + " has both, so rename one if they mean different things"));
        }
        return spelling != null;
    }

    private boolean decideShape(String name, Optional<ColumnType> trained, boolean wasStruct, List<String> notes) {
        long values = counts[Shape.VALUE.ordinal()];
        long lists = counts[Shape.LIST.ordinal()];
        long objects = counts[Shape.OBJECT.ordinal()];
        long shapes = LongStream.of(values, lists + emptyLists, objects)
                .filter(count -> count > 0)
                .count();
        if (shapes < 2) {
            return false;
        }
        long rivals = trained.equals(Optional.of(ColumnType.OTHER)) ? 0 : values;
        Shape chosen;
        if (wasStruct) {
            chosen = Shape.OBJECT;
        } else if (trained.isPresent() && rivals > 0) {
            chosen = Shape.VALUE;
        } else if (lists > 0 && ROWS_OF_A_LIST * lists >= rivals + objects) {
            chosen = Shape.LIST;
        } else {
            chosen = objects > 0 && objects >= rivals ? Shape.OBJECT : rivals == 0 ? Shape.LIST : Shape.VALUE;
        }
        shape = chosen;
        for (Shape odd : Shape.values()) {
            if (odd != chosen && counts[odd.ordinal()] > 0) {
                notes.add(String.format(
                        Locale.ROOT,
                        "Field %s is read as %s, but is %s in %,d rows, such as %s; %s",
                        name,
                        chosen.text,
                        odd.text,
                        counts[odd.ordinal()],
                        examples[odd.ordinal()],
                        chosen == Shape.LIST
                                ? "these are lists of one element"
                                : odd == Shape.LIST
                                        ? "these are missing, unless they hold just that"
                                        : "these are missing"));
            }
        }
        return true;
    }

    /** Returns the rows in a text, each as it was decided. A malformed text stays as it is. */
    List<String> rewritten(String text) {
        List<JsonNode> rows = rows(text);
        return rows.isEmpty() && !text.matches("\\s*(\\[\\s*])?\\s*")
                ? List.of(text)
                : rows.stream().map(row -> text(rewritten(row))).toList();
    }

    private static String text(JsonNode node) {
        try {
            return JSON.writeValueAsString(node);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
    }

    private JsonNode rewritten(JsonNode given) {
        JsonNode node = reshaped(given);
        if (node.isArray()) {
            ArrayNode list = JSON.createArrayNode();
            node.forEach(element -> list.add(elements == null ? element : elements.rewritten(element)));
            return list;
        }
        if (!node.isObject()) {
            return node;
        }
        ObjectNode object = JSON.createObjectNode();
        node.fieldNames().forEachRemaining(name -> {
            JsonShapes field = fields.getOrDefault(key(name), new JsonShapes());
            String usual = Objects.requireNonNullElse(field.spelling, name);
            JsonNode value = field.rewritten(node.get(name));
            if (!object.hasNonNull(usual) || (name.equals(usual) && !value.isNull())) {
                object.set(usual, value);
            }
        });
        return object;
    }

    private JsonNode reshaped(JsonNode node) {
        if (shape == null || node.isNull() || Shape.of(node) == shape) {
            return node;
        }
        if (shape == Shape.LIST) {
            boolean isEmpty = node.isObject() ? node.isEmpty() : node.asText().isEmpty();
            return isEmpty ? JSON.createArrayNode() : JSON.createArrayNode().add(node);
        }
        return node.isArray() && node.size() == 1 && Shape.of(node.get(0)) == shape
                ? node.get(0)
                : NullNode.getInstance();
    }
}
