package org.quorumsgd.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import org.quorumsgd.config.Key;
import org.quorumsgd.config.Quirk;
import org.quorumsgd.config.RetiredKeys;

/** The step from a manifest of version 1, in which the number {@code behaviour} and the absence of keys told the releases apart. */
final class ManifestMigration {

    /** The last behaviour that had each quirk. */
    private static final Map<Quirk, Integer> LAST_WITH = Map.of(
            Quirk.RAW_WORKBOOK_VALUES, 1,
            Quirk.FINAL_MODEL_APART, 2,
            Quirk.RAW_NESTED_VALUES, 4,
            Quirk.OTHER_BINS_AND_SCALES, 4,
            Quirk.ROUNDED_WHOLE_NUMBERS, 5,
            Quirk.GEOJSON_AS_ONE_ROW, 5,
            Quirk.HASHED_RECORDS, 7,
            Quirk.RARE_IDS, 7);

    /** The same for the quirks that only the runs of a PyTorch model have. */
    private static final Map<Quirk, Integer> LAST_OF_PYTORCH = Map.of(Quirk.SCALED_RATES, 1, Quirk.OTHER_BUFFERS, 5);

    private ManifestMigration() {}

    static void nameQuirks(ObjectNode manifest) {
        if (!(manifest.path("configuration") instanceof ObjectNode keys)) {
            return;
        }
        int behaviour = keys.path("behaviour").asInt(1);
        String data = keys.at("/data/format").asText();
        boolean isTable = data.equals("table");
        if (isTable) {
            ArrayNode quirks = manifest.putArray("quirks");
            Map<Quirk, Integer> ofModel = keys.at("/model/python").isTextual() ? LAST_OF_PYTORCH : Map.of();
            for (Quirk quirk : Quirk.values()) {
                if (behaviour <= LAST_WITH.getOrDefault(quirk, ofModel.getOrDefault(quirk, 0))) {
                    quirks.add(quirk.name());
                }
            }
            if (behaviour <= LAST_WITH.getOrDefault(Quirk.RAW_NESTED_VALUES, 0)
                    && manifest.at("/versions/spark").asText().startsWith("3.")) {
                quirks.add(Quirk.COMPACT_NESTED_TEXTS.name());
            }
            putIfAbsent(keys, "shuffle", "stored");
            putIfAbsent(keys.path("data"), "detection", "basic");
        } else {
            if (data.matches("auto|folder|parquet")) {
                putIfAbsent(keys.path("data"), "decoding", "basic");
            }
            if (keys.at("/model/backend").asText().equals("torch")) {
                putIfAbsent(keys.path("model"), "cpu-convolution", "direct");
            }
            if (keys.at("/model/batch-norm-evaluation").asText().equals("batch")) {
                putIfAbsent(keys.path("evaluation"), "order", "stored");
            }
        }
        RetiredKeys.all().forEach(key -> remove(keys, key));
    }

    private static void putIfAbsent(JsonNode section, String key, String value) {
        if (section instanceof ObjectNode keys && !keys.has(key)) {
            keys.put(key, value);
        }
    }

    private static void remove(ObjectNode keys, Key<?> key) {
        String[] path = key.name().split("\\.", 2);
        if ((path.length == 1 ? keys : keys.path(path[0])) instanceof ObjectNode section) {
            section.remove(path[path.length - 1]);
        }
    }
}
