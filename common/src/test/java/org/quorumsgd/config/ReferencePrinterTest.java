package org.quorumsgd.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalDouble;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReferencePrinterTest {
    @Test
    void theReferenceLoadsToTheDefaults() {
        assertThat(ConfigurationLoaderTest.load(ReferencePrinter.reference())).isEqualTo(Configuration.defaults());
    }

    @Test
    void bothFilesNameEveryKeyWithItsText() {
        for (Key<?> key : Keys.all()) {
            assertThat(ReferencePrinter.reference()).contains(key.text(), key.expected(), key.unit());
            assertThat(ReferencePrinter.document()).contains("| `" + key.name() + "` |", key.text(), key.unit());
        }
    }

    @Test
    void everyKeyThatIsChosenForANetworkIsMarked() {
        Set<Key<?>> chosen = new HashSet<>();
        for (String model : List.of("model.python = \"net.py:build\", data.path = rows", "model.preset = resnet")) {
            for (String algorithm :
                    List.of("", "algorithm = qsgd", "algorithm = easgd", "algorithm = sd-qsgd", "algorithm = diloco")) {
                for (int agents : new int[] {2, 8}) {
                    for (long parameters : new long[] {1_000, 300_000_000}) {
                        Configuration run = ConfigurationLoaderTest.load(
                                        model + "\nagents = " + agents + "\n" + algorithm)
                                .stated()
                                .forNetwork(
                                        new LongRounds(
                                                50_000,
                                                false,
                                                true,
                                                true,
                                                new RoundCosts(parameters, 0, 0, false),
                                                true),
                                        OptionalDouble.empty());
                        run.chosenKeys().stream()
                                .filter(key -> !run.value(key).equals(key.defaultValue()))
                                .forEach(chosen::add);
                    }
                }
            }
        }
        assertThat(chosen)
                .contains(Keys.EXCHANGE_DELAY, Keys.QUORUM_REPORTED)
                .filteredOn(key -> !ReferencePrinter.isAutomatic(key))
                .isEmpty();
    }

    @Test
    void bothFilesNameTheKeysOfABatch() {
        for (Key<?> key : EarlyStopSection.KEYS) {
            assertThat(ReferencePrinter.reference()).contains("# " + key.name() + " = ", key.text(), key.expected());
            assertThat(ReferencePrinter.document()).contains("| `" + key.name() + "` |", key.text());
        }
    }

    @Test
    void theFilesOfTheRepositoryAreWhatTheKeysPrint(@TempDir Path printed) throws IOException {
        ReferencePrinter.main(printed.toString());

        for (Path file : new Path[] {ReferencePrinter.REFERENCE, ReferencePrinter.DOCUMENT, ReferencePrinter.PYTHON}) {
            assertThat(repository().resolve(file))
                    .as("%s differs from the keys; print it again with: %s", file, ReferencePrinter.COMMAND)
                    .hasSameTextualContentAs(printed.resolve(file));
        }
    }

    private static Path repository() {
        Path directory = Path.of("").toAbsolutePath();
        return Files.isDirectory(directory.resolve("common")) ? directory : directory.resolveSibling("");
    }
}
