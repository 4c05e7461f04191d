package org.quorumsgd.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorumsgd.config.ConfigurationLoaderTest.problemsOf;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One configuration, saved by editors of several systems. */
final class SavedTextTest {
    private static final String TEXT = "# settings\nagents = 2\noutput.dir = \"Büro\" # of the café\nepochs = 7\n";

    @TempDir
    private Path directory;

    private Configuration load(byte[] content) throws IOException {
        return ConfigurationLoader.fromFile(Files.write(directory.resolve("run.conf"), content), List.of());
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void everyUnicodeEncodingIsReadWithAndWithoutAMark(String charset) throws IOException {
        Configuration expected = ConfigurationLoader.fromText(TEXT, "text", List.of());
        assertThat(expected.value(Keys.OUTPUT_DIR)).isEqualTo("Büro");
        assertThat(load(TEXT.getBytes(Charset.forName(charset)))).isEqualTo(expected);
        assertThat(load(("\uFEFF" + TEXT).getBytes(Charset.forName(charset)))).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\r", "\r\n"})
    void linesEndAsTheyDoOnAnySystem(String end) throws IOException {
        Configuration configuration = load(TEXT.replace("\n", end).getBytes(StandardCharsets.UTF_8));
        assertThat(configuration.value(Keys.AGENTS)).isEqualTo(2);
        assertThat(configuration.value(Keys.EPOCHS)).isEqualTo(7);
    }

    @Test
    void aDecimalCommaIsNamed() {
        assertThat(problemsOf(() ->
                        load("agents = 2\nlearning-rate.initial = 0,05 # small\n".getBytes(StandardCharsets.UTF_8))))
                .containsExactly(
                        "Invalid number in line 2 of " + directory.resolve("run.conf") + ": 0,05 (expected 0.05)");
    }

    @Test
    void includesAreDecodedLikeTheFileThatNamesThem() throws IOException {
        Files.write(directory.resolve("base.conf"), "# base\ragents = 5\r".getBytes(StandardCharsets.UTF_16));
        assertThat(load("include \"base.conf\"".getBytes(StandardCharsets.UTF_8))
                        .value(Keys.AGENTS))
                .isEqualTo(5);
    }

    @Test
    void aCodePageIsRefusedWhereItDecidesAValueAndNotInAComment() throws IOException {
        Charset windows = Charset.forName("windows-1252");
        assertThat(problemsOf(() -> load(TEXT.getBytes(windows))))
                .containsExactly("Invalid output.dir: B\uFFFDro (expected text in UTF-8; save "
                        + directory.resolve("run.conf") + ": 3 in that encoding)");
        assertThat(load(TEXT.replace("Büro", "office").getBytes(windows)).value(Keys.OUTPUT_DIR))
                .isEqualTo("office");
    }
}
