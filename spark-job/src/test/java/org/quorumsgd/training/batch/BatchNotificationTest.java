package org.quorumsgd.training.batch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.config.Problems;
import org.quorumsgd.platform.driver.ExitCode;

final class BatchNotificationTest {
    @TempDir
    private Path directory;

    @Test
    void theSecretPartsOfAWebHookAreNotLogged() {
        assertThat(new BatchNotification("https://hooks.example.com:8443/services/T0/B0/secret?key=x").addressee())
                .isEqualTo("https://hooks.example.com:8443/...");
        assertThat(new BatchNotification("https://user:secret@hooks.example.com").addressee())
                .isEqualTo("https://hooks.example.com/...");
        assertThat(new BatchNotification("mail -s token=secret ops").addressee())
                .doesNotContain("secret");
        assertThat(new BatchNotification("curl -d @- https://hooks.example.com/T0/B0/xyz").addressee())
                .isEqualTo("curl ...");
    }

    @Test
    void whomToTellComesFromTheCommandLineAFileOrTheEnvironment() throws IOException {
        Path file = Files.writeString(directory.resolve("notify"), "https://hooks.example.com/services/secret\n");
        Problems none = new Problems();
        assertThat(BatchNotification.target("a", null, "b", none)).contains("a");
        assertThat(BatchNotification.target(null, null, "b", none)).contains("b");
        assertThat(BatchNotification.target(null, null, "", none)).isEmpty();
        assertThat(BatchNotification.target(null, null, null, none)).isEmpty();
        assertThat(BatchNotification.target(null, file.toString(), "b", none))
                .contains("https://hooks.example.com/services/secret");
        assertThat(none.lines()).isEmpty();
        Problems problems = new Problems();
        BatchNotification.target("a", file.toString(), null, problems);
        BatchNotification.target(null, directory.resolve("none").toString(), null, problems);
        assertThat(problems.lines())
                .hasSize(2)
                .contains("Invalid --notify-file: " + file + " (expected either it or --notify, not both)");
    }

    /** With a byte-order mark before it, an address would be taken for a command. */
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE"})
    void thatFileIsReadAsWindowsSavesIt(String charset) throws IOException {
        Path file = Files.writeString(
                directory.resolve("notify"), "\uFEFFhttps://hooks.example.com/x\r\n", Charset.forName(charset));
        assertThat(BatchNotification.target(null, file.toString(), null, new Problems()))
                .contains("https://hooks.example.com/x");
    }

    @Test
    void aHookThatFailsOrHangsIsOnlyAWarning() throws IOException {
        Path message = directory.resolve("message.json");
        BatchNotification.End end = new BatchNotification.End(
                ExitCode.DONE, Map.of(), Optional.empty(), List.of("x".repeat(200_000)), List.of(), List.of());
        new BatchNotification("cat > " + message + "; exit 3").send("b", "d", end);
        assertThat(message).isNotEmptyFile();
        long begin = System.nanoTime();
        new BatchNotification("sleep 60; true", Duration.ofMillis(300)).send("b", "d", end);
        assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(30));
        assertThat(ProcessHandle.current()
                        .descendants()
                        .filter(child -> child.info().commandLine().orElse("").contains("sleep 60")))
                .allSatisfy(killed -> assertThat(killed.onExit()).succeedsWithin(Duration.ofSeconds(20)));
    }
}
