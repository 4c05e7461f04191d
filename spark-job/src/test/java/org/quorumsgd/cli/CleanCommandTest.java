package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.platform.driver.ExitCode;

final class CleanCommandTest {
    private static final String TABLE = "run,cell,group,status,quorum_sha256\n";

    @TempDir
    private Path directory;

    @Test
    void oldNightsAndEventLogsGoAfterADryRunAndNothingElse() throws IOException {
        Path old = night("grid-2026-01-02");
        Path recent = night("grid-2026-03-04");
        Path single = night("grid-20260102-030405");
        Path photos = Files.createDirectory(directory.resolve("photos-2026-01-02"));
        Path events = Files.createDirectory(directory.resolve(".events"));
        Path oldLog = Files.writeString(events.resolve("local-1"), "old");
        Files.setLastModifiedTime(oldLog, FileTime.from(Instant.parse("2026-01-02T03:04:05Z")));
        Path newLog = Files.writeString(events.resolve("local-2"), "new");

        InProcess listed = clean("--older-than=2026-02-01");
        assertThat(listed.exitCode()).as("%s", listed).isZero();
        assertThat(listed.out()).hasSize(3).last().asString().contains("2 from before 2026-02-01", "--delete");
        assertThat(old).exists();
        assertThat(oldLog).exists();

        assertThat(clean("--older-than=2026-02-01", "--delete").exitCode()).isZero();
        assertThat(old).doesNotExist();
        assertThat(oldLog).doesNotExist();
        for (Path kept : new Path[] {recent, single, photos, newLog}) {
            assertThat(kept).exists();
        }
    }

    @Test
    void whatAUserHasPutIntoANightStaysAndSoDoesTheLogOfARunThatStays() throws IOException {
        Path night = night("grid-2026-01-02");
        for (String file : List.of(
                "a/manifest.json",
                "a/final/manifest.json",
                "a/checkpoints/rows/x.csv",
                "b/manifest.json",
                "b/rounds.csv",
                "b/notes.txt",
                "analysis.ipynb",
                "scores/summary.json")) {
            Files.createDirectories(night.resolve(file).getParent());
            Files.writeString(night.resolve(file), "");
        }
        Files.createDirectory(directory.resolve("my_run"));
        Path log = Files.writeString(
                Files.createDirectory(directory.resolve(".events")).resolve("my-run_local-1"), "");
        Files.setLastModifiedTime(log, FileTime.fromMillis(0));

        InProcess cleaned = clean("--older-than=2026-02-01", "--delete");

        assertThat(cleaned.out()).last().asString().startsWith("Kept the files in ");
        try (Stream<Path> left = Files.walk(night)) {
            assertThat(left.skip(1).map(file -> night.relativize(file).toString()))
                    .containsExactlyInAnyOrder("b", "b/notes.txt", "analysis.ipynb", "scores", "scores/summary.json");
        }
        assertThat(log).exists();
    }

    @Test
    void anAgeThatIsNoneIsRefused() {
        InProcess refused = clean("--older-than=soon");
        assertThat(refused.exitCode()).isEqualTo(ExitCode.INVALID_INPUT.code);
        assertThat(refused.err())
                .containsExactly(
                        "Invalid --older-than: soon (expected an age such as 30d or 8w, or a date such as 2026-01-31)");
    }

    private Path night(String name) throws IOException {
        Path made = Files.createDirectory(directory.resolve(name));
        Files.writeString(made.resolve("batch.csv"), TABLE);
        return made;
    }

    private InProcess clean(String... options) {
        String[] all = new String[options.length + 2];
        all[0] = "clean";
        all[1] = "--out=" + directory;
        System.arraycopy(options, 0, all, 2, options.length);
        return InProcess.run(all);
    }
}
