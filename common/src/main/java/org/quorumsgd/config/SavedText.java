package org.quorumsgd.config;

import com.ibm.icu.text.CharsetDetector;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** The text of a file, as the programs of any system save it. ICU tells its encoding, and lines end in LF, CR LF or CR alone. */
public final class SavedText {
    /** What stands for a byte that is no UTF-8: the character is lost. */
    static final char LOST = '\uFFFD';

    /** What ICU gives UTF-16 without any evidence. */
    private static final int NO_CONFIDENCE = 10;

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
        return of(file, unicode(file).orElse(StandardCharsets.UTF_8));
    }

    /** Returns the text without a byte-order mark, and with line feeds as line ends. */
    public static String of(byte[] bytes, Charset encoding) {
        String text = new String(bytes, encoding).replace("\r\n", "\n").replace('\r', '\n');
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }

    /** Returns the form of Unicode that a file begins in; for ASCII that is UTF-8. Code pages cannot be told apart reliably. */
    @SuppressWarnings("deprecation") // the only way to save the time of the other recognisers
    public static Optional<Charset> unicode(byte[] start) {
        CharsetDetector detector = new CharsetDetector();
        for (String name : CharsetDetector.getAllDetectableCharsets()) {
            detector.setDetectableCharset(name, name.startsWith("UTF"));
        }
        return Stream.of(detector.setText(start).detectAll())
                .filter(match -> match.getConfidence() > NO_CONFIDENCE)
                .map(match -> Charset.forName(match.getName()))
                .findFirst();
    }
}
