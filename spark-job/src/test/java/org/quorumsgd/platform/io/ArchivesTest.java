package org.quorumsgd.platform.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.apache.commons.compress.archivers.zip.UnixStat;
import org.apache.commons.compress.archivers.zip.ZipArchiveEntry;
import org.apache.commons.compress.archivers.zip.ZipArchiveOutputStream;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.config.InvalidInputException;

/** Archives are unpacked within limits and without links. */
final class ArchivesTest {
    @TempDir
    private Path directory;

    /** Writes three files of 1,000 bytes, of which the last may be a link. */
    private String archive(String ending, boolean link) throws IOException {
        Path file = directory.resolve("data." + ending);
        if (ending.equals("zip")) {
            try (ZipArchiveOutputStream out = new ZipArchiveOutputStream(Files.newOutputStream(file))) {
                for (int i = 0; i < 3; i++) {
                    ZipArchiveEntry entry = new ZipArchiveEntry("file" + i);
                    entry.setUnixMode(link && i == 2 ? UnixStat.LINK_FLAG : UnixStat.FILE_FLAG);
                    out.putArchiveEntry(entry);
                    out.write(new byte[1000]);
                    out.closeArchiveEntry();
                }
            }
            return file.toString();
        }
        try (TarArchiveOutputStream out =
                new TarArchiveOutputStream(new GZIPOutputStream(Files.newOutputStream(file)))) {
            for (int i = 0; i < 3; i++) {
                boolean isLink = link && i == 2;
                TarArchiveEntry entry =
                        new TarArchiveEntry("file" + i, isLink ? TarConstants.LF_SYMLINK : TarConstants.LF_NORMAL);
                entry.setLinkName(isLink ? "file0" : "");
                entry.setSize(isLink ? 0 : 1000);
                out.putArchiveEntry(entry);
                out.write(new byte[(int) entry.getSize()]);
                out.closeArchiveEntry();
            }
        }
        return file.toString();
    }

    private static HadoopFiles limited(long bytes, long entries) {
        Configuration hadoop = new Configuration();
        hadoop.setLong("quorum.archive.max-bytes", bytes);
        hadoop.setLong("quorum.archive.max-entries", entries);
        return HadoopFiles.of(hadoop);
    }

    @ParameterizedTest
    @ValueSource(strings = {"zip", "tar.gz"})
    void theLimitsAreExact(String ending) throws IOException {
        String archive = archive(ending, false);
        assertThatThrownBy(() -> limited(2999, 3).qualified(archive))
                .isInstanceOf(InvalidInputException.class)
                .hasMessageContainingAll("more than 2,999 bytes", "spark.hadoop.quorum.archive.max-bytes");
        assertThatThrownBy(() -> limited(3000, 2).qualified(archive))
                .isInstanceOf(InvalidInputException.class)
                .hasMessageContaining("more than 2 entries");
        assertThat(Path.of(limited(3000, 3).qualified(archive).toUri()).resolve("file2"))
                .hasSize(1000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"zip", "tar.gz"})
    void aLinkIsRejected(String ending) throws IOException {
        String archive = archive(ending, true);
        assertThatThrownBy(() -> HadoopFiles.ofClassPath().qualified(archive))
                .isInstanceOf(InvalidInputException.class)
                .hasMessageContaining("file2 is a link");
    }
}
