package org.quorumsgd.table;

import java.io.Serializable;
import java.util.HashMap;
import java.util.HashSet;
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
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.NearestName;
import org.quorumsgd.config.Problems;
import org.quorumsgd.data.ComposedText;

/**
 * The kinds that {@code data.column-kinds} or Spark ML's metadata give a column.
 *
 * @param elements those of single elements of an array or vector
 */
record StatedKinds(Kind ofColumn, Map<Integer, Kind> elements) implements Serializable {
    static final StatedKinds NONE = new StatedKinds(Kind.DETECTED, Map.of());

    private static final String KEY = Keys.DATA_COLUMN_KINDS.name();
    private static final Pattern ELEMENT = Pattern.compile("(?s)(.+)\\[(\\d{1,9})]");

    enum Kind {
        DETECTED,
        NUMBER,
        CATEGORY,
        ID,
        TEXT,
        DATE;

        boolean isCategorical() {
            return this == CATEGORY || this == ID;
        }
    }

    Kind of(int element) {
        return elements.isEmpty() ? ofColumn : elements.getOrDefault(element, ofColumn);
    }

    /**
     * Returns the kinds of each feature column by its name.
     *
     * @throws InvalidInputException if the key names an unknown column, or a kind that the column cannot have
     */
    static Map<String, StatedKinds> of(
            StructType schema, List<SelectedColumns.Feature> features, Configuration configuration) {
        Map<String, StatedKinds> kinds = new HashMap<>();
        features.forEach(feature -> kinds.put(
                feature.name(),
                feature.kind() == SelectedColumns.Kind.SPARSE ? NONE : ofMetadata(schema.apply(feature.name()))));
        List<String> names =
                features.stream().map(SelectedColumns.Feature::name).toList();
        Set<String> seen = new HashSet<>();
        Problems problems = new Problems();
        for (String entry : configuration.value(Keys.DATA_COLUMN_KINDS)) {
            String written = ComposedText.of(entry.substring(0, entry.lastIndexOf('=')));
            String target = names.contains(written) ? written : written.strip();
            Kind kind = Kind.valueOf(
                    entry.substring(entry.lastIndexOf('=') + 1).strip().toUpperCase(Locale.ROOT));
            Matcher element = ELEMENT.matcher(target);
            boolean isElement = !names.contains(target) && element.matches();
            String name = isElement ? element.group(1) : target;
            StatedKinds known = kinds.get(name);
            if (known == null) {
                problems.invalid(
                        KEY,
                        entry,
                        "a feature column"
                                + NearestName.to(name, names)
                                        .map(near -> "; did you mean " + near + "?")
                                        .orElse(": " + String.join(", ", names)));
                continue;
            }
            List<Kind> possible = possible(features.get(names.indexOf(name)));
            if (!seen.add(target)) {
                problems.invalid(KEY, entry, "each column once");
            } else if (!possible.contains(kind)) {
                problems.invalid(
                        KEY,
                        entry,
                        possible.stream()
                                        .map(each -> each.name().toLowerCase(Locale.ROOT))
                                        .collect(Collectors.joining(" or "))
                                + ", because the column is read as "
                                + schema.apply(name).dataType().simpleString()
                                + (kind == Kind.DATE
                                        ? "; dateFormat in data.options reads other spellings of dates"
                                        : ""));
            } else {
                kinds.put(
                        name,
                        isElement
                                ? known.with(Integer.parseInt(element.group(2)), kind)
                                : new StatedKinds(kind, Map.of()));
            }
        }
        problems.throwIfAny();
        return kinds;
    }

    private StatedKinds with(int element, Kind kind) {
        Map<Integer, Kind> all = new HashMap<>(elements);
        all.put(element, kind);
        return new StatedKinds(ofColumn, all);
    }

    private static List<Kind> possible(SelectedColumns.Feature feature) {
        return switch (feature.kind()) {
            case SPARSE -> List.of(Kind.NUMBER);
            case TEXT -> List.of(Kind.NUMBER, Kind.CATEGORY, Kind.ID, Kind.TEXT);
            case NUMBER, NUMBERS ->
                feature.isDate()
                        ? List.of(Kind.NUMBER, Kind.CATEGORY, Kind.ID, Kind.DATE)
                        : List.of(Kind.NUMBER, Kind.CATEGORY, Kind.ID);
        };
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
