package org.quorumsgd.store;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;

/** Writes a text file that belongs to no run. */
public final class TextFile {
    private TextFile() {}

    /** Replaces the file atomically, without a checksum file beside it. */
    public static void replace(Path file, Configuration hadoop, String text) throws IOException {
        AtomicFile.write(
                PlainFileSystem.of(file, hadoop),
                file,
                Fence.NONE,
                out -> out.write(text.getBytes(StandardCharsets.UTF_8)));
    }
}
