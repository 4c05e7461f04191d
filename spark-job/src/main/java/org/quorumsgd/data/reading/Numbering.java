package org.quorumsgd.data.reading;

import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.spark.sql.types.Metadata;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.quorumsgd.config.PlainLine;
import org.quorumsgd.config.Problems;
import org.quorumsgd.run.QuorumHash;

/**
 * Which category each number of a column stands for, as the metadata of a {@code StringIndexer} says. A hash keeps the categories private.
 *
 * @param sha256 of the categories in their order
 */
public record Numbering(int categories, String sha256) implements Serializable {
    private static final String ATTRIBUTE = "ml_attr";
    /** The last category of {@code handleInvalid = keep}. */
    private static final String UNKNOWN = "__unknown";

    /** Returns the numberings of the columns that a reading uses, by the column or its element. */
    static Map<String, Numbering> of(StructType schema, TableReading reading) {
        Map<String, Numbering> found = new TreeMap<>();
        categories(schema, reading).forEach((name, all) -> found.put(name, of(all)));
        return found;
    }

    private static Numbering of(List<String> categories) {
        return new Numbering(
                categories.size(),
                QuorumHash.sha256(String.join("\0", categories).getBytes(StandardCharsets.UTF_8)));
    }

    /** @throws org.quorumsgd.config.InvalidInputException unless the earlier categories still have their numbers; new ones may follow */
    static void requireAsIn(TableReading earlier, StructType schema, TableReading reading) {
        Problems problems = new Problems();
        categories(schema, reading).forEach((name, all) -> {
            Numbering before = earlier.numberings().get(name);
            if (before != null && !before.equals(of(all.subList(0, Math.min(all.size(), before.categories))))) {
                problems.invalid(
                        "column " + PlainLine.of(name),
                        "its StringIndexer has numbered the categories anew",
                        "the numbers of the earlier run: reuse its StringIndexerModel, or append new categories with from_labels");
            }
        });
        problems.throwIfAny();
    }

    private static Map<String, List<String>> categories(StructType schema, TableReading reading) {
        Map<String, List<String>> found = new TreeMap<>();
        for (StructField field : schema.fields()) {
            if (reading.of(field.name()).isPresent() && field.metadata().contains(ATTRIBUTE)) {
                Metadata attribute = field.metadata().getMetadata(ATTRIBUTE);
                add(found, field.name(), attribute);
                for (Metadata element : elements(attribute, "nominal")) { // of a VectorAssembler
                    add(found, field.name() + "[" + element.getLong("idx") + "]", element);
                }
                List<String> hot = elements(attribute, "binary").stream() // of a OneHotEncoder
                        .filter(element -> element.contains("name"))
                        .map(element -> element.getString("name"))
                        .toList();
                if (!hot.isEmpty()) {
                    found.put(field.name(), hot);
                }
            }
        }
        return found;
    }

    private static List<Metadata> elements(Metadata vector, String kind) {
        boolean hasAny = vector.contains("attrs") && vector.getMetadata("attrs").contains(kind);
        return hasAny ? List.of(vector.getMetadata("attrs").getMetadataArray(kind)) : List.of();
    }

    private static void add(Map<String, List<String>> found, String name, Metadata attribute) {
        // The ordered values of a Bucketizer are its boundaries, which may move.
        if (attribute.contains("vals") && !(attribute.contains("ord") && attribute.getBoolean("ord"))) {
            List<String> categories = new ArrayList<>(List.of(attribute.getStringArray("vals")));
            categories.remove(UNKNOWN);
            found.put(name, categories);
        }
    }
}
