package org.quorumsgd.backend.onnx;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.quorumsgd.backend.onnx.OnnxProto.Type;
import org.quorumsgd.data.reading.TableReading;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.features.Spellings;
import org.quorumsgd.model.features.Transform;
import org.quorumsgd.values.ColumnReading;
import org.quorumsgd.values.ColumnType;
import org.quorumsgd.values.WrittenForm;

/** The names and types of what a served model takes and gives, and what a client must know to convert a table's values to them. */
public final class ServingSchema {

    /** The version of the description that {@code quorum_serving.py} reads. */
    private static final int FORMAT = 3;

    static final String PREDICTION = "prediction";

    private static final double MICROSECONDS_PER_DAY = 86_400e6;

    private final Preprocessing preprocessing;
    private final TableReading reading;
    private final Map<String, ColumnReading> readings = new HashMap<>();
    private final Map<String, String> inputs = new HashMap<>();

    public ServingSchema(Preprocessing preprocessing, TableReading reading) {
        this.preprocessing = preprocessing;
        this.reading = reading;
        reading.columns().forEach(column -> readings.put(column.name(), column));
        Set<String> taken = new HashSet<>(List.of(""));
        taken.addAll(predictions());
        IntStream.range(0, preprocessing.classes().size()).forEach(index -> taken.add(probability(index)));
        for (Column column : preprocessing.columns()) {
            String name = column.name();
            while (!Collections.disjoint(taken, tensors(column, name))) {
                name += "_";
            }
            taken.addAll(tensors(column, name));
            inputs.put(column.name(), name);
        }
    }

    /** Returns the name of the int64 input that a column has besides its double, if its codes need all 64 bits. */
    Optional<String> codeInput(Column column) {
        return preprocessing.hasLongCodes(column.name()) ? Optional.of(input(column) + ".code") : Optional.empty();
    }

    private List<String> tensors(Column column, String name) {
        if (preprocessing.hasLongCodes(column.name())) {
            return List.of(name, name + ".code");
        }
        return column.kind().hasEntries() ? List.of(name + ".indices", name + ".values") : List.of(name);
    }

    public Preprocessing preprocessing() {
        return preprocessing;
    }

    /** Returns the name of a column's input. It is the column's own, with underscores appended if another tensor has that name. */
    String input(Column column) {
        return Objects.requireNonNull(inputs.get(column.name()), column.name());
    }

    /** Returns a prefix that the name of no input or output has. */
    String innerPrefix() {
        int slashes = inputs.values().stream()
                .mapToInt(name -> name.length() - name.replaceFirst("^/+", "").length())
                .max()
                .orElse(0);
        return "/".repeat(slashes + 1);
    }

    /** Returns the names of the outputs that have the {@link #predictionType}. */
    public List<String> predictions() {
        return preprocessing.task().predictionColumns();
    }

    /** Returns the name of the output that holds a class's probability. */
    public String probability(int index) {
        return "probability_" + className(index);
    }

    /** Returns a class as users write it. Training names booleans 0 and 1, and dates by their days since 1970. */
    String className(int index) {
        String name = preprocessing.classes().get(index);
        return switch (typeOf(preprocessing.label())) {
            case BOOLEAN -> Boolean.toString(!name.equals("0"));
            case DATE -> LocalDate.ofEpochDay(Long.parseLong(name)).toString();
            case TIMESTAMP ->
                Instant.EPOCH
                        .plus(Math.round(Double.parseDouble(name) * MICROSECONDS_PER_DAY), ChronoUnit.MICROS)
                        .toString();
            default -> name;
        };
    }

    public Type predictionType() {
        List<String> classes = preprocessing.classes();
        if (classes.isEmpty()) {
            return Type.DOUBLE;
        }
        return switch (typeOf(preprocessing.label())) {
            case BOOLEAN -> Type.BOOL;
            case NUMBER -> classes.stream().allMatch(name -> name.matches("-?\\d+")) ? Type.INT64 : Type.DOUBLE;
            default -> Type.STRING;
        };
    }

    private ColumnType typeOf(String column) {
        ColumnReading read = readings.get(column);
        return read == null ? ColumnType.OTHER : read.type();
    }

    /**
     * Returns the strings that stand for a missing category, because a tensor of strings has no null. They are the empty string and what
     * Python makes of its missing values, except those that are categories of this column.
     */
    static List<String> nulls(Column column) {
        List<String> nulls = new ArrayList<>(List.of("", "None", "nan", "<NA>"));
        nulls.removeIf(column.categories()::contains);
        for (String other = "<missing>"; nulls.isEmpty(); other += "_") {
            if (!column.categories().contains(other)) {
                nulls.add(other);
            }
        }
        return nulls;
    }

    /** Returns the table's column of which a feature is a field. */
    public Optional<String> struct(Column column) {
        String name = column.name();
        return IntStream.range(0, name.length())
                .filter(at -> name.charAt(at) == '.')
                .mapToObj(at -> name.substring(0, at))
                .filter(outer ->
                        readings.containsKey(outer) && typeOf(outer) == ColumnType.OTHER && !inputs.containsKey(outer))
                .findFirst();
    }

    /** Describes each column: its input, its kind, and how training read its values. */
    String toJson() {
        ObjectNode root = JsonNodeFactory.instance.objectNode().put("format", FORMAT);
        ZoneId zone = ZoneId.of(reading.zone()).normalized();
        if (zone instanceof ZoneOffset offset) {
            root.put("zone", offset.getTotalSeconds());
        } else {
            root.put("zone", zone.getId());
        }
        ArrayNode columns = root.putArray("columns");
        preprocessing.columns().forEach(column -> describe(column, columns.addObject()));
        if (!reading.fields().isEmpty()) {
            reading.fields().forEach(root.putArray("fields")::add);
        }
        return root.toString();
    }

    private void describe(Column column, ObjectNode node) {
        ColumnReading read = readings.get(column.name());
        ColumnType type = typeOf(column.name());
        String kind = type == ColumnType.TIMESTAMP || type == ColumnType.BOOLEAN
                ? type.name()
                : column.kind().name();
        node.put("name", column.name())
                .put("input", input(column))
                .put("kind", kind.toLowerCase(Locale.ROOT))
                .put("length", column.length());
        struct(column).ifPresent(name -> node.put("struct", name));
        codeInput(column).ifPresent(name -> node.put("code_input", name));
        if (column.transform() instanceof Transform.Entries entries && entries.anyScript()) {
            node.put("any_script", true);
        }
        if (column.isCategory()) {
            nulls(column).forEach(node.putArray("nulls")::add);
        }
        if (column.kind().hasKeys()) {
            column.categories()
                    .forEach(node.put("pooled", column.pooledShare() > 0).putArray("keys")::add);
        } else if (read != null) {
            ArrayNode missing = node.putArray("missing");
            read.missing().forEach(missing::add);
            if (!read.storedMissingNumbers().isEmpty()) {
                read.storedMissingNumbers().forEach(node.putArray("missing_numbers")::add);
            }
            node.put("trim", read.trimmed());
            if (read.trimmed()) {
                missing.add("");
            }
            read.booleans().forEach(node.putArray("booleans")::add);
            Spellings.of(column)
                    .forEach((number, category) -> node.withObject("/spellings").put(number, category));
            node.put("digits", read.digits())
                    .put("decimal_comma", read.decimalForm(reading.decimalComma()) == WrittenForm.DECIMAL_COMMA);
        }
    }
}
