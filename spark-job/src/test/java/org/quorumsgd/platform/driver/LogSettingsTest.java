package org.quorumsgd.platform.driver;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.config.ConfigurationFactory;
import org.apache.logging.log4j.core.impl.Log4jLogEvent;
import org.apache.logging.log4j.message.SimpleMessage;
import org.junit.jupiter.api.Test;

/** conf/log4j2.properties. */
final class LogSettingsTest {
    @Test
    void aStackTraceStandsOnceAndWithoutCredentials() {
        var settings = ConfigurationFactory.getInstance()
                .getConfiguration(
                        new LoggerContext("shipped"),
                        "shipped",
                        Path.of("../conf/log4j2.properties").toUri());
        settings.initialize();
        Log4jLogEvent event = Log4jLogEvent.newBuilder()
                .setLoggerName("any")
                .setLevel(Level.WARN)
                .setMessage(new SimpleMessage("lost"))
                .setThrown(new IOException("s3a://key:hunter2@bucket/runs"))
                .build();

        assertThat(settings.getAppender("console")
                        .getLayout()
                        .toSerializable(event)
                        .toString())
                .containsOnlyOnce("@bucket/runs")
                .doesNotContain("hunter2");
    }
}
