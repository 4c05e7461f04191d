package org.quorumsgd.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PlainFileSystemTest {
    @Test
    void filesHaveTheRightsThatHadoopIsTold(@TempDir Path directory) throws IOException {
        Configuration hadoop = new Configuration();
        hadoop.set("fs.file.impl.disable.cache", "true");
        hadoop.set("fs.permissions.umask-mode", "007");
        Path file = directory.resolve("shared");
        var path = new org.apache.hadoop.fs.Path(file.toUri());
        PlainFileSystem.of(path, hadoop).create(path).close();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-rw----");
    }
}
