package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorumsgd.platform.driver.ExitCode;

/** All data here are damaged, so a command that read them first would report that instead. */
final class RequiredGpuTest {
    private static final String REQUIRED = "spark.quorum.gpu.required";

    @TempDir
    private Path directory;

    @BeforeEach
    void requireGpus() {
        System.setProperty(REQUIRED, "true");
    }

    @AfterEach
    void allowCpus() {
        System.clearProperty(REQUIRED);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        train ~/run.conf                                           | plain Java
        batch ~/batch.conf                                         | plain Java
        train ~/rows.parquet --label y                             | plain Java
        train ~/rows.parquet --label y --set model.backend=torch   | build it with -Pgpu
        train ~/images --label y                                   | build it with -Pgpu
        """)
    void aCommandSaysWhyItCannotUseAGpuBeforeItReadsData(String command, String cause) throws IOException {
        Path rows = Files.writeString(directory.resolve("rows.parquet"), "damaged");
        Files.writeString(
                Files.createDirectories(directory.resolve("images/cat")).resolve("1.png"), "damaged");
        String run = "model.preset = table, data.path = \"" + rows + "\"\n";
        Files.writeString(directory.resolve("run.conf"), run);
        Files.writeString(directory.resolve("batch.conf"), run + "batch.grid.seed = [1, 2]");

        InProcess ended = InProcess.run(
                (command + " --out ~/out").replace("~", directory.toString()).split(" "));

        assertThat(ended.err())
                .singleElement()
                .asString()
                .startsWith("Invalid device: ")
                .contains(cause);
        assertThat(ended.exitCode()).isEqualTo(ExitCode.INVALID_INPUT.code);
    }
}
