package org.quorumsgd.data.table.select;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.spark.sql.types.Metadata;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.config.Key;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.NearestName;
import org.quorumsgd.config.Problems;
import org.quorumsgd.data.ComposedText;
import org.quorumsgd.data.table.column.ColumnKind;
import org.quorumsgd.data.table.column.Feature;
import org.quorumsgd.data.table.column.NumberStorage;
import org.quorumsgd.data.table.column.StatedKinds;
import org.quorumsgd.data.table.column.StatedKinds.Kind;
import org.quorumsgd.data.table.column.TextKind;

/** Reads what Spark ML's metadata, {@code data.column-kinds} and {@code data.monotone-constraints} say about the feature columns. */
final class ColumnStatements {
    private static final Pattern ELEMENT = Pattern.compile("(?s)(.+)\\[(\\d{1,9})]");

    private final StructType schema;
    private final Map<String, Feature> features = new LinkedHashMap<>();
    private final Map<String, StatedKinds> kinds = new HashMap<>();

    /** Elements such as {@code features[3]} by the names that they had before they were assembled. */
    private final Map<String, String> elements = new HashMap<>();

    private final Problems problems = new Problems();

    /** @param element -1 for the whole column */
    private record Entry(String text, Feature feature, int element, String value) {}

    /** @throws InvalidInputException if a key names an unknown column, or something that the column cannot be */
    ColumnStatements(StructType schema, List<Feature> learnt, TablePlan plan) {
        this.schema = schema;
        learnt.forEach(feature -> features.put(feature.name(), feature));
        for (Feature feature : learnt) {
            StructField field = schema.apply(feature.name());
            kinds.put(
                    feature.name(),
                    feature.kind().treatments().contains(Kind.ID) ? ofMetadata(field) : StatedKinds.NONE);
            if (feature.isArray()) {
                addElements(field);
            }
        }

        entries(plan.kinds(), Keys.DATA_COLUMN_KINDS).forEach(this::addKind);
        entries(plan.constraints(), Keys.DATA_MONOTONE_CONSTRAINTS).forEach(this::addConstraint);
        elements.keySet()
                .removeIf(name ->
                        features.containsKey(name) || name.equals(plan.roles().offset()));
        problems.throwIfAny();
    }

    /** Returns the kinds of a feature. Any other column, such as the offset, is a number. */
    StatedKinds of(String column) {
        return kinds.getOrDefault(column, new StatedKinds(Kind.NUMBER, Map.of()));
    }

    /** Returns the names that elements had before they were assembled. */
    Map<String, String> elementNames() {
        return elements.entrySet().stream().collect(Collectors.toMap(Map.Entry::getValue, Map.Entry::getKey));
    }

    private void addElements(StructField field) {
        Metadata slots = part(part(field.metadata(), "ml_attr"), "attrs");
        Stream.of("numeric", "nominal", "binary")
                .filter(slots::contains)
                .flatMap(type -> Stream.of(slots.getMetadataArray(type)))
                .filter(slot -> slot.contains("name"))
                .forEach(slot ->
                        elements.putIfAbsent(slot.getString("name"), field.name() + "[" + slot.getLong("idx") + "]"));
    }

    private List<Entry> entries(List<String> texts, Key<List<String>> key) {
        List<Entry> entries = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        for (String text : texts) {
            String written = ComposedText.of(text.substring(0, text.lastIndexOf('=')));
            String name = features.containsKey(written) ? written : written.strip();
            String target = features.containsKey(name) ? name : elements.getOrDefault(name, name);
            Matcher element = ELEMENT.matcher(target);
            boolean isElement = !features.containsKey(target) && element.matches();
            Feature feature = features.get(isElement ? element.group(1) : target);
            if (feature == null) {
                List<String> names = Stream.concat(
                                features.keySet().stream(),
                                elements.keySet().stream().sorted())
                        .toList();
                problems.invalid(key.name(), text, "a feature column" + NearestName.hint(target, names));
            } else if (!seen.add(target)) {
                problems.invalid(key.name(), text, "each column once");
            } else {
                entries.add(new Entry(
                        text,
                        feature,
                        isElement ? Integer.parseInt(element.group(2)) : -1,
                        text.substring(text.lastIndexOf('=') + 1).strip()));
            }
        }
        entries.sort(Comparator.comparingInt(Entry::element));
        return entries;
    }

    private void addKind(Entry entry) {
        String name = entry.feature.name();
        Kind kind = Kind.valueOf(entry.value.toUpperCase(Locale.ROOT));
        if (!entry.feature.kind().treatments().contains(kind)) {
            problems.invalid(
                    Keys.DATA_COLUMN_KINDS.name(),
                    entry.text,
                    entry.feature.kind().treatments().stream()
                                    .map(each -> each.name().toLowerCase(Locale.ROOT))
                                    .reduce((some, last) -> some + " or " + last)
                                    .orElse("no kind")
                            + ", because the column is read as "
                            + schema.apply(name).dataType().simpleString()
                            + (kind == Kind.DATE
                                    ? "; dateFormat in data.options reads other spellings of dates"
                                    : kind == Kind.LIST ? "; in SQL, split or from_json makes a list of a text" : ""));
        } else if (kind == Kind.LIST
                && (entry.element >= 0
                        || !entry.feature
                                .kind()
                                .as(kind, NumberStorage.FLOAT)
                                .isOf(schema.apply(name).dataType()))) {
            problems.invalid(Keys.DATA_COLUMN_KINDS.name(), entry.text, "a whole array of texts or numbers as a list");
        }
        kinds.put(name, of(name).with(entry.element, kind));
    }

    private void addConstraint(Entry entry) {
        StatedKinds known = of(entry.feature.name());
        if (entry.value.equals("0")) {
            kinds.put(
                    entry.feature.name(),
                    known.of(entry.element).direction() == 0 ? known : known.with(entry.element, Kind.NUMBER));
            return;
        }
        if (elements.containsKey(entry.feature.name())) {
            problems.invalid(
                    Keys.DATA_MONOTONE_CONSTRAINTS.name(),
                    entry.text,
                    "a column that is a feature once; it is also " + elements.get(entry.feature.name()));
        }
        ColumnKind kind = entry.feature.kind().as(known.of(0), NumberStorage.FLOAT);
        boolean isCategorical = known.of(entry.element).isCategorical()
                || (entry.element < 0 && known.elements().values().stream().anyMatch(Kind::isCategorical))
                || kind instanceof TextKind;
        if (isCategorical || !kind.hasNumbers()) {
            problems.invalid(
                    Keys.DATA_MONOTONE_CONSTRAINTS.name(),
                    entry.text,
                    "a column of numbers or dates; this one is "
                            + (isCategorical ? "categorical, so its values have no order" : kind.expected()));
        }
        kinds.put(
                entry.feature.name(), known.with(entry.element, entry.value.equals("-1") ? Kind.FALLING : Kind.RISING));
    }

    /** {@code StringIndexer} and {@code VectorIndexer} mark values as nominal. So does {@code Bucketizer}, but its values are ordered. */
    private static StatedKinds ofMetadata(StructField field) {
        Metadata attribute = part(field.metadata(), "ml_attr");
        if (attribute.contains("type") && attribute.getString("type").equals("nominal") && !isOrdered(attribute)) {
            return new StatedKinds(Kind.CATEGORY, Map.of());
        }
        Map<Integer, Kind> elements = new HashMap<>();
        if (part(attribute, "attrs").contains("nominal")) {
            Stream.of(part(attribute, "attrs").getMetadataArray("nominal"))
                    .filter(slot -> !isOrdered(slot))
                    .forEach(slot -> elements.put((int) slot.getLong("idx"), Kind.CATEGORY));
        }
        return new StatedKinds(Kind.DETECTED, elements);
    }

    private static Metadata part(Metadata metadata, String name) {
        return metadata.contains(name) ? metadata.getMetadata(name) : Metadata.empty();
    }

    private static boolean isOrdered(Metadata attribute) {
        return attribute.contains("ord") && attribute.getBoolean("ord");
    }
}
