package org.quorumsgd.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A warning that several runs have, apart from its numbers.
 *
 * @param text with the range of each number that differs
 */
public record SharedWarning(String text, List<String> runs) {
    /** Returns each warning of these runs once, in the order in which they first appear. */
    public static List<SharedWarning> of(Map<String, List<String>> byRun) {
        Map<String, Map<String, String>> byKind = new LinkedHashMap<>();
        byRun.forEach((run, given) -> {
            List<String> texts = given.stream().distinct().toList();
            for (int at = 0; at < texts.size(); at++) {
                byKind.computeIfAbsent(kind(texts.get(at), texts.subList(0, at)), any -> new LinkedHashMap<>())
                        .put(run, texts.get(at));
            }
        });
        return byKind.values().stream()
                .map(alike -> new SharedWarning(
                        AlikeSentences.together(new ArrayList<>(alike.values())), List.copyOf(alike.keySet())))
                .toList();
    }

    /** Returns what the same warning of other runs has in common with this one. Two warnings of one run are never the same. */
    public static String kind(String text, List<String> earlierOfItsRun) {
        String pattern = AlikeSentences.pattern(text);
        return earlierOfItsRun.stream()
                        .filter(earlier -> AlikeSentences.pattern(earlier).equals(pattern))
                        .count()
                + " " + pattern;
    }
}
