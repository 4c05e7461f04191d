package org.quorumsgd.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.permission.FsPermission;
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

    @Test
    void aDirectoryKeepsTheSetGroupIdBitOfItsParent(@TempDir Path shared) throws IOException {
        Files.setAttribute(shared, "unix:mode", 02770);
        Path run = shared.resolve("run");
        var path = new org.apache.hadoop.fs.Path(run.toUri());
        FileSystem disk = PlainFileSystem.of(path, new Configuration());

        disk.mkdirs(path);
        disk.setPermission(path, new FsPermission("1750"));

        assertThat(Integer.toOctalString((int) Files.getAttribute(run, "unix:mode")))
                .endsWith("3750");
    }
}
