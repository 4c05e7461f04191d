package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.platform.driver.ExitCode;

/** One run where much is otherwise than on a developer's machine, each of it as somebody has it. */
@Tag("cluster")
final class StrangeMachineIT {
    /** An account without a name, a host that is no host of a URI, a temporary directory that nothing runs from. */
    private static final String MACHINE = """
            python3 -c 'import socket; socket.sethostname("my_laptop")' # hostname refuses it
            printf '127.0.0.1 my_laptop\\n' >"$0/hosts"
            mount --bind "$0/hosts" /etc/hosts
            mount --bind /dev/null /etc/passwd
            mount -t tmpfs -o noexec tmpfs "$0/tmp"
            exec "$@"
            """;

    /** Of other programs. */
    private static final String DEFAULTS = """
            spark.kryo.registrator            org.example.NotHere
            spark.kryo.registrationRequired   true
            """;

    @TempDir
    private Path directory;

    @Test
    void aRunEndsWellAllTheSame() throws IOException {
        Files.createDirectory(directory.resolve("tmp"));
        Path defaults = Files.createDirectory(directory.resolve("conf"));
        Files.writeString(defaults.resolve("spark-defaults.conf"), DEFAULTS);
        Path folder = Files.createDirectory(directory.resolve("Läufe #1 und 100% mehr"));
        Path configuration = Files.writeString(
                folder.resolve("kurz.conf"), "agents = 2, rounds = 5, batch-size = 8, model.hidden = [16]");

        List<String> command = new ArrayList<>(
                List.of("unshare", "-rmu", "sh", "-ec", MACHINE, directory.toString(), "env", "-u", "SPARK_LOCAL_IP"));
        command.addAll(List.of("-u", "LANG", "-u", "LC_ALL", "-u", "LC_CTYPE", "-u", "HOME"));
        command.add("SPARK_CONF_DIR=" + defaults);
        command.add("SPARK_HOME=" + JobProcess.sparkHome(directory));
        command.add("QUORUM_JAR=spark-internal");
        command.add("SPARK_SUBMIT_OPTS=-Djava.io.tmpdir=" + directory + "/tmp -Dorg.bytedeco.javacpp.cachedir="
                + directory + "/cache");
        command.add(JobProcess.REPOSITORY.resolve("bin/quorum").toString());
        command.addAll(List.of("train", configuration.toString(), "--out", folder.toString(), "--run-id", "run"));
        command.add("--");
        command.addAll(JobProcess.localOptions());
        try (JobProcess train = JobProcess.start(directory, command.toArray(String[]::new))) {
            train.endsWith(ExitCode.DONE);
            assertThat(train.logs()).doesNotContain("Exception");
        }
        RunFiles run = new RunFiles(folder.resolve("run"));
        assertThat(run.summary().quorumSha256()).isEqualTo(Oracle.sha256(configuration));
        assertThat(run.names()).contains("model.zip", "rounds.parquet");
        assertThat(folder.resolve(".events")).isNotEmptyDirectory();
    }
}
