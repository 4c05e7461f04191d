package org.quorumsgd.report;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What the nights before say of a batch, for its page.
 *
 * @param title which night of which batch the page is of
 * @param verdict one sentence
 * @param visible which change these seeds would have shown, and how often there are false alarms; empty where nothing was compared
 * @param findings what got worse or better, the worst first
 * @param changed settings that are not those of last night
 * @param metric the name of what {@code results} holds
 * @param dates of the last nights, this one included, oldest first
 * @param results of each setting in these nights, by its label; NaN where it has none
 */
public record EarlierNights(
        String title,
        String verdict,
        String visible,
        List<Finding> findings,
        List<String> changed,
        String metric,
        List<String> dates,
        Map<String, List<Double>> results) {

    /** @param kind {@code worse}, {@code perhaps}, {@code better} or {@code note} */
    public record Finding(String kind, String text) {}

    /** Returns it for a page that lists only some configurations, and whose lists have a limit. */
    EarlierNights limitedTo(Set<String> labels, int most) {
        Map<String, List<Double>> some = new LinkedHashMap<>(results);
        some.keySet().removeIf(label -> !label.isEmpty() && !labels.contains(label));
        return new EarlierNights(
                title,
                verdict,
                visible,
                findings.stream().limit(most).toList(),
                changed.stream().limit(most).toList(),
                metric,
                dates,
                some);
    }
}
