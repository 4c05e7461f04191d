package org.quorumsgd.platform.driver;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.spark.SparkConf;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CommandLoggingTest {
    private final LoggerContext context = new LoggerContext("command");
    private final Properties settings = new Properties();

    @BeforeEach
    void loadTheDefaultsAsSparkDoes() throws URISyntaxException {
        context.setConfigLocation(Objects.requireNonNull(SparkConf.class.getResource("log4j2-defaults.properties"))
                .toURI());
        assertThat(levelOfScheduler()).isEqualTo(Level.INFO);
    }

    @AfterEach
    void stop() {
        context.stop();
    }

    private Level levelOfScheduler() {
        return context.getLogger("org.apache.spark.scheduler.DAGScheduler").getLevel();
    }

    @Test
    void sparksDefaultsAreReplacedAndExecutorsGetThePluginAndTheLevel() {
        settings.setProperty("spark.plugins", "my.Plugin");
        CommandLogging.install(context, settings, Map.of("QUORUM_LOG_LEVEL", "error"));

        assertThat(levelOfScheduler()).isEqualTo(Level.WARN);
        assertThat(context.getLogger("org.apache.hadoop.util.NativeCodeLoader").getLevel())
                .isEqualTo(Level.ERROR);
        assertThat(settings)
                .containsEntry("spark.plugins", "my.Plugin,org.quorumsgd.platform.driver.CommandLogging")
                .containsEntry("spark.executorEnv.QUORUM_LOG_LEVEL", "error");
    }

    @Test
    void aFileOfTheUserStays(@TempDir Path directory) throws IOException {
        context.setConfigLocation(Files.writeString(directory.resolve("log4j2.properties"), "rootLogger.level = debug")
                .toUri());
        CommandLogging.install(context, settings, Map.of());

        assertThat(levelOfScheduler()).isEqualTo(Level.DEBUG);
    }

    @ParameterizedTest
    @CsvSource({"spark.log.level, INFO", "spark.log.structuredLogging.enabled, true"})
    void aSettingOfSparkForLoggingLeavesAllProcessesAlone(String key, String value) {
        settings.setProperty(key, value);
        CommandLogging.install(context, settings, Map.of());

        assertThat(levelOfScheduler()).isEqualTo(Level.INFO);
        assertThat(settings).containsOnlyKeys(key);
    }
}
