package org.quorumsgd.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.quorumsgd.config.InvalidInputException;

final class StoredFileTest {

    private static JsonNode json(String text) throws IOException {
        return new ObjectMapper().readTree(text.replace('\'', '"'));
    }

    private static JsonNode manifest(String configuration) throws IOException {
        JsonNode manifest = json("{'configuration': {" + configuration + "}}");
        assertThat(StoredFile.MANIFEST.migrate("manifest.json", manifest)).isTrue();
        return manifest;
    }

    @Test
    void aRunOnImagesKeepsItsDecodingAndLosesTheRetiredKeys() throws IOException {
        assertThat(
                        manifest(
                                "'behaviour': 1, 'data': {'format': 'auto'}, 'model': {'backend': 'torch', 'tensor-layout': 'basic'}"))
                .isEqualTo(json("""
                        {'format': 2, 'configuration': {'data': {'format': 'auto', 'decoding': 'basic'},
                         'model': {'backend': 'torch', 'cpu-convolution': 'direct'}}}"""));
        assertThat(manifest("'data': {'format': 'folder', 'decoding': 'viewer'}")
                        .at("/configuration/data/decoding")
                        .asText())
                .isEqualTo("viewer");
    }

    @ParameterizedTest
    @CsvSource({
        "7, HASHED_RECORDS RARE_IDS",
        "5, ROUNDED_WHOLE_NUMBERS GEOJSON_AS_ONE_ROW HASHED_RECORDS RARE_IDS",
        "3, RAW_NESTED_VALUES ROUNDED_WHOLE_NUMBERS GEOJSON_AS_ONE_ROW HASHED_RECORDS OTHER_BINS_AND_SCALES RARE_IDS"
    })
    void aTablesNumberBecomesNamedQuirksOnce(int behaviour, String quirks) throws IOException {
        JsonNode manifest = manifest("'behaviour': " + behaviour + ", 'data': {'format': 'table'}");
        JsonNode once = manifest.deepCopy();

        assertThat(manifest.get("quirks")).map(JsonNode::asText).containsExactly(quirks.split(" "));
        assertThat(StoredFile.MANIFEST.migrate("manifest.json", manifest)).isFalse();
        assertThat(manifest).isEqualTo(once);
    }

    @ParameterizedTest
    @CsvSource({"4, 3.5.9, true", "4, 4.0.1, false", "5, 3.5.9, false"})
    void nestedValuesWereCompactTextsOnlyOnSpark3(int behaviour, String spark, boolean isCompact) throws IOException {
        JsonNode manifest =
                json("{'versions': {'spark': '%s'}, 'configuration': {'behaviour': %d, 'data': {'format': 'table'}}}"
                        .formatted(spark, behaviour));
        StoredFile.MANIFEST.migrate("manifest.json", manifest);

        assertThat(manifest.get("quirks").toString().contains("COMPACT_NESTED_TEXTS"))
                .isEqualTo(isCompact);
    }

    @ParameterizedTest
    @EnumSource
    void aFileOfALaterReleaseIsRefused(StoredFile kind) throws IOException {
        JsonNode later = json("{'format': %1$d, 'version': %1$d}".formatted(kind.newest() + 1));

        assertThatThrownBy(() -> kind.migrate("a.json", later))
                .isInstanceOf(InvalidInputException.class)
                .hasMessageEndingWith("of a.json: " + (kind.newest() + 1) + " (expected at most " + kind.newest()
                        + "; this file needs a newer Quorum)");
    }
}
