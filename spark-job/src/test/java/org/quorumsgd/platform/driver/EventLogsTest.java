package org.quorumsgd.platform.driver;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.apache.hadoop.conf.Configuration;
import org.apache.spark.SparkConf;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EventLogsTest {
    @TempDir
    private Path directory;

    @Test
    void whoeverMayWriteRunsMayWriteTheirLogs() throws IOException {
        Path runs = Files.createDirectory(directory.resolve("runs"));
        Files.setPosixFilePermissions(runs, PosixFilePermissions.fromString("rwxrwx---"));
        try (EventLogs logs = new EventLogs(new Configuration(), runs.toString())) {
            assertThat(logs.addTo(new SparkConf(false)).get("spark.eventLog.dir"))
                    .endsWith("/runs/.events");
        }
        assertThat(Files.getPosixFilePermissions(runs.resolve(".events")))
                .isEqualTo(PosixFilePermissions.fromString("rwxrwx---"));
    }
}
