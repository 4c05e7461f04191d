package org.quorumsgd.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.apache.hadoop.util.Progressable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A file is replaced on a file system that behaves as Azure's client does, by a process that dies at each step in turn. */
final class AzureReplacementTest {
    @TempDir
    private java.nio.file.Path directory;

    private static final class Killed extends Error {
        private static final long serialVersionUID = 1L;
    }

    /** A rename does not replace a file, and creating a file empties it at once. */
    private static final class Azure extends RawLocalFileSystem {
        private int stepsLeft = Integer.MAX_VALUE;

        @Override
        public URI getUri() {
            return URI.create("abfss:///");
        }

        private void step() {
            if (--stepsLeft == 0) {
                throw new Killed();
            }
        }

        @Override
        public FSDataOutputStream create(
                Path file, boolean overwrite, int bufferSize, short replication, long blockSize, Progressable progress)
                throws IOException {
            super.create(file, overwrite, bufferSize, replication, blockSize, progress)
                    .close();
            step();
            return super.create(file, overwrite, bufferSize, replication, blockSize, progress);
        }

        @Override
        public boolean rename(Path from, Path to) throws IOException {
            boolean renamed = !exists(to) && super.rename(from, to);
            step();
            return renamed;
        }

        @Override
        public boolean delete(Path file, boolean recursive) throws IOException {
            boolean deleted = super.delete(file, recursive);
            step();
            return deleted;
        }
    }

    private final Azure azure = new Azure();

    /** Returns whether the process lived to the end. */
    private boolean write(Path file, String text, int steps) throws IOException {
        azure.stepsLeft = steps;
        try {
            AtomicFile.write(azure, file, Fence.NONE, out -> out.write(text.getBytes(UTF_8)));
            return true;
        } catch (Killed e) {
            return false;
        }
    }

    private String read(Path file) throws IOException {
        assertThat(azure.exists(file)).isTrue();
        try (InputStream in = AtomicFile.open(azure, file)) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    @Test
    void aReaderFindsCompleteContentAfterTwoCrashesInARow() throws IOException {
        azure.initialize(azure.getUri(), new Configuration());
        for (int first = 1; first <= 5; first++) {
            for (int second = 1; second <= 7; second++) {
                Path file = new Path(directory.toString(), first + "-" + second);
                write(file, "old", Integer.MAX_VALUE);
                assertThat(write(file, "new", first)).isEqualTo(first == 5);
                String between = read(file);
                assertThat(between).isIn("old", "new");
                write(file, "newer", second);
                assertThat(read(file)).isIn(between, "newer");

                write(file, "last", Integer.MAX_VALUE);
                assertThat(read(file)).isEqualTo("last");
                assertThat(directory.resolve(file.getName())).hasContent("last");
            }
        }
    }
}
