package org.quorumsgd.report.page;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Collects the spread of each parameter tensor over the rounds, for the page's script. */
public final class LayerSeries {
    /** The neighbouring tensors of a deeper model share a line. */
    private static final int MOST_LINES = 48;

    private final List<Long> rounds = new ArrayList<>();
    private final Map<String, List<@Nullable Float>> lines = new LinkedHashMap<>();

    /** The lines of one round. */
    public record Round(List<String> names, List<Float> spreads) {
        public static Round of(List<String> tensors, List<Double> spreads) {
            int each = Math.max(1, (tensors.size() + MOST_LINES - 1) / MOST_LINES);
            Round round = new Round(new ArrayList<>(), new ArrayList<>());
            for (int from = 0; from < tensors.size(); from += each) {
                int to = Math.min(tensors.size(), from + each);
                round.names.add(to - from == 1 ? tensors.get(from) : tensors.get(from) + " to " + tensors.get(to - 1));
                round.spreads.add((float) spreads.subList(from, to).stream()
                        .mapToDouble(Double::doubleValue)
                        .sum());
            }
            return round;
        }
    }

    /** Rounds must come in their order. One with other tensors than the first is left out. */
    public void add(long round, Round values) {
        if (rounds.isEmpty()) {
            values.names.forEach(name -> lines.put(name, new ArrayList<>()));
        }
        if (!values.names.isEmpty() && values.names.equals(List.copyOf(lines.keySet()))) {
            rounds.add(round);
            int at = 0;
            for (List<@Nullable Float> line : lines.values()) {
                float spread = values.spreads.get(at++);
                line.add(Float.isFinite(spread) ? (Float) spread : null);
            }
        }
    }

    public Map<String, Object> json() {
        return Map.of("round", rounds, "names", List.copyOf(lines.keySet()), "spread", List.copyOf(lines.values()));
    }
}
