package org.quorumsgd.platform.driver;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * Text in UTF-8 as plain ASCII, for places that know no other signs: cron runs its commands without a locale, and Java then prints
 * question marks.
 */
public final class AsciiOutput extends FilterOutputStream {
    private static final String SIGNS = "±·–—…→−×’ηα²√";

    private static final Map<Integer, String> SPELT = Map.ofEntries(
            Map.entry((int) '±', "+/-"),
            Map.entry((int) '·', "|"),
            Map.entry((int) '–', "-"),
            Map.entry((int) '—', "-"),
            Map.entry((int) '−', "-"),
            Map.entry((int) '…', "..."),
            Map.entry((int) '→', "->"),
            Map.entry((int) '×', "x"),
            Map.entry((int) '’', "'"),
            Map.entry((int) '‘', "'"),
            Map.entry((int) '“', "\""),
            Map.entry((int) '”', "\""),
            Map.entry((int) 'η', "eta"),
            Map.entry((int) 'α', "alpha"),
            Map.entry((int) '²', "^2"),
            Map.entry((int) '√', "sqrt "));

    /** Of the sign that is being read. */
    private int codePoint;

    private int bytesLeft;

    AsciiOutput(OutputStream out) {
        super(out);
    }

    /** Standard output and error of this process, where their encoding lacks a sign that we use. */
    public static void whereNeeded() {
        String encoding = System.getProperty("sun.stdout.encoding", System.getProperty("native.encoding", "UTF-8"));
        if (!Charset.forName(encoding).newEncoder().canEncode(SIGNS)) {
            System.setOut(new PrintStream(new AsciiOutput(System.out), true, StandardCharsets.UTF_8));
            System.setErr(new PrintStream(new AsciiOutput(System.err), true, StandardCharsets.UTF_8));
        }
    }

    @Override
    public void write(int value) throws IOException {
        int each = value & 0xff;
        if (each < 0x80) {
            out.write(each);
        } else if (each >= 0xc0) {
            bytesLeft = each >= 0xf0 ? 3 : each >= 0xe0 ? 2 : 1;
            codePoint = each & (0x3f >> bytesLeft);
        } else {
            codePoint = codePoint << 6 | each & 0x3f;
            bytesLeft--;
            if (bytesLeft == 0) {
                out.write(SPELT.getOrDefault(codePoint, "?").getBytes(StandardCharsets.US_ASCII));
            }
        }
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
        for (int at = from; at < from + length; at++) {
            write(bytes[at]);
        }
    }
}
