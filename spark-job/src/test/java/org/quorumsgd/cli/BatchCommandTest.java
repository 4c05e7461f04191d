package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.spark.SparkContext;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.run.BatchTable;
import org.quorumsgd.run.Row;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.run.TableReader;

final class BatchCommandTest {
    private static final List<String> LABELS = List.of(
            "coupling.gain=0.5,seed=1", "coupling.gain=0.5,seed=2", "coupling.gain=2,seed=1", "coupling.gain=2,seed=2");

    /** Dropout and batch norm, which draw from the library's own generators. */
    private static final String NETWORK = """
            agents = 2, rounds = 3, batch-size = 8
            model { preset = boffi-cnn, channels = [2, 2, 2], fully-connected = 8, dropout = 0.3 }
            """;

    private static final String GRID = "batch.grid { \"coupling.gain\" = [0.5, 2], seed = [1, 2] }\n";

    /** Where it does not matter what is trained. */
    private static final String SMALL = "agents = 2, rounds = 2, batch-size = 8, model.hidden = [4]\n";

    /** Of the network: done once, and not changed. */
    @TempDir
    private static Path shared;

    private static InProcess whole = new InProcess(1, List.of(), List.of());

    @TempDir
    private Path directory;

    private Path configuration = Path.of("");

    @BeforeAll
    static void runTheNetwork() throws IOException {
        Path file = Files.writeString(shared.resolve("network.conf"), NETWORK + GRID);
        whole = InProcess.run("batch", file.toString(), "--out", shared.toString(), "--run-id", "b");
        assertThat(whole.exitCode()).as("%s", whole).isZero();
    }

    @BeforeEach
    void writeConfiguration() throws IOException {
        configuration = Files.writeString(directory.resolve("grid.conf"), SMALL + GRID);
    }

    @Test
    void everyRunHasTheFilesAndTheBitsOfATrainOfItsConfiguration() throws IOException {
        assertThat(names(shared.resolve("b"))).containsExactlyInAnyOrderElementsOf(withTable(LABELS));

        Path alone = Files.writeString(directory.resolve("alone.conf"), NETWORK);
        InProcess train = InProcess.run(
                "train",
                alone.toString(),
                "--out",
                directory.toString(),
                "--run-id",
                "alone",
                "--set",
                "coupling.gain=2",
                "--set",
                "seed=1");
        assertThat(train.exitCode()).as("%s", train).isZero();
        RunFiles inBatch = new RunFiles(shared.resolve("b").resolve(LABELS.get(2)));
        RunFiles byItself = new RunFiles(directory.resolve("alone"));
        assertThat(inBatch.names()).isEqualTo(byItself.names());
        assertThat(inBatch.summary().quorumSha256())
                .isEqualTo(byItself.summary().quorumSha256());
        assertThat(inBatch.manifest().configurationSha256())
                .isEqualTo(byItself.manifest().configurationSha256());
    }

    @Test
    void bitsDoNotDependOnHowManyRunsGoOnAtATime() throws IOException {
        configuration = Files.writeString(directory.resolve("network.conf"), NETWORK + GRID);
        InProcess parallel = batch("three", "--parallel", "3");
        assertThat(parallel.exitCode()).as("%s", parallel).isZero();
        assertThat(hashes(directory.resolve("three"))).isEqualTo(hashes(shared.resolve("b")));
        assertThat(hashes(shared.resolve("b")).values()).doesNotHaveDuplicates();
    }

    @Test
    void tableHoldsKeysStatusAndSummaryOfEveryRun() throws IOException {
        BatchTable table = new BatchTable(List.of("coupling.gain", "seed"));
        List<Row> rows = table(shared, table);
        assertThat(rows).extracting(row -> row.text(table.column("run"))).isEqualTo(LABELS);
        assertThat(rows)
                .extracting(row -> row.text(table.column("coupling.gain")))
                .containsExactly("0.5", "0.5", "2.0", "2.0");
        assertThat(rows).extracting(row -> row.text(table.column("status"))).containsOnly("done");
        assertThat(rows)
                .extracting(row -> row.text(table.column("quorum_sha256")))
                .containsExactlyElementsOf(
                        hashes(shared.resolve("b")).values().stream().toList());
        assertThat(rows.get(3).number(table.column("test_error")))
                .isEqualTo(new RunFiles(shared.resolve("b").resolve(LABELS.get(3)))
                        .summary()
                        .testError());

        assertThat(whole.out())
                .filteredOn(line -> line.matches("[1-4]/4 · .* · validation loss .*"))
                .hasSize(4);
        assertThat(whole.out())
                .filteredOn(line -> line.startsWith("  "))
                .satisfiesExactly(
                        line -> assertThat(line.strip().split(" {2,}"))
                                .containsExactly(
                                        "configuration",
                                        "rank",
                                        "runs",
                                        "validation loss",
                                        "min .. max",
                                        "test error",
                                        "test loss",
                                        "spread"),
                        line -> assertThat(line).matches("  coupling.gain=(0.5|2) +1 +2 .* ± .* \\.\\. .* ± .* ± .*"),
                        line -> assertThat(line).matches("  coupling.gain=(0.5|2) +2 +2 .* ± .* \\.\\. .* ± .* ± .*"));
    }

    @Test
    void runsThatRoundingGivesDifferentLengthsAreWarnedOf() throws IOException {
        // An epoch has 1,150 images, and rounds have 64 or 1,024 of them.
        configuration = Files.writeString(
                directory.resolve("periods.conf"),
                "agents = 2, batch-size = 32, epochs = 1, model.hidden = [4], batch.grid.coupling.period = [1, 16]");

        assertThat(batch("b").out())
                .anyMatch(line -> line.startsWith("Warning: runs with epochs = 1.0 trained for 1.00 to 1.78 epochs"));
        assertThat(whole.out()).noneMatch(line -> line.startsWith("Warning: runs with"));
    }

    @Test
    void aRunThatDivergesIsAResultAndDoesNotStopTheOthers() throws IOException {
        configuration = Files.writeString(
                directory.resolve("fast.conf"),
                "agents = 2, rounds = 30, model.hidden = [16], batch.grid.learning-rate.initial = [1e30, 0.05]");
        InProcess batch = batch("b");
        assertThat(batch.exitCode()).as("%s", batch).isEqualTo(ExitCode.DONE.code);
        assertThat(run("b", "learning-rate.initial=1e30").manifest().status()).isEqualTo(RunStatus.DIVERGED);
        assertThat(run("b", "learning-rate.initial=0.05").manifest().status()).isEqualTo(RunStatus.DONE);
        assertThat(batch.out())
                .anyMatch(line -> line.startsWith("  Diverged in round "))
                .contains("1 diverged: learning-rate.initial=1e30");
    }

    @Tag("slow")
    @Test
    void aSecondCallDoesExactlyWhatWasKilled() throws Exception {
        configuration = twelve(2000);
        RunFiles victim = run("b", "cell-4");
        Thread killer = new Thread(() -> {
            if (!victim.awaitRound(12)) {
                return; // the batch has ended without it
            }
            // Between two jobs there is nothing to cancel.
            while (!Thread.interrupted() && victim.manifest().status() == RunStatus.RUNNING) {
                SparkContext.getOrCreate().cancelJobGroup("cell-4");
                LockSupport.parkNanos(1_000_000);
            }
        });
        killer.start();
        InProcess first = batch("b");
        killer.interrupt();
        killer.join();
        assertThat(first.exitCode()).as("%s", first).isEqualTo(ExitCode.FAILED.code);
        assertThat(first.out()).contains("1 failed: cell-4", "1 diverged: cell-7");

        configuration = twelve((int) victim.roundsSoFar() + 10); // a length may change, and this one is not waited for
        InProcess second = batch("b", "--resume");
        assertThat(second.exitCode()).as("%s", second).isZero();
        assertThat(second.out())
                .contains("1 run to do, 10 done before, 1 diverged before", "1 diverged: cell-7")
                .anyMatch(line -> line.startsWith("1/1 · cell-4 · done"));
        assertThat(victim.manifest().resumptions())
                .singleElement()
                .satisfies(resumption -> assertThat(resumption.afterRound()).isGreaterThanOrEqualTo(10));
    }

    /** Twelve runs of 6 rounds, of which the seventh diverges and the fourth is as long as it takes to kill it. */
    private Path twelve(int roundsOfTheFourth) throws IOException {
        String cells = IntStream.rangeClosed(1, 12)
                .mapToObj(cell -> "{ label = cell-%d, seed = %d, learning-rate.initial = %s, rounds = %d }"
                        .formatted(cell, cell, cell == 7 ? "1e30" : "0.05", cell == 4 ? roundsOfTheFourth : 6))
                .collect(Collectors.joining(", "));
        return Files.writeString(
                directory.resolve("twelve.conf"),
                "placement = spread, agents = 2, batch-size = 8, model.hidden = [16], theory.lanczos-steps = 0, checkpoint.every-rounds = 5, batch.runs = ["
                        + cells + "]");
    }

    @Test
    void aReportReplacesAReportAndNothingElse() throws IOException {
        Path thesis = Files.writeString(directory.resolve("thesis.html"), "<!DOCTYPE html><title>My thesis</title>");
        String batch = shared.resolve("b").toString();
        InProcess refused = InProcess.run("report", batch, "--to", thesis.toString());
        assertThat(refused.exitCode()).isEqualTo(ExitCode.INVALID_INPUT.code);
        assertThat(refused.err())
                .containsExactly("Invalid --to: file:" + thesis
                        + " (expected a new file, or a report that Quorum wrote, to replace it)");
        assertThat(thesis).hasContent("<!DOCTYPE html><title>My thesis</title>");
        for (int time = 0; time < 2; time++) {
            InProcess report = InProcess.run(
                    "report", batch, "--to", directory.resolve("new.html").toString());
            assertThat(report.exitCode()).as("%s", report).isZero();
        }
    }

    @Test
    void aBatchDoesNotGoOnInADirectoryThatNoBatchMade() throws IOException {
        Path photos = Files.createDirectory(directory.resolve("photos"));
        Path photo = Files.writeString(photos.resolve("batch.csv"), "picture,year\na.png,2024\n");
        InProcess refused = batch("photos", "--resume");
        assertThat(refused.exitCode()).isEqualTo(ExitCode.INVALID_INPUT.code);
        assertThat(refused.err())
                .containsExactly("Invalid batch directory: " + photos
                        + " (expected a new directory, or one that a batch has created)");
        Files.move(photo, photos.resolve("a.txt"));
        assertThat(batch("photos", "--resume").exitCode()).isEqualTo(ExitCode.INVALID_INPUT.code);
        assertThat(photos.toFile().list()).containsExactly("a.txt");
    }

    @Test
    void anOutputThatIsAFileIsRefused() throws IOException {
        Path file = Files.writeString(directory.resolve("out"), "a file");
        InProcess refused = InProcess.run("batch", configuration.toString(), "--out", file.toString());
        assertThat(refused.exitCode()).as("%s", refused).isEqualTo(ExitCode.INVALID_INPUT.code);
        assertThat(refused.err()).singleElement().asString().startsWith("Invalid output directory: ");
    }

    @Test
    void severalFilesAreOneBatch() throws IOException {
        Path nightly = Files.createDirectory(directory.resolve("nightly"));
        Path grid = Files.copy(configuration, nightly.resolve("grid.conf"));
        Path single = Files.writeString(nightly.resolve("single.conf"), SMALL);
        InProcess batch = InProcess.run(
                "batch", grid.toString(), single.toString(), "--out", directory.toString(), "--date", "2026-11-21");
        assertThat(batch.exitCode()).as("%s", batch).isZero();
        assertThat(names(directory.resolve("nightly-2026-11-21")))
                .contains("single")
                .containsAll(LABELS.stream().map(label -> "grid," + label).toList());
    }

    @Test
    void theProblemsOfAllFilesAndOptionsComeAtOnce() throws IOException {
        Path first = Files.writeString(directory.resolve("first.conf"), "agents = 0");
        Path second = Files.writeString(directory.resolve("second.conf"), "gain = 1");
        InProcess files = InProcess.run("batch", first.toString(), second.toString());
        assertThat(files.exitCode()).isEqualTo(ExitCode.INVALID_INPUT.code);
        assertThat(files.err())
                .hasSize(2)
                .anyMatch(line -> line.startsWith(first + ": Invalid agents: 0"))
                .anyMatch(line -> line.startsWith(second + ": Unknown key gain in "));
        InProcess options = InProcess.run(
                "batch", configuration.toString(), "--date", "yesterday", "--run-id", "x", "--parallel", "0");
        assertThat(options.exitCode()).isEqualTo(ExitCode.INVALID_INPUT.code);
        assertThat(options.err())
                .containsExactlyInAnyOrder(
                        "Invalid --run-id: x (expected no such option with --date, which names the batch directory)",
                        "Invalid --date: yesterday (expected a date such as 2026-01-31, or today)",
                        "Invalid --parallel: 0 (expected a whole number >= 1)");
        InProcess deaf = InProcess.run("batch", configuration.toString(), "--notify", "https://", "--parallel", "0");
        assertThat(deaf.exitCode()).isEqualTo(ExitCode.INVALID_INPUT.code);
        assertThat(deaf.err())
                .hasSize(2)
                .anyMatch(line -> line.startsWith("Invalid --notify: https:// (expected a URL"));
    }

    @Test
    void theSameRunInTwoFilesIsRefused() throws IOException {
        Path grid = Files.writeString(directory.resolve("a.conf"), SMALL + GRID);
        Path again =
                Files.writeString(directory.resolve("b.conf"), SMALL + "batch.grid.seed = [2, 3], coupling.gain = 2");
        Path single = Files.writeString(directory.resolve("c.conf"), SMALL + "seed = 3, coupling.gain = 2.0");
        InProcess refused = InProcess.run("batch", grid.toString(), again.toString(), single.toString());
        assertThat(refused.exitCode()).isEqualTo(ExitCode.INVALID_INPUT.code);
        assertThat(refused.err())
                .hasSize(2)
                .contains("Invalid run of b: seed=2 (expected a run that is not also in a)")
                .anyMatch(line ->
                        line.matches("Invalid run of c: cell [0-9a-f]{12} \\(expected a run that is not also in b\\)"));
    }

    @Tag("slow")
    @Test
    void anInterruptedBatchGoesOnToTheBitsOfAnUndisturbedOne() throws IOException, InterruptedException {
        configuration = Files.writeString(
                directory.resolve("long.conf"),
                "placement = spread, agents = 2, rounds = 30, batch-size = 8, model.hidden = [16], theory.lanczos-steps = 0, batch.grid.seed = [1, 2, 3]");
        RunFiles second = run("b", "seed=2");
        InProcess interrupted = InProcess.interruptedAfter(5, second, () -> batch("b"));
        assertThat(interrupted.exitCode()).as("%s", interrupted).isEqualTo(ExitCode.INTERRUPTED.code);
        assertThat(interrupted.out()).contains("1 interrupted: seed=2", "1 pending: seed=3");
        assertThat(directory.resolve("b/seed=3")).doesNotExist();
        BatchTable table = new BatchTable(List.of("seed"));
        assertThat(table(directory, table))
                .extracting(row -> row.text(table.column("status")))
                .containsExactly("done", "interrupted", "pending");

        InProcess resumed = batch("b", "--resume");
        assertThat(resumed.exitCode()).as("%s", resumed).isZero();
        assertThat(resumed.out()).contains("2 runs to do, 1 done before");
        assertThat(batch("whole", "--set=placement=packed").exitCode()).isZero();
        assertThat(List.of(hash("b", "seed=1"), hash("b", "seed=2"), hash("b", "seed=3")))
                .containsExactly(hash("whole", "seed=1"), hash("whole", "seed=2"), hash("whole", "seed=3"));
    }

    @Test
    void aDamagedRunCostsTheOthersNeitherTheirRankingNorTheBatchItsExitCode() throws IOException {
        assertThat(batch("b").exitCode()).isZero();
        Files.delete(directory.resolve("b").resolve(LABELS.get(0)).resolve("rounds.csv"));

        InProcess again = batch("b", "--resume");
        InProcess grown = batch("b", "--resume", "--set=batch.grid.seed=[1, 2, 3]");

        assertThat(again.exitCode()).as("%s", again).isZero();
        assertThat(again.out())
                .anyMatch(line -> line.startsWith("Warning: The runs are not compared. Invalid run directory"));
        assertThat(grown.out()).anyMatch(line -> line.contains(" is best: validation loss "));
        assertThat(directory.resolve("b/batch.json"))
                .content()
                .contains("--set 'batch.grid.seed=[1, 2, 3]' --run-id b --resume\"");
    }

    @Test
    void aDirectoryInTheWayOfARunIsRefusedBehindTheLabelOfThatRun() throws IOException {
        assertThat(batch("b").exitCode()).isZero();
        Files.delete(directory.resolve("b").resolve(LABELS.get(1)).resolve("manifest.json"));
        InProcess refused = batch("b", "--resume");
        assertThat(refused.exitCode()).isEqualTo(ExitCode.INVALID_INPUT.code);
        assertThat(refused.err()).singleElement().asString().startsWith(LABELS.get(1) + ": Invalid output directory: ");
    }

    @Test
    void aRunThatFailsDoesNotStopTheOthersAndIsDoneByTheNextAttempt() throws IOException {
        int recordBytes = 1 + 3 * 32 * 32;
        for (String data : List.of("bad", "good")) {
            Path made = Files.createDirectory(directory.resolve(data));
            for (String file : List.of(
                    "data_batch_1", "data_batch_2", "data_batch_3", "data_batch_4", "data_batch_5", "test_batch")) {
                Files.write(made.resolve(file + ".bin"), new byte[10 * recordBytes]);
            }
        }
        Path spoilt = directory.resolve("bad/data_batch_4.bin");
        byte[] labelOutOfRange = new byte[10 * recordBytes];
        labelOutOfRange[0] = 11;
        Files.write(spoilt, labelOutOfRange);
        configuration = Files.writeString(directory.resolve("data.conf"), """
                agents = 2, rounds = 2, batch-size = 4, model.hidden = [4], data.format = cifar10
                batch.runs = [ { label = first, data.path = "%1$s/bad" }, { label = second, data.path = "%1$s/good" } ]
                """.formatted(directory));

        InProcess batch = batch("b");
        assertThat(batch.exitCode()).as("%s", batch).isEqualTo(ExitCode.FAILED.code);
        assertThat(batch.out())
                .contains("  Invalid label 0 in file:" + spoilt + ": 11 (expected 0 to 9)", "1 failed: first");
        assertThat(run("b", "second").manifest().status()).isEqualTo(RunStatus.DONE);

        Files.write(spoilt, new byte[10 * recordBytes]);
        InProcess repaired = batch("b", "--resume");
        assertThat(repaired.exitCode()).as("%s", repaired).isZero();
        assertThat(run("b", "first").manifest().status()).isEqualTo(RunStatus.DONE);
    }

    private static List<String> withTable(List<String> labels) {
        List<String> names = new ArrayList<>(labels);
        names.add("batch.csv");
        names.add("batch.json");
        names.add("batch.parquet");
        names.add("report.html");
        return names;
    }

    private static List<String> names(Path parent) throws IOException {
        try (var children = Files.list(parent)) {
            return children.map(path -> path.getFileName().toString()).toList();
        }
    }

    private static List<Row> table(Path parent, BatchTable table) throws IOException {
        return TableReader.readAll("batch.csv", Files.newInputStream(parent.resolve("b/batch.csv")), table.schema());
    }

    private static Map<String, String> hashes(Path batch) {
        Map<String, String> hashes = new LinkedHashMap<>();
        LABELS.forEach(label -> hashes.put(
                label,
                String.valueOf(new RunFiles(batch.resolve(label)).summary().quorumSha256())));
        return hashes;
    }

    private String hash(String id, String label) {
        return String.valueOf(run(id, label).summary().quorumSha256());
    }

    private RunFiles run(String id, String label) {
        return new RunFiles(directory.resolve(id).resolve(label));
    }

    private InProcess batch(String id, String... more) {
        List<String> arguments = new ArrayList<>(List.of("batch", configuration.toString()));
        arguments.addAll(List.of("--out", directory.toString(), "--run-id", id));
        arguments.addAll(List.of(more));
        return InProcess.run(arguments.toArray(String[]::new));
    }
}
