package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.platform.driver.ExitCode;

/** The core jar in a JVM without the vector module. The Python tests try its estimators and workers. */
@Tag("cluster")
final class CoreJarIT {
    private static final String JAVA = System.getProperty("java.home") + "/bin/java ";

    @TempDir
    private Path directory;

    private static List<String> java(String options) {
        return List.of((JAVA + JobProcess.LIGHT_JVM + options).split(" ", -1));
    }

    @Test
    void itTakesATableThroughEveryCommandAndNamesTheFullJarForOtherModels() throws IOException {
        Files.write(
                directory.resolve("rows.csv"),
                Stream.concat(
                                Stream.of("x,city,y"),
                                IntStream.range(0, 200).mapToObj(i -> i * 37 % 101 + ",c" + i % 5 + "," + (i % 3 == 0)))
                        .toList());
        Files.writeString(
                directory.resolve("sweep.conf"), "include \"pinned.conf\"\nepochs = 1\nbatch.grid.seed = [1, 2]");
        Files.writeString(directory.resolve("mlp.conf"), "agents = 2, rounds = 1");

        try (JobProcess job = PlainJava.start(
                directory,
                java(""),
                PlainJava.coreJar(),
                "init rows.csv --label y",
                PlainJava.pinnedRun(directory),
                "score pinned --data rows.csv --to scored",
                "report pinned",
                "batch sweep.conf --out batches",
                "train mlp.conf --out refused",
                "train pinned.conf --out refused --set model.backend=torch",
                "score pinned --set model.backend=torch")) {
            job.endsWith(ExitCode.DONE);
            assertThat(job.out())
                    .as(job.logs())
                    .filteredOn(line -> line.matches("\\w+ ends with \\d"))
                    .extracting(line -> line.substring(line.length() - 1))
                    .containsExactly("0", "0", "0", "0", "0", "2", "2", "2");
            String reason = " with the core jar; Deeplearning4j and libtorch need the full jar, quorum.jar)";
            assertThat(job.err())
                    .endsWith(
                            "Invalid model.preset: mlp (expected table" + reason,
                            "Invalid model.backend: torch (expected java" + reason,
                            "Invalid model.backend: torch (expected java" + reason);
            assertThat(job.logs()).doesNotContain("NoClassDefFoundError", "ClassNotFoundException");
        }
        RunFiles run = new RunFiles(directory.resolve("pinned"));
        assertThat(run.summary().quorumSha256()).isEqualTo(TablePresetTest.PINNED_SHA256);
        assertThat(run.names()).contains("model.onnx", "report.html");
        assertThat(directory.resolve("refused")).doesNotExist();
    }

    @Tag("long")
    @Test
    void theFullJarLoadsNoneOfItsNativeLibrariesToTrainOnATable() throws IOException {
        try (JobProcess job = PlainJava.start(
                directory, java(" -Xlog:library:file=libraries.log"), JobProcess.JAR, PlainJava.pinnedRun(directory))) {
            job.endsWith(ExitCode.DONE);
            assertThat(job.out()).as(job.logs()).contains("train ends with 0");
        }
        assertThat(Files.readAllLines(directory.resolve("libraries.log")))
                .filteredOn(line -> line.contains("Loaded library"))
                .isNotEmpty()
                .noneMatch(line -> line.matches(".*(javacpp|nd4j|torch|openblas|jna|jline).*"));
    }
}
