package org.quorumsgd.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Publishing a directory while every change to the file system fails in turn. */
final class StagedDirectoryTest {
    private static final Configuration HADOOP = HaltingFileSystem.install(new Configuration(), "file", "hdfs", "s3a");
    private static final List<String> OLD = List.of("_SUCCESS", "old-1", "old-2");
    private static final List<String> NEW = List.of("_SUCCESS", "new-1", "new-2");
    private static final List<String> BOTH = List.of("_SUCCESS", "new-1", "new-2", "old-1", "old-2");

    @TempDir
    private Path directory;

    @AfterEach
    void heal() {
        HaltingFileSystem.heal();
    }

    @ParameterizedTest
    @CsvSource({"file, false", "file, true", "hdfs, false", "hdfs, true", "s3a, false", "s3a, true"})
    void aKilledProcessLeavesTheOldOrTheNewContent(String scheme, boolean append) throws IOException {
        List<String> wanted = append ? BOTH : NEW;
        Set<List<String>> outcomes = new HashSet<>();
        boolean struck = true;
        for (int step = 0; struck; step++) {
            Path target = filled(directory.resolve(step + "/scores"), OLD);
            org.apache.hadoop.fs.Path path = new org.apache.hadoop.fs.Path(scheme + "://" + target);
            FileSystem files = path.getFileSystem(HADOOP);
            HaltingFileSystem.failAfter(step, true);
            publish(files, path, append);
            struck = HaltingFileSystem.heal();

            if (scheme.equals("file") || Files.exists(target.resolve("_SUCCESS"))) {
                assertThat(visible(target)).as("killed at step %d", step).isIn(OLD, wanted);
            }
            for (int again = 0; !recovers(files, path, again); again++) {
                assertThat(again).as("recovery is killed at every step too").isLessThan(50);
            }
            assertThat(visible(target)).as("recovered from step %d", step).isIn(OLD, wanted);
            outcomes.add(visible(target));
            StagedDirectory.open(files, path, append).close();
            try (Stream<Path> all = Files.walk(target.getParent())) {
                assertThat(all)
                        .as("after step %d", step)
                        .noneMatch(file -> file.toString().contains(".staging/"));
            }
        }
        assertThat(outcomes).containsExactlyInAnyOrder(OLD, wanted);
    }

    @ParameterizedTest
    @CsvSource({"file", "hdfs", "s3a"})
    void anAppendThatFailsAddsNothing(String scheme) throws IOException {
        boolean struck = true;
        for (int step = 0; struck; step++) {
            Path target = filled(directory.resolve(step + "/scores"), OLD);
            org.apache.hadoop.fs.Path path = new org.apache.hadoop.fs.Path(scheme + "://" + target);
            HaltingFileSystem.failAfter(step, false);
            boolean done = publish(path.getFileSystem(HADOOP), path, true);
            struck = HaltingFileSystem.heal();
            assertThat(visible(target))
                    .as("step %d", step)
                    .filteredOn(name -> !name.equals("_SUCCESS"))
                    .isEqualTo(done ? BOTH.subList(1, 5) : OLD.subList(1, 3));
        }
    }

    @Test
    void ofTwoWritersTheLaterOneWins() throws IOException {
        Path target = filled(directory.resolve("scores"), OLD);
        org.apache.hadoop.fs.Path path = new org.apache.hadoop.fs.Path("file://" + target);
        FileSystem files = path.getFileSystem(HADOOP);
        try (StagedDirectory earlier = StagedDirectory.open(files, path, false)) {
            assertThat(publish(files, path, false)).isTrue();
            filled(Path.of(earlier.content().toUri()), List.of("late"));
            assertThatThrownBy(earlier::replace).hasMessageContaining("another process");
        }
        assertThat(visible(target)).isEqualTo(NEW);
    }

    private static boolean recovers(FileSystem files, org.apache.hadoop.fs.Path path, int steps) {
        HaltingFileSystem.failAfter(steps, true);
        try {
            StagedDirectory.recover(files, path);
            return true;
        } catch (IOException e) {
            return false;
        } finally {
            HaltingFileSystem.heal();
        }
    }

    private static boolean publish(FileSystem files, org.apache.hadoop.fs.Path path, boolean append) {
        try (StagedDirectory staged = StagedDirectory.open(files, path, append)) {
            filled(Path.of(staged.content().toUri().getPath()), NEW);
            if (append) {
                staged.append();
            } else {
                staged.replace();
            }
            return true;
        } catch (IOException e) {
            assertThat(e).hasMessage("halted");
            return false;
        }
    }

    private static Path filled(Path target, List<String> names) throws IOException {
        Files.createDirectories(target);
        for (String name : names) {
            Files.writeString(target.resolve(name), name);
        }
        return target;
    }

    private static List<String> visible(Path target) throws IOException {
        try (Stream<Path> entries = Files.list(target)) {
            return entries.map(entry -> entry.getFileName().toString())
                    .filter(name -> !name.startsWith("."))
                    .sorted()
                    .toList();
        }
    }
}
