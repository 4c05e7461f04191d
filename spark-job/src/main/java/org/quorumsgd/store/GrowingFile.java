package org.quorumsgd.store;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/** Begins a file anew that grows for a whole run, so that a superseded writer cannot reach the file of its successor. */
final class GrowingFile {
    private GrowingFile() {}

    /** What is written shows up for other readers at each flush, and on an object store at the close. */
    static OutputStream begin(FileSystem files, Path file, Fence fence) throws IOException {
        if (AtomicFile.isObjectStore(files)) {
            return spooled(files, file, fence);
        }
        if (!AtomicFile.renamesInOneStep(files)) { // An open file cannot be renamed.
            fence.check(files);
            return new FlushedStream(files.create(file, true));
        }
        Path beside = AtomicFile.beside(file);
        OutputStream out = new FlushedStream(files.create(beside, true));
        try {
            fence.check(files);
            AtomicFile.rename(files, beside, file);
            return out;
        } catch (IOException | RuntimeException e) {
            try (out) {
                Unneeded.delete(files, beside);
            }
            throw e;
        }
    }

    private static OutputStream spooled(FileSystem store, Path file, Fence fence) throws IOException {
        SeekableByteChannel spool = Files.newByteChannel(
                Files.createTempFile("quorum", null),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
        return new BufferedOutputStream(Channels.newOutputStream(spool)) {
            @Override
            public void close() throws IOException {
                if (spool.isOpen()) {
                    try (spool) {
                        flush();
                        AtomicFile.write(
                                store,
                                file,
                                fence,
                                to -> Channels.newInputStream(spool.position(0)).transferTo(to));
                    }
                }
            }
        };
    }
}
