package org.quorumsgd.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.run.RoundsTable;
import org.quorumsgd.vector.HeapVector;

final class WriterLockTest {
    private static final String FOREVER = "999999";

    @TempDir
    private Path out;

    private static Configuration hadoop(String timeout) {
        Configuration hadoop = new Configuration();
        hadoop.set(WriterLock.TIMEOUT, timeout);
        return hadoop;
    }

    private WriterLock take(Configuration hadoop) throws IOException {
        return WriterLock.take(hadoop, out.toString(), "run", "run");
    }

    private RunDirectory run(Configuration hadoop) {
        return RunDirectory.locate(hadoop, out.toString(), "run");
    }

    /** Leaves what a killed holder does. */
    private Path leave(Holder holder) throws IOException {
        String stem = ".run." + UUID.randomUUID();
        Files.writeString(Files.createDirectory(out.resolve(stem + ".scratch")).resolve("rows"), "private");
        return Files.writeString(out.resolve(stem + ".lock"), holder.text());
    }

    private static void assertSuperseded(ThrowingCallable write) {
        assertThatThrownBy(write).isInstanceOf(SupersededException.class);
    }

    @Test
    void aHolderThatLivesIsNamedAndGoesOn() throws IOException {
        Configuration first = hadoop("2");
        try (WriterLock lock = take(first)) {
            assertThatThrownBy(() -> take(hadoop("20")))
                    .isInstanceOf(InvalidInputException.class)
                    .hasMessageStartingWith("Invalid run: file:" + out + "/run is being written by process "
                            + ProcessHandle.current().pid() + " on ");
            run(first).write("file", content -> content.write('1'));
            assertThat(Files.getPosixFilePermissions(Path.of(lock.scratch().replace("file:", ""))))
                    .isEqualTo(PosixFilePermissions.fromString("rwx------"));
        }
        assertThat(out.toFile().list()).containsExactly("run");
    }

    @Test
    @Timeout(60)
    void holdersThatAreKnownToBeGoneAreReplacedWithoutAWait() throws IOException, InterruptedException {
        Process ended = new ProcessBuilder("true").start();
        ended.waitFor();
        Holder here = Holder.here(0);
        leave(new Holder(ended.pid(), here.host(), here.since(), 0));
        leave(new Holder(here.process(), here.host(), Instant.parse("2020-01-01T00:00:00Z"), 0));
        Files.setLastModifiedTime(leave(new Holder(7, "node-2", here.since(), 0)), FileTime.fromMillis(0));

        take(hadoop(FOREVER)).close();

        assertThat(out).isEmptyDirectory();
    }

    @Test
    void onlyOneOfManyTakesOver() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(4);
        Callable<List<WriterLock>> take = () -> {
            try {
                return List.of(take(hadoop("3")));
            } catch (InvalidInputException another) {
                return List.of();
            }
        };
        try {
            for (int time = 0; time < 5; time++) {
                Files.setLastModifiedTime(leave(new Holder(7, "node-2", Instant.now(), 0)), FileTime.fromMillis(0));
                List<WriterLock> taken = new ArrayList<>();
                for (Future<List<WriterLock>> each : threads.invokeAll(Collections.nCopies(4, take))) {
                    taken.addAll(each.get());
                }
                taken.forEach(WriterLock::close);
                assertThat(taken).hasSize(1);
            }
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void aSilentHolderIsReplacedAndNeitherItNorItsTaskWritesAnythingMore() throws IOException {
        Configuration stale = hadoop(FOREVER);
        try (WriterLock silent = take(stale)) {
            Configuration task = Fence.of(stale).copiedInto(hadoop(FOREVER));
            try (WriterLock ofTask = WriterLock.forTask(task, silent.scratch(), out.toString(), "run", 1)) {
                GrowingTable table = new GrowingTable(run(task), RoundsTable.SCHEMA, List.of());
                Configuration next = hadoop("2");
                try (WriterLock retry = take(next)) {
                    run(next).write("rounds.csv", content -> content.write('n'));
                }

                for (RunDirectory older : List.of(run(stale), run(task))) {
                    assertSuperseded(() -> older.write("rounds.csv", content -> content.write('o')));
                    assertSuperseded(() -> older.write(HeapVector.zeros(1)));
                    assertSuperseded(() -> older.files().write("report.html", content -> {}));
                    assertSuperseded(() -> new GrowingTable(older, RoundsTable.SCHEMA, List.of()));
                    assertSuperseded(() -> older.checkpoints(Instant.EPOCH, 1).begin(1));
                    assertSuperseded(older::clearCheckpoints);
                    assertSuperseded(new HeldRun(older)::setAside);
                }
                assertSuperseded(table::close);
                assertSuperseded(() -> WriterLock.forTask(task, silent.scratch(), out.toString(), "run", 2));
            }
        }
        try (Stream<Path> left = Files.walk(out)) {
            assertThat(left.skip(2))
                    .singleElement()
                    .satisfies(file -> assertThat(file).hasContent("n"));
        }
    }

    @Test
    void aWriteThatHasPassedItsLastCheckIsAbortedByTheSuccessor() throws IOException {
        Path begun = Files.createDirectories(out.resolve("run/checkpoints/rows"));
        var file = new org.apache.hadoop.fs.Path(begun.resolve("rounds.csv").toUri());
        var beside = AtomicFile.beside(file);
        FileSystem files = PlainFileSystem.of(file, hadoop("2"));
        files.create(beside).close();

        take(hadoop("2")).close();

        assertThatThrownBy(() -> AtomicFile.rename(files, beside, file)).isInstanceOf(IOException.class);
        assertThat(begun).isEmptyDirectory();
    }

    @Test
    @Timeout(60)
    void aLaterAttemptOfATaskTakesOverAtOnceAndAnEarlierOneIsRefused() throws IOException {
        Configuration driver = hadoop("2");
        try (WriterLock lock = take(driver)) {
            Configuration older = Fence.of(driver).copiedInto(hadoop("2"));
            Configuration newer = Fence.of(driver).copiedInto(hadoop("2"));
            Configuration late = Fence.of(driver).copiedInto(hadoop(FOREVER));
            try (WriterLock first = WriterLock.forTask(older, lock.scratch(), out.toString(), "run", 9);
                    WriterLock second = WriterLock.forTask(newer, lock.scratch(), out.toString(), "run", 10)) {
                assertSuperseded(() -> run(older).write("file", content -> content.write('o')));
                assertThatThrownBy(() -> WriterLock.forTask(late, lock.scratch(), out.toString(), "run", 8))
                        .isInstanceOf(InvalidInputException.class);
                run(newer).write("file", content -> content.write('n'));
            }
        }
        assertThat(out.resolve("run/file")).hasContent("n");
    }

    @Test
    void aLockLeavesNoOutputDirectoryThatOnlyItHasNeeded() throws IOException {
        WriterLock.take(hadoop("2"), out.resolve("new/runs").toString(), "run", "run")
                .close();

        assertThat(out).isEmptyDirectory();
    }

    @Test
    void aNightAbortsWhatAnotherHasBegunToPublishAndLocksItsRuns() throws IOException {
        Path link = Files.createDirectories(out.resolve("n-last-good/model"));
        Files.createFile(link.resolve(".last-good.txt." + UUID.randomUUID() + ".tmp"));
        Path night = Files.createDirectory(out.resolve("n-2026-01-02"));
        Files.createFile(night.resolve("batch.json"));

        try (WriterLock batch = WriterLock.take(hadoop("2"), out.toString(), "n", "n-2026-01-02")) {
            assertThat(link).isEmptyDirectory();
            assertThatThrownBy(() -> WriterLock.ofRun(hadoop("20"), night.toString(), "model"))
                    .hasMessageStartingWith("Invalid batch: n is being written by process ");
        }
    }

    @Test
    void aWrongTimeoutIsOneLine() {
        assertThatThrownBy(() -> take(hadoop("1")))
                .hasMessage("Invalid spark.hadoop.quorum.writer.timeout: 1 (expected at least 2 whole seconds)");
    }
}
