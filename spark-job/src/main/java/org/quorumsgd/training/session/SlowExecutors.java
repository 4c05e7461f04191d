package org.quorumsgd.training.session;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.quorumsgd.agent.AgentReport;

/** Finds executors whose agents take longer than the median executor's in round after round, so that all others wait. */
final class SlowExecutors {
    /** An executor is slow in a round if its agents take this many times as long as those of the median executor. */
    private static final double FACTOR = 4 / 3.0;

    /** It is named after so many slow rounds in a row. */
    private static final int FEWEST_ROUNDS = 10;

    /** The others must also have waited this long for it in those rounds. */
    private static final double FEWEST_SECONDS = 10;

    private final Map<String, Streak> streaks = new HashMap<>();
    private final List<String> named = new ArrayList<>();

    private record Streak(int rounds, double seconds, double usualSeconds) {
        Streak plus(Streak more) {
            return new Streak(rounds + more.rounds, seconds + more.seconds, usualSeconds + more.usualSeconds);
        }
    }

    /** Takes the reports of a synchronous round, and returns a warning for each executor that is found now. */
    List<String> after(List<AgentReport> reports) {
        Map<String, Double> seconds = reports.stream()
                .collect(Collectors.groupingBy(
                        report -> report.place().executor(),
                        TreeMap::new,
                        Collectors.averagingDouble(AgentReport::seconds)));
        double usual = seconds.values().stream().sorted().toList().get((seconds.size() - 1) / 2);
        seconds.values().removeIf(own -> !(usual > 0 && own > FACTOR * usual));
        streaks.keySet().retainAll(seconds.keySet());
        List<String> warnings = new ArrayList<>();
        seconds.forEach((executor, own) -> {
            Streak streak = streaks.merge(executor, new Streak(1, own, usual), Streak::plus);
            if (streak.rounds >= FEWEST_ROUNDS
                    && streak.seconds - streak.usualSeconds >= FEWEST_SECONDS
                    && !named.contains(executor)) {
                named.add(executor);
                warnings.add(warning(executor, streak, reports));
            }
        });
        return warnings;
    }

    private static String warning(String executor, Streak streak, List<AgentReport> reports) {
        List<AgentReport> own = reports.stream()
                .filter(report -> report.place().executor().equals(executor))
                .toList();
        return String.format(
                Locale.ROOT,
                "Executor %s on %s (%s %s) is slow: for %d rounds its steps took %.1f times as long as the others', which have waited"
                        + " %.0f s. Its host may be busy or weaker, or its rows larger",
                executor,
                own.get(0).place().host(),
                own.size() == 1 ? "agent" : "agents",
                own.stream().map(report -> Integer.toString(report.agent())).collect(Collectors.joining(", ")),
                streak.rounds,
                streak.seconds / streak.usualSeconds,
                streak.seconds - streak.usualSeconds);
    }

    List<String> named() {
        return named;
    }
}
