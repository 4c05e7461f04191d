package org.quorumsgd.reading;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.spark.unsafe.types.UTF8String;
import org.quorumsgd.config.Problems;

/**
 * Text in a column of a file without types, which may have been meant as numbers or dates.
 *
 * @param others texts among plain numbers, such as {@code ?} for what is missing
 * @param written a number or date written another way, such as {@code 1,234.5} or {@code 31/12/2026}; empty for none
 */
public record UntypedText(List<String> others, String written) {
    static final Pattern PLAIN = Pattern.compile("[-+]?(\\d+\\.?\\d*|\\.\\d+)([eE][-+]?\\d+)?");
    private static final Pattern WRITTEN = Pattern.compile(
            "[-+(]?[$€£]?\\h?(\\d{1,3}([ ,.'’\\h]\\d{3})+|\\d+)([.,]\\d+)?\\h?[%€$£)]?|\\d{1,2}([./ -])(\\d{1,2}|\\p{L}{3,9})\\4\\d{2,4}|\\d{4}([./])\\d{1,2}\\6\\d{1,2}");

    private static final Pattern DATE =
            Pattern.compile("\\d{1,2}([./-])\\d{1,2}\\1\\d{4}( \\d{1,2}:\\d{2}(:\\d{2})?)?");

    /** Fewer different texts say nothing. */
    private static final int FEWEST = 10;

    /** One text among so many numbers is no category. */
    private static final int NUMBERS_A_TEXT = 9;

    private static final UntypedText IS_PLAIN = new UntypedText(List.of(), "");

    /** @param texts the different ones of a column */
    public static UntypedText of(Collection<String> texts) {
        Optional<String> first = texts.stream().findFirst();
        if (first.isPresent()
                && texts.stream().allMatch(text -> DATE.matcher(text).matches())) {
            return new UntypedText(
                    List.of(), first.get()); // neither day nor month is above 12, or some date does not exist
        }
        if (texts.size() < FEWEST
                || texts.stream().anyMatch(text -> WrittenValues.isCode(UTF8String.fromString(text)))) {
            return IS_PLAIN;
        }
        List<String> others =
                texts.stream().filter(text -> !PLAIN.matcher(text).matches()).toList();
        if (others.size() * (NUMBERS_A_TEXT + 1) <= texts.size()) {
            return new UntypedText(others, "");
        }
        boolean isWritten =
                texts.stream().allMatch(text -> WRITTEN.matcher(text).matches());
        return isWritten ? new UntypedText(List.of(), others.get(0)) : IS_PLAIN;
    }

    /** Whether nothing speaks against its being text. */
    public boolean isPlain() {
        return others.isEmpty() && written.isEmpty();
    }

    /** In a message or a comment. */
    public String description() {
        return written.isEmpty()
                ? "numbers but for \"" + String.join("\", \"", others.subList(0, Math.min(3, others.size()))) + "\""
                : "written as " + written;
    }

    /** @param remedy what else helps */
    public static void check(String what, Collection<String> texts, String remedy, Problems problems) {
        checkEncoding(what, texts, problems);
        UntypedText text = of(texts);
        if (!text.others.isEmpty()) {
            problems.invalid(
                    what,
                    text.description(),
                    "numbers; \"nullValue=" + text.others.get(0) + "\" in data.options takes it for what is missing, "
                            + remedy);
        } else if (!text.isPlain()) {
            problems.invalid(
                    what,
                    text.description(),
                    "numbers such as 1234.5 and dates such as 2026-12-31; \""
                            + (text.written.contains(":")
                                    ? "timestampFormat=dd/MM/yyyy HH:mm"
                                    : "dateFormat=dd/MM/yyyy")
                            + "\" in data.options reads others, "
                            + remedy);
        }
    }

    /** A character that its reader could not make out stands for a file in another encoding. */
    public static void checkEncoding(String what, Collection<String> texts, Problems problems) {
        Optional<String> foreign =
                texts.stream().filter(text -> text.indexOf('\uFFFD') >= 0).findFirst();
        if (foreign.isPresent()) {
            problems.invalid(
                    what,
                    foreign.get(),
                    "text in UTF-8; \"encoding=windows-1252\" in data.options, or init --option, reads another");
        }
    }
}
