package org.quorumsgd.platform.io;

import java.io.BufferedInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.util.Collections;
import java.util.Locale;
import org.apache.commons.compress.archivers.ArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.zip.ZipArchiveEntry;
import org.apache.commons.compress.archivers.zip.ZipFile;
import org.apache.commons.compress.compressors.CompressorException;
import org.apache.commons.compress.compressors.CompressorStreamFactory;
import org.apache.commons.io.FileUtils;
import org.apache.commons.io.IOUtils;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.quorumsgd.config.InvalidInputException;

/**
 * Unpacks one archive into a directory. It rejects links, names outside the directory, and more bytes or entries than the limits allow:
 * by default 100 times the archive's size but at least 1 GiB, and 2,000,000 entries.
 */
final class Unpacking {
    private static final String MAX_BYTES = "quorum.archive.max-bytes";
    private static final String MAX_ENTRIES = "quorum.archive.max-entries";
    private static final long MOST_GROWTH = 100;
    private static final long ALWAYS_ALLOWED_BYTES = 1L << 30;
    private static final long USUAL_ENTRIES = 2_000_000;

    private final Path archive;
    private final File directory;
    private final long maxBytes;
    private final long maxEntries;
    private long bytes;
    private long entries;

    Unpacking(Path archive, long archiveBytes, Configuration hadoop, File directory) {
        this.archive = archive;
        this.directory = directory;
        this.maxBytes = limit(hadoop, MAX_BYTES, Math.max(ALWAYS_ALLOWED_BYTES, MOST_GROWTH * archiveBytes));
        this.maxEntries = limit(hadoop, MAX_ENTRIES, USUAL_ENTRIES);
    }

    private static long limit(Configuration hadoop, String setting, long usual) {
        try {
            return hadoop.getLongBytes(setting, usual);
        } catch (IllegalArgumentException e) {
            throw InvalidInputException.of("Invalid spark.hadoop." + setting + ": " + hadoop.get(setting)
                    + " (expected a whole number, such as 5000000 or 20g)");
        }
    }

    /** Unpacks the archive whose bytes these are. */
    void from(InputStream in) throws IOException {
        String name = archive.getName().toLowerCase(Locale.ROOT);
        if (name.endsWith(".zip")) {
            zip(in);
            return;
        }
        InputStream buffered = new BufferedInputStream(in);
        try {
            tar(
                    name.endsWith(".tar")
                            ? buffered
                            : new CompressorStreamFactory(true).createCompressorInputStream(buffered));
        } catch (CompressorException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private void tar(InputStream in) throws IOException {
        try (TarArchiveInputStream tar = new TarArchiveInputStream(new BufferedInputStream(in))) {
            for (ArchiveEntry next = tar.getNextEntry();
                    next instanceof TarArchiveEntry entry;
                    next = tar.getNextEntry()) {
                add(entry, entry.isSymbolicLink() || entry.isLink(), tar);
            }
        }
    }

    /** A zip file marks its links only in the directory at its end, so it is read from a local copy. */
    @SuppressWarnings("deprecation") // the builder is missing in the version that Spark 3.5 has
    private void zip(InputStream in) throws IOException {
        File copy = Files.createTempFile("quorum", ".zip").toFile();
        try {
            FileUtils.copyToFile(in, copy);
            try (ZipFile zip = new ZipFile(copy)) {
                for (ZipArchiveEntry entry : Collections.list(zip.getEntriesInPhysicalOrder())) {
                    try (InputStream content = zip.getInputStream(entry)) {
                        add(entry, entry.isUnixSymlink(), content);
                    }
                }
            }
        } finally {
            FileUtils.deleteQuietly(copy);
        }
    }

    private void add(ArchiveEntry entry, boolean isLink, InputStream content) throws IOException {
        File target = new File(directory, entry.getName());
        if (!target.toPath().normalize().startsWith(directory.toPath())) {
            throw InvalidInputException.of(
                    "Invalid name in " + archive + ": " + entry.getName() + " (expected names inside the archive)");
        }
        if (isLink) {
            throw InvalidInputException.of(
                    "Invalid entry in " + archive + ": " + entry.getName()
                            + " is a link (expected files and directories; pack it with tar -h --hard-dereference, or zip without -y)");
        }
        if (++entries > maxEntries) {
            throw beyond(maxEntries, "entries", MAX_ENTRIES);
        }
        if (!entry.isDirectory()) {
            try (OutputStream out = FileUtils.openOutputStream(target)) {
                bytes += IOUtils.copyLarge(content, out, 0, maxBytes - bytes);
            }
            if (content.read() >= 0) { // the size that an entry declares may be false
                throw beyond(maxBytes, "bytes unpacked", MAX_BYTES);
            }
        }
    }

    private InvalidInputException beyond(long limit, String what, String setting) {
        return InvalidInputException.of(String.format(
                Locale.ROOT,
                "Invalid archive %s: more than %,d %s (expected at most that many; unpack it yourself, or raise spark.hadoop.%s)",
                archive,
                limit,
                what,
                setting));
    }
}
