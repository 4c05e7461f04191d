package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.platform.driver.ExitCode;

/** {@code bench} with real contenders in processes of their own; what they measure is not judged here. */
@Tag("long")
final class BenchIT {
    @TempDir
    private Path directory;

    @Test
    void eachComparisonIsMeasuredAndWritten() throws IOException {
        try (JobProcess bench = bench("training,time-to-model", "b")) {
            bench.endsWith(ExitCode.DONE);
            assertThat(bench.out())
                    .anyMatch(line -> line.matches("  Spark job / bare gradient loop +ratio .* >= 0.950 +(yes|no)"))
                    // bin/quorum would have said where it is
                    .anyMatch(line -> line.startsWith("Left out: time-to-model comparison (no sources in "));
        }
        Path results = directory.resolve("b");
        JsonNode report =
                new ObjectMapper().readTree(results.resolve("bench.json").toFile());
        assertThat(report.get("contenders"))
                .hasSize(2)
                .allSatisfy(contender -> assertThat(contender.get("values")).hasSize(1));
        assertThat(report.get("machine").fieldNames()).toIterable().contains("processor", "cores", "memory");
        List<String> table = Files.readAllLines(results.resolve("bench.csv"));
        assertThat(table).hasSize(1 + 3);
        assertThat(report.get("rows")).hasSize(3).allSatisfy(row -> {
            double median = row.get("median").doubleValue();
            assertThat(median).isPositive().isFinite();
            assertThat(row.get("samples").intValue()).isEqualTo(1);
            assertThat(table)
                    .anyMatch(line -> line.startsWith("training,"
                            + row.get("what").asText() + "," + row.get("unit").asText() + "," + median + ","));
        });
        assertThat(results.resolve("logs")).isNotEmptyDirectory();
    }

    @Test
    void anUnknownComparisonEndsWithCode2AndNothingWritten() {
        try (JobProcess bench = bench("training,speed", "c")) {
            bench.endsWith(ExitCode.INVALID_INPUT);
            assertThat(bench.err())
                    .anyMatch(
                            line -> line.matches("Invalid --only: speed \\(expected one of training, .*, exchange\\)"));
        }
        assertThat(directory.resolve("c")).doesNotExist();
    }

    private JobProcess bench(String only, String id) {
        return JobProcess.start(
                directory,
                JobProcess.sparkHome(directory).resolve("bin/spark-submit").toString(),
                "--class",
                Quorum.class.getName(),
                "--jars",
                JobProcess.REPOSITORY
                        .resolve("benchmarks/suite/target/quorum-bench.jar")
                        .toString(),
                JobProcess.JAR.toString(),
                "bench",
                "--quick",
                "--repetitions",
                "1",
                "--set",
                "model.preset=lenet",
                "--only",
                only,
                "--out",
                directory.toString(),
                "--run-id",
                id);
    }
}
