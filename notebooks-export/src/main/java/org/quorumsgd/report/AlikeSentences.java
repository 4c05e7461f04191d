package org.quorumsgd.report;

import java.util.Comparator;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Sentences that differ in their numbers only, such as the round in which a run has diverged. */
final class AlikeSentences {
    /** Digits of a name, such as {@code 0_W}, are none. */
    private static final Pattern NUMBER =
            Pattern.compile("(?<![\\w.])-?\\d+(,\\d{3})*(\\.\\d+)?([eE][+-]?\\d+)?(?!\\w)");

    private AlikeSentences() {}

    /** The same for all sentences that are alike. */
    static String pattern(String sentence) {
        return NUMBER.matcher(sentence).replaceAll("\0");
    }

    /** One sentence for several that are alike: {@code in round 3 to 7}. */
    static String together(List<String> sentences) {
        List<List<String>> numbers = sentences.stream()
                .map(sentence -> NUMBER.matcher(sentence)
                        .results()
                        .map(MatchResult::group)
                        .toList())
                .toList();
        int[] place = {0};
        return NUMBER.matcher(sentences.get(0)).replaceAll(first -> {
            int at = place[0]++;
            List<String> values = numbers.stream()
                    .map(each -> each.get(at))
                    .distinct()
                    .sorted(Comparator.comparingDouble(number -> Double.parseDouble(number.replace(",", ""))))
                    .toList();
            return values.size() == 1 ? values.get(0) : values.get(0) + " to " + values.get(values.size() - 1);
        });
    }
}
