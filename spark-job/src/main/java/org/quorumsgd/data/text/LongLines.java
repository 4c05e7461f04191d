package org.quorumsgd.data.text;

import java.io.IOException;
import java.util.Locale;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.io.compress.CompressionCodecFactory;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.data.io.HadoopFiles;

/** Refuses a line whose copies would fill a task's heap. It reads one block in 32 MiB, and so cannot look into a compressed file. */
public final class LongLines {
    private static final int MOST_MIB = 32;
    private static final int MOST_BYTES = MOST_MIB << 20;
    private static final int BLOCK_BYTES = 1 << 16;

    private LongLines() {}

    /** @throws InvalidInputException if the file has such a line */
    public static void refuse(HadoopFiles hadoop, Path file) throws IOException {
        FileSystem system = hadoop.fileSystem(file);
        long length = system.getFileStatus(file).getLen();
        if (length <= MOST_BYTES || new CompressionCodecFactory(hadoop.configuration()).getCodec(file) != null) {
            return;
        }
        try (FSDataInputStream in = system.open(file)) {
            long line = 0;
            while (length - line > MOST_BYTES) {
                long end = lastLineEnd(in, line, line + MOST_BYTES + 1);
                if (end < 0) {
                    throw InvalidInputException.of(String.format(
                            Locale.ROOT,
                            "Invalid file %s: a longer line from byte %,d on (expected lines of at most %d MiB)",
                            file,
                            line + 1,
                            MOST_MIB));
                }
                line = end + 1;
            }
        }
    }

    /** Returns -1 if there is none from {@code from} until before {@code to}. */
    private static long lastLineEnd(FSDataInputStream in, long from, long to) throws IOException {
        for (long end = to; end > from; end -= BLOCK_BYTES) {
            byte[] block = new byte[(int) Math.min(BLOCK_BYTES, end - from)];
            in.readFully(end - block.length, block);
            for (int i = block.length - 1; i >= 0; i--) {
                if (block[i] == '\n' || block[i] == '\r') {
                    return end - block.length + i;
                }
            }
        }
        return -1;
    }
}
