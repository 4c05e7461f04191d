package org.quorumsgd.report.page;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Collects a model's own metrics for the page's script. */
public final class OwnSeries {
    private static final int MOST_NAMES = 120;

    private record Series(String name, List<Long> round, List<Double> value) {}

    private final Map<String, Series> byName = new TreeMap<>();

    /** Adds a value; rounds must come in their order. */
    public void add(long round, String name, double value) {
        if (Double.isFinite(value) && (byName.size() < MOST_NAMES || byName.containsKey(name))) {
            Series series = byName.computeIfAbsent(name, key -> new Series(name, new ArrayList<>(), new ArrayList<>()));
            series.round.add(round);
            series.value.add(value);
        }
    }

    public List<Map<String, Object>> json() {
        return byName.values().stream()
                .map(series ->
                        Map.<String, Object>of("name", series.name, "round", series.round, "value", series.value))
                .toList();
    }
}
