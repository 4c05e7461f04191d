package org.quorumsgd.backend.python;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import org.quorumsgd.config.InvalidInputException;

/** Turns the {@code python.json} of any release into today's form. {@code migration.py} does the same, because a saved model also loads without Java. */
final class DescriptionMigration {
    static final int VERSION = 4;

    /** The flags of {@link Layout} that a model gets if its behaviour was below the number. */
    private static final Map<String, Integer> FLAGS = Map.of(
            "keepsCompiled",
            5,
            "skipsRecognition",
            6,
            "zeroBatchIndex",
            6,
            "ignoresSftArguments",
            7,
            "plainTexts",
            7,
            "cutsPromptEnd",
            8,
            "floatDecimals",
            8);

    private DescriptionMigration() {}

    /** @throws InvalidInputException if a later release has written it, or it has no layout */
    static JsonNode migrated(String path, JsonNode stored) {
        int version = stored.path("version").asInt();
        if (version < 1 || version > VERSION) {
            throw InvalidInputException.of("Invalid version of " + path + ": " + stored.path("version")
                    + " (expected at most " + VERSION + "; a later Quorum reads it)");
        }
        if (version == VERSION) {
            return stored;
        }
        ObjectNode description = stored.deepCopy();
        if (!(description.get("layout") instanceof ObjectNode layout)) {
            throw InvalidInputException.of("Invalid " + path + ": no layout (expected the file that training wrote)");
        }
        int behaviour = layout.path("behaviour").asInt(1);
        layout.remove("behaviour");
        if (behaviour < 2) {
            layout.putNull("shapes");
        }
        FLAGS.forEach((name, below) -> layout.put(name, behaviour < below));
        if (!description.hasNonNull("schema")) {
            description.put("schema", new byte[0]).putArray("localTimes");
        }
        return description.put("version", VERSION);
    }
}
