package org.quorumsgd.config;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The text of a configuration file, as the editors of any system save it: UTF-8, or UTF-16 and UTF-32 with a byte-order mark
 * or told by their zeros; lines end in LF, CR LF or CR alone.
 */
public final class SavedText {
    /** What stands for a byte that is no UTF-8: the character is lost. */
    static final char LOST = '\uFFFD';

    private static final char BYTE_ORDER_MARK = '\uFEFF';
    /** Those of four bytes first: the mark of UTF-32LE begins with that of UTF-16LE. */
    private static final List<Charset> WIDE = List.of(
            Charset.forName("UTF-32LE"),
            Charset.forName("UTF-32BE"),
            StandardCharsets.UTF_16LE,
            StandardCharsets.UTF_16BE);

    private SavedText() {}

    /** @throws InvalidInputException where the file cannot be read */
    static String read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return of(WholeFile.read(in, "configuration file", file.toString()));
        } catch (IOException e) {
            throw InvalidInputException.of(
                    "Invalid configuration file: " + file + " (expected a readable file: " + e.getMessage() + ")");
        }
    }

    /** Bytes of a code page that is not Unicode become U+FFFD, which {@link ConfigurationLoader} refuses in a value. */
    public static String of(byte[] file) {
        String text = new String(file, charset(file));
        String unmarked = !text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK ? text.substring(1) : text;
        // The parser ends a comment at LF alone.
        return unmarked.replace("\r\n", "\n").replace('\r', '\n');
    }

    private static Charset charset(byte[] file) {
        return WIDE.stream().filter(charset -> isOf(file, charset)).findFirst().orElse(StandardCharsets.UTF_8);
    }

    /** With a mark, or with the zeros of a first ASCII character, which no UTF-8 text has. */
    private static boolean isOf(byte[] file, Charset charset) {
        int first = first(file, charset);
        return first == BYTE_ORDER_MARK || first > 0 && first < 128;
    }

    /** The first character as the charset would have it; 0 where there is none. */
    private static int first(byte[] file, Charset charset) {
        int bytes = "a".getBytes(charset).length;
        if (file.length < bytes) {
            return 0;
        }
        String start = new String(file, 0, bytes, charset);
        return start.isEmpty() ? BYTE_ORDER_MARK : start.codePointAt(0); // some charsets drop the mark
    }
}
