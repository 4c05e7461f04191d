package org.quorumsgd.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.BindException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.spark.SparkConf;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.config.InvalidInputException;

class DriverHostTest {
    private final SparkConf conf = new SparkConf(false).set("spark.ui.enabled", "false");

    @TempDir
    private Path directory;

    @Test
    void directoriesThatAreMissingAreNamedWithTheirSettings() throws IOException {
        Path file = Files.createFile(directory.resolve("file"));
        conf.set("spark.eventLog.enabled", "true").set("spark.eventLog.dir", "file:" + directory + "/none");
        conf.set("spark.local.dir", file + "/a," + file + "/b");
        assertThatThrownBy(() -> DriverHost.fit(conf))
                .isInstanceOfSatisfying(
                        InvalidInputException.class,
                        invalid -> assertThat(invalid.problems())
                                .satisfiesExactly(
                                        log -> assertThat(log)
                                                .startsWith("Invalid spark.eventLog.dir: file:" + directory
                                                        + "/none (expected an existing directory: "),
                                        local -> assertThat(local)
                                                .isEqualTo("Invalid spark.local.dir: " + file + "/a," + file
                                                        + "/b (expected a directory that can be written)")));

        conf.set("spark.eventLog.dir", directory.toString());
        conf.set("spark.local.dir", file + "/a," + directory + "/new");
        assertThat(DriverHost.fit(conf)).isSameAs(conf);
        assertThat(directory.resolve("new")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({
        "local,, true",
        "local[*],, true",
        "local[2], false, false",
        "spark://localhost:7077,, none",
        "yarn,, none"
    })
    void aLocalSparkAuthenticatesUnlessTheUserDecides(String master, @Nullable String given, String expected) {
        if (given != null) {
            conf.set("spark.authenticate", given);
        }
        assertThat(DriverHost.fit(conf.setMaster(master)).get("spark.authenticate", "none"))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"cpu", "gpu"})
    void theFilesForYarnAuthenticate(String kind) {
        assertThat(Path.of("../conf/yarn", kind + ".properties"))
                .content()
                .containsPattern("(?m)^spark.authenticate +true$");
    }

    @Test
    void anyPortWillDoForTheUiWhereSparksOwnAreTaken() throws IOException {
        conf.set("spark.ui.enabled", "true").set("spark.port.maxRetries", "1");
        try (Neighbours taken = Neighbours.take()) {
            conf.set("spark.ui.port", String.valueOf(taken.first.getLocalPort()));
            int chosen = DriverHost.fit(conf).getInt("spark.ui.port", 0);
            assertThat(chosen).isPositive().isNotIn(taken.first.getLocalPort(), taken.second.getLocalPort());

            taken.first.close();
            conf.set("spark.ui.port", String.valueOf(taken.first.getLocalPort()));
            assertThat(DriverHost.fit(conf).getInt("spark.ui.port", 0)).isEqualTo(taken.first.getLocalPort());
        }
    }

    @Test
    void aNameWithAnUnderscoreIsNoHostOfAUri() {
        assertThat(DriverHost.isHostOfUri("my_laptop")).isFalse();
        assertThat(DriverHost.isHostOfUri("localhost")).isTrue();
        assertThat(DriverHost.isHostOfUri("node-7.example.org")).isTrue();
        assertThat(DriverHost.isHostOfUri("127.0.0.1")).isTrue();
    }

    /** Two ports, one behind the other. */
    private record Neighbours(ServerSocket first, ServerSocket second) implements AutoCloseable {
        static Neighbours take() throws IOException {
            while (true) {
                ServerSocket first = new ServerSocket(0);
                try {
                    return new Neighbours(first, new ServerSocket(first.getLocalPort() + 1));
                } catch (BindException | IllegalArgumentException taken) {
                    first.close();
                }
            }
        }

        @Override
        public void close() throws IOException {
            first.close();
            second.close();
        }
    }
}
