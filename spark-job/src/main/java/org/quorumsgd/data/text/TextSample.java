package org.quorumsgd.data.text;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.commons.lang3.ArrayUtils;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.Path;
import org.quorumsgd.config.SavedText;
import org.quorumsgd.platform.io.HadoopFiles;

/**
 * The first and the last lines of a text file, with line feeds as line ends.
 *
 * @param tail the last lines; empty if the head is the whole file
 * @param isWhole whether the head is the whole file
 */
public record TextSample(Charset encoding, String head, String tail, boolean isWhole) {
    public static final Charset WINDOWS = Charset.forName("windows-1252");

    /** The encoding is that of so many bytes. */
    private static final int START_BYTES = 1 << 23;

    private static final int BLOCK_BYTES = 1 << 16;
    private static final int MOST_BYTES = 1 << 22;
    private static final int ENOUGH_LINES = 40;

    /**
     * Reads the sample. A compressed file is read to its end.
     *
     * @param named the encoding that the user has named, if any
     * @param hint the encoding of a file whose start does not show that it is in Unicode
     */
    public static TextSample of(HadoopFiles hadoop, Path file, Optional<Charset> named, Optional<Charset> hint)
            throws IOException {
        try (InputStream in = hadoop.decompressed(file)) {
            byte[] start = in.readNBytes(START_BYTES);
            Charset encoding = named.or(() ->
                            hint.filter(any -> IntStream.range(0, start.length).allMatch(i -> start[i] > 0)))
                    .orElseGet(() -> encoding(start, hint.orElse(WINDOWS)));
            int length = lengthOfHead(start);
            String text = SavedText.of(Arrays.copyOf(start, length), encoding);
            if (length == start.length) {
                return new TextSample(encoding, text, "", true);
            }
            if (in instanceof FSDataInputStream stored && start.length == START_BYTES) {
                long size = hadoop.fileSystem(file).getFileStatus(file).getLen();
                stored.seek(Math.max(START_BYTES, size - BLOCK_BYTES));
            }
            byte[] end = last(start);
            for (byte[] next = in.readNBytes(BLOCK_BYTES); next.length > 0; next = in.readNBytes(BLOCK_BYTES)) {
                end = last(ArrayUtils.addAll(end, next));
            }
            // UTF-16 needs its mark. The first line is cut anyway.
            String tail = SavedText.of(ArrayUtils.addAll(Arrays.copyOf(start, 2), end), encoding);
            return new TextSample(
                    encoding,
                    text.substring(0, text.lastIndexOf('\n') + 1),
                    tail.substring(tail.indexOf('\n') + 1),
                    false);
        }
    }

    /** Returns the encoding of a file alone. */
    public static Charset encodingOf(HadoopFiles hadoop, Path file) throws IOException {
        try (InputStream in = hadoop.decompressed(file)) {
            return encoding(in.readNBytes(START_BYTES), WINDOWS);
        }
    }

    /** Returns all lines of a file that is in memory. */
    static TextSample whole(byte[] file) {
        Charset encoding = encoding(file, WINDOWS);
        return new TextSample(encoding, SavedText.of(file, encoding), "", true);
    }

    /** Returns only the first lines, which are enough to detect a separator. */
    TextSample shortened() {
        int end = head.indexOf('\n', BLOCK_BYTES);
        return end < 0 ? this : new TextSample(encoding, head.substring(0, end + 1), "", false);
    }

    private static byte[] last(byte[] bytes) {
        return Arrays.copyOfRange(bytes, bytes.length - BLOCK_BYTES, bytes.length);
    }

    private static int lengthOfHead(byte[] start) {
        int length = 0;
        int lines = 0;
        while (length < Math.min(start.length, MOST_BYTES) && (lines < ENOUGH_LINES || length % BLOCK_BYTES != 0)) {
            lines += start[length] == '\n' || start[length] == '\r' ? 1 : 0;
            length++;
        }
        return length;
    }

    /** Spark leaves out the mark of UTF-16 only under that name. */
    private static Charset encoding(byte[] start, Charset otherwise) {
        Charset found = SavedText.unicode(start).orElse(otherwise);
        boolean isMarked = found.name().startsWith("UTF-16") && new String(start, 0, 2, found).equals("\uFEFF");
        return isMarked ? StandardCharsets.UTF_16 : found;
    }

    /** Whether a line feed is more than one byte, so that Hadoop cannot split the file into lines. */
    static boolean isWide(Charset encoding) {
        return encoding.name().matches("UTF-(16|32).*");
    }
}
