package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What other users of the machine get from a command. */
@Tag("slow")
final class PrivateByDefaultIT {
    @TempDir
    private Path directory;

    /** Runs a line of the shell in the repository, with the test's directory as $D. */
    private JobProcess shell(String line) {
        return JobProcess.start(
                directory, "env", "D=" + directory, "bash", "-c", "cd '" + JobProcess.REPOSITORY + "' && " + line);
    }

    @Test
    void outputsFollowTheUmaskAndSparkAuthenticatesWithASecretThatIsNotWritten() throws IOException {
        Path out = Files.createDirectory(directory.resolve("out"));
        Files.setPosixFilePermissions(out, PosixFilePermissions.fromString("rwxr-xr-x"));
        try (JobProcess job = shell("""
                umask 077 && bin/quorum train conf/penguins.conf --set rounds=2 --out $D/out --run-id r -- --conf spark.eventLog.compress=false &&
                bin/quorum score $D/out/r --data examples/penguins.csv --to $D/out/new/scores --partition night=1 --report $D/out/report.json &&
                bin/quorum export $D/out/r --to $D/out/export""")) {
            assertThat(job.exitCode()).as("%s", job.logs()).isZero();
        }

        try (Stream<Path> all = Files.walk(out)) {
            List<Path> written = all.skip(1).toList();
            assertThat(written)
                    .allSatisfy(path -> assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
                            .as("%s", path)
                            .endsWith("------"));
            assertThat(written)
                    .filteredOn(path -> path.toString().matches(".*/r_local-\\d+"))
                    .singleElement()
                    .satisfies(log -> assertThat(Files.readString(log))
                            .contains("\"spark.authenticate\":\"true\"")
                            .doesNotContain("authenticate.secret"));
        }
    }

    /** A port that is bound on all interfaces cannot be bound again on another address of the loopback network. */
    @ParameterizedTest
    @CsvSource({"'', 127.0.0.1, 127.0.0.2", "--host 127.0.0.2, 127.0.0.2, 127.0.0.1"})
    void historyListensOnlyOnLoopbackOrWhereItIsAskedTo(String option, String taken, String free) throws IOException {
        int port = FreePort.find();
        try (JobProcess history =
                shell("SPARK_LOCAL_IP=0.0.0.0 exec bin/quorum history --logs $D --port " + port + " " + option)) {
            history.await("the server listens", () -> history.out().toString().contains("Ctrl-C"));

            assertThat(canBind(taken, port)).isFalse();
            assertThat(canBind(free, port)).isTrue();
        }
    }

    private static boolean canBind(String address, int port) {
        try (ServerSocket socket = new ServerSocket(port, 0, InetAddress.getByName(address))) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
