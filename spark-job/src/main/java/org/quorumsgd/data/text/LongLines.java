package org.quorumsgd.data.text;

import java.io.IOException;
import java.io.InputStream;
import java.util.Locale;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.Path;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.platform.io.HadoopFiles;

/** Refuses a line whose copies would fill a task's heap. Of a file that is not compressed, it reads one block in 32 MiB. */
public final class LongLines {
    private static final int MOST_MIB = 32;
    private static final int MOST_BYTES = MOST_MIB << 20;
    private static final int BLOCK_BYTES = 1 << 16;

    private LongLines() {}

    /** @throws InvalidInputException if the file has such a line */
    public static void refuse(HadoopFiles hadoop, Path file) throws IOException {
        long length = hadoop.fileSystem(file).getFileStatus(file).getLen();
        try (InputStream in = hadoop.decompressed(file)) {
            long line = in instanceof FSDataInputStream stored ? seek(stored, length) : scan(in);
            if (line >= 0) {
                throw InvalidInputException.of(String.format(
                        Locale.ROOT,
                        "Invalid file %s: a longer line from byte %,d on (expected lines of at most %d MiB)",
                        file,
                        line + 1,
                        MOST_MIB));
            }
        }
    }

    /** Returns where the first long line begins, or -1. */
    private static long seek(FSDataInputStream in, long length) throws IOException {
        long line = 0;
        while (length - line > MOST_BYTES) {
            long end = lastLineEnd(in, line, line + MOST_BYTES + 1);
            if (end < 0) {
                return line;
            }
            line = end + 1;
        }
        return -1;
    }

    /** Does the same from start to end. */
    private static long scan(InputStream in) throws IOException {
        byte[] block = new byte[BLOCK_BYTES];
        long line = 0;
        long at = 0;
        for (int read = in.read(block); read >= 0; read = in.read(block)) {
            for (int i = 0; i < read; i++, at++) {
                if (block[i] == '\n' || block[i] == '\r') {
                    line = at + 1;
                } else if (at - line >= MOST_BYTES) {
                    return line;
                }
            }
        }
        return -1;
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
