package org.quorumsgd.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorumsgd.cli.JobProcess;
import org.quorumsgd.cli.RunFiles;
import org.quorumsgd.run.RoundsTable;

/** Models that a driver of 1 GiB could not hold train to their last file, and their rounds pass it by. */
@Tag("long")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class LargeModelIT {
    private static final Pattern BYTES = Pattern.compile("bytes_(?:sent|received):(\\d+)");
    private static final int FIRST = 2;
    private static final int LAST = 5;

    @TempDir
    private Path directory;

    /** Every round is logged, and none has a checkpoint, whose shared vectors the driver writes. The driver's process has master and workers too, whose messages count. */
    @ParameterizedTest
    @CsvSource({"5000, 16, 4, 2048", "10000, 4, 2, 5120"})
    void theDriverStaysSmall(int hidden, int agents, int executors, int mebibytes) throws IOException {
        Path configuration =
                Files.writeString(directory.resolve("large.conf"), """
                agents = %d, batch-size = 8, rounds = %d, log.every-rounds = 1, checkpoint.every-seconds = 0
                model { preset = mlp, hidden = [%3$d, %3$d] }
                """.formatted(agents, LAST + 1, hidden));
        List<String> options = new ArrayList<>(JobProcess.localOptions());
        options.addAll(List.of(
                "--conf", "spark.cores.max=" + executors,
                "--conf", "spark.executor.memory=" + mebibytes + "m",
                "--conf", "spark.executor.extraJavaOptions=-XX:+UseG1GC"));
        List<String> command =
                JobProcess.submission(directory, "local-cluster[" + executors + ",1," + mebibytes + "]", options);
        command.addAll(List.of("train", configuration.toString(), "--out", directory.toString(), "--run-id", "large"));
        RunFiles run = new RunFiles(directory.resolve("large"));

        try (JobProcess job = JobProcess.start(directory, command.toArray(String[]::new))) {
            awaitRound(job, run, FIRST);
            Map<String, Long> before = bytesOfSockets(job.pid());
            awaitRound(job, run, LAST);
            long bytes = bytesOfSockets(job.pid()).entrySet().stream()
                            .mapToLong(socket -> socket.getValue() - before.getOrDefault(socket.getKey(), 0L))
                            .sum()
                    / (LAST - FIRST);
            double heap = Footprint.of(job.pid()).heap();
            assertThat(job.exitCode()).as(job::logs).isZero();

            System.out.printf(
                    Locale.ROOT,
                    "large: n = %,d, p = %d: driver's heap %.0f MiB, %,d bytes and %.1f s a round%n",
                    run.quorum().length,
                    agents,
                    heap,
                    bytes,
                    (seconds(run, LAST) - seconds(run, FIRST)) / (LAST - FIRST));
            assertThat(bytes).isBetween(1_000L, 100_000L);
            assertThat(heap).as("MiB, less than one vector").isLessThan(95);
        }
    }

    /** Waits for one round at a time, because on a slow machine several take longer than one wait may. */
    private static void awaitRound(JobProcess job, RunFiles run, int last) {
        for (int round = 1; round <= last; round++) {
            int next = round;
            job.await("round " + next, () -> run.roundsSoFar() >= next);
        }
    }

    private static double seconds(RunFiles run, int round) {
        return run.rows(RoundsTable.SCHEMA).get(round - 1).number(RoundsTable.WALL_SECONDS);
    }

    /** Sent and received so far, by the two ends of each connection. */
    private Map<String, Long> bytesOfSockets(long pid) {
        Map<String, Long> bytes = new HashMap<>();
        try (JobProcess ss = JobProcess.start(directory, "ss", "-tinpHO", "state", "established")) {
            assertThat(ss.exitCode()).isZero();
            for (String socket : ss.out()) {
                if (socket.contains("pid=" + pid + ",")) {
                    String[] words = socket.split("\\s+", -1);
                    bytes.put(
                            words[2] + words[3],
                            BYTES.matcher(socket)
                                    .results()
                                    .mapToLong(count -> Long.parseLong(count.group(1)))
                                    .sum());
                }
            }
        }
        return bytes;
    }
}
