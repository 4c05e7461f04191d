package org.quorumsgd.ml;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.quorumsgd.platform.disk.TemporaryFile;

/** Copies of a run's large files on the driver's disk, which outlast the run's directory. No array could hold the largest. */
final class LargeFiles {
    private static final long LEAST_BYTES = 16 << 20;

    private final Map<String, TemporaryFile> copies = new TreeMap<>();

    private final boolean mayLink;

    /** @param mayLink whether nobody will write to the originals again */
    LargeFiles(boolean mayLink) {
        this.mayLink = mayLink;
    }

    /** Copies a file if it is large, and returns whether it was. The copy is deleted with this object, or with the JVM. */
    boolean take(FileSystem system, FileStatus file, String name) throws IOException {
        if (file.getLen() < LEAST_BYTES) {
            return false;
        }
        Optional<TemporaryFile> linked = mayLink && system.getUri().getScheme().equals("file")
                ? TemporaryFile.linkedTo(Path.of(file.getPath().toUri().getPath()))
                : Optional.empty();
        TemporaryFile copy = linked.orElseGet(TemporaryFile::create);
        if (linked.isEmpty()) {
            try (InputStream in = system.open(file.getPath())) {
                copy.write(in);
            }
        }
        copies.put(name, copy);
        return true;
    }

    Set<String> names() {
        return copies.keySet();
    }

    Optional<Path> find(String name) {
        return Optional.ofNullable(copies.get(name)).map(TemporaryFile::path);
    }

    void write(String directory, org.apache.hadoop.conf.Configuration hadoop) throws IOException {
        for (Map.Entry<String, TemporaryFile> copy : copies.entrySet()) {
            var to = new org.apache.hadoop.fs.Path(directory, copy.getKey());
            try (OutputStream out = to.getFileSystem(hadoop).create(to, true)) {
                Files.copy(copy.getValue().path(), out);
            }
        }
    }
}
