package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A real {@code score} gets SIGKILL when its rows are complete, and when the first of them can be seen. */
@Tag("long")
final class KilledScoreIT {
    private static final String RUN = Path.of("src/test/resources/org/quorumsgd/cli/table-0.1")
            .toAbsolutePath()
            .toString();
    private static final int FILES = 30;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"--overwrite", "--append --partition night=1"})
    void theOldOrTheNewRowsRemain(String options) throws IOException {
        Path scores = directory.resolve("out/scores.csv");
        Path target = Files.createDirectories(options.contains("night") ? scores.resolve("night=1") : scores);
        Files.writeString(target.resolve("part-0-old.csv"), "id\nold\n");
        Files.createDirectory(target.resolve("_quorum"));
        Files.write(
                directory.resolve("rows.csv"),
                Stream.concat(
                                Stream.of("id,tenure,monthly,contract"),
                                IntStream.range(0, FILES).mapToObj(i -> "C" + i + ",3,20.5,monthly"))
                        .toList());

        for (String moment : options.contains("append") ? List.of("") : List.of("report.json", "")) {
            List<String> old = parts(target);
            List<Path> leftOver = staged(Objects.requireNonNull(scores.getParent()), moment);
            try (JobProcess job = JobProcess.start(directory, command(scores, options))) {
                Predicate<Path> reached = out ->
                        !parts(target).equals(old) || (!moment.isEmpty() && !leftOver.containsAll(staged(out, moment)));
                while (job.isAlive() && !reached.test(scores.getParent())) {
                    LockSupport.parkNanos(5_000_000);
                }
                assertThat(job.isAlive()).as("%s", job.logs()).isTrue();
                ProcessHandle process = ProcessHandle.of(job.pid()).orElseThrow();
                Stream.concat(process.descendants(), Stream.of(process))
                        .toList()
                        .forEach(ProcessHandle::destroyForcibly);
                job.exitCode();
            }
            List<String> found = parts(target);
            if (moment.isEmpty() || !found.equals(old)) {
                assertThat(found).filteredOn(name -> !old.contains(name)).hasSize(FILES);
                assertThat(found).filteredOn(old::contains).isEqualTo(options.contains("append") ? old : List.of());
            }
        }
    }

    private String[] command(Path scores, String options) {
        List<String> command = new ArrayList<>(
                List.of("env", "SPARK_HOME=" + JobProcess.sparkHome(directory), "QUORUM_JAR=spark-internal"));
        command.add(JobProcess.REPOSITORY.resolve("bin/quorum").toString());
        command.addAll(
                List.of("score", RUN, "--data", directory.resolve("rows.csv").toString(), "--to", scores.toString()));
        command.addAll(List.of(options.split(" ")));
        command.addAll(List.of(
                "--master",
                "local[1]",
                "--",
                "--conf",
                "spark.sql.files.maxRecordsPerFile=1",
                "--conf",
                "spark.eventLog.enabled=false"));
        command.addAll(JobProcess.localOptions());
        return command.toArray(String[]::new);
    }

    private static List<String> parts(Path target) {
        return Stream.of(Objects.requireNonNull(target.toFile().list(), "the directory is never missing"))
                .filter(name -> name.startsWith("part-"))
                .sorted()
                .toList();
    }

    private static List<Path> staged(Path out, String name) {
        try (Stream<Path> files = Files.walk(out)) {
            return files.filter(file -> file.toString().contains(".staging/")
                            && file.getFileName().toString().startsWith(name))
                    .toList();
        } catch (IOException | UncheckedIOException e) { // a file has gone meanwhile
            return List.of();
        }
    }
}
