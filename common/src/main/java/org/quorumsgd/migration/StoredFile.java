package org.quorumsgd.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.function.Consumer;
import org.quorumsgd.config.InvalidInputException;

/** The files that have versions, with the step from each version to the next. A version that only adds optional fields needs no step. */
public enum StoredFile {
    MANIFEST("format", 2),
    CHECKPOINT("version", 6),
    MODEL("version", 3),
    PREPARATION("format", 5),
    READING("format", 2),
    SPLIT("format", 1),
    SEEN("format", 1),
    MISSING("format", 1),
    HELD_OUT("format", 1),
    BACKGROUND("format", 2),
    EVALUATION("version", 2),
    GATE("format", 2);

    private final String field;
    private final int newest;

    StoredFile(String field, int newest) {
        this.field = field;
        this.newest = newest;
    }

    /** Returns the version that this release writes. */
    public int newest() {
        return newest;
    }

    /**
     * Brings a file's content to today's form, in place. What is no JSON object is left to the reader to report.
     *
     * @param file its name in errors
     * @return whether it had another form
     * @throws InvalidInputException if a later release has written it
     */
    public boolean migrate(String file, JsonNode json) {
        if (!(json instanceof ObjectNode root)) {
            return false;
        }
        int stored = root.hasNonNull(field) ? root.get(field).asInt() : 1;
        if (stored < 1 || stored > newest) {
            throw InvalidInputException.of("Invalid " + field + " of " + file + ": " + root.get(field)
                    + " (expected at most " + newest + "; this file needs a newer Quorum)");
        }
        for (int from = stored; from < newest; from++) {
            step(from).accept(root);
        }
        root.put(field, newest);
        return stored < newest;
    }

    private Consumer<ObjectNode> step(int from) {
        return switch (this + " " + from) {
            case "MANIFEST 1" -> ManifestMigration::nameQuirks;
            case "CHECKPOINT 5" -> StoredFile::dropClipping;
            case "PREPARATION 1" -> StoredFile::nameTransforms;
            case "PREPARATION 2" -> StoredFile::roundLabelScaling;

            default -> root -> {};
        };
    }

    /** Steered rounds remembered a gradient norm, at twice which they clipped. */
    private static void dropClipping(ObjectNode checkpoint) {
        if (checkpoint.at("/pace/steering") instanceof ObjectNode steering) {
            steering.remove("gradient_norm");
        }
    }

    /** Columns with categories were one-hot encoded, and the others standardized. */
    private static void nameTransforms(ObjectNode preparation) {
        for (JsonNode column : preparation.path("columns")) {
            int categories = column.path("categories").size();
            if (column instanceof ObjectNode fields) {
                fields.put(
                                "kind",
                                categories > 0
                                        ? "category"
                                        : column.required("numbers").asInt() == 1 ? "number" : "numbers")
                        .put("transform", categories > 0 ? "one-hot" : "standardize")
                        .put("size", categories);
            }
        }
    }

    /** The scaling was written with the digits of a float. */
    private static void roundLabelScaling(ObjectNode preparation) {
        for (String name : new String[] {"targetMean", "targetDeviation"}) {
            preparation.put(name, (double) (float) preparation.required(name).asDouble());
        }
    }
}
