package org.quorumsgd.report;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorumsgd.report.RunResult.Span;

/**
 * How the runs of a comparison stand.
 *
 * @param counts by status; done, diverged and failed always
 * @param times when the last ended and how long they trained, in words
 * @param early the runs that are not done, and why, the failed ones first
 */
record Endings(Map<String, Integer> counts, String times, List<Early> early) {
    private static final DateTimeFormatter CLOCK =
            DateTimeFormatter.ofPattern("HH:mm 'UTC'", Locale.ROOT).withZone(ZoneOffset.UTC);

    /**
     * Runs that are not done for one reason.
     *
     * @param reason one sentence, with the least and the greatest of numbers that differ
     */
    record Early(String status, String reason, List<ComparedRun> runs) {}

    static Endings of(List<ComparedRun> runs) {
        Map<String, Integer> counts = new LinkedHashMap<>();
        Stream.of("done", "diverged", "failed").forEach(status -> counts.put(status, 0));
        runs.forEach(run -> counts.merge(run.status(), 1, Integer::sum));
        Map<String, List<ComparedRun>> alike = runs.stream()
                .filter(run -> !run.status().equals("done"))
                .collect(Collectors.groupingBy(
                        run -> run.status() + AlikeSentences.pattern(reason(run)),
                        LinkedHashMap::new,
                        Collectors.toList()));
        List<Early> early = alike.values().stream()
                .map(group -> new Early(
                        group.get(0).status(),
                        AlikeSentences.together(
                                group.stream().map(Endings::reason).toList()),
                        group))
                .sorted(Comparator.comparing(each -> !each.status().equals("failed")))
                .toList();
        boolean isUnderWay = counts.containsKey(ComparedRun.RUNNING) || counts.containsKey(ComparedRun.WAITING);
        List<RunResult> begun =
                runs.stream().map(ComparedRun::result).filter(Objects::nonNull).toList();
        return new Endings(counts, times(begun, isUnderWay), early);
    }

    private static String reason(ComparedRun run) {
        return run.reason() != null
                ? run.reason()
                : switch (run.status()) {
                    case "pending", ComparedRun.WAITING -> "Has not started";
                    case "interrupted" -> "Was interrupted; it can resume from its checkpoint";
                    case ComparedRun.RUNNING -> "Was running when this was written";
                    default -> "No reason was recorded";
                };
    }

    private static String times(List<RunResult> runs, boolean isUnderWay) {
        Optional<Instant> begin = runs.stream().map(RunResult::start).min(Instant::compareTo);
        Optional<Instant> end =
                runs.stream().map(RunResult::end).filter(Objects::nonNull).max(Instant::compareTo);
        if (begin.isEmpty() || end.isEmpty() || isUnderWay) {
            return begin.map(at -> "began " + CLOCK.format(at)).orElse("");
        }
        return "finished " + CLOCK.format(end.get()) + ", took " + Digits.duration(busy(runs));
    }

    /** Returns the time in which any run was training. */
    private static Duration busy(List<RunResult> runs) {
        List<Span> spans = runs.stream()
                .flatMap(run -> run.spans().stream())
                .sorted(Comparator.comparing(Span::from))
                .toList();
        Duration busy = Duration.ZERO;
        Instant reached = Instant.MIN;
        for (Span span : spans) {
            if (span.to().isAfter(reached)) {
                busy = busy.plus(Duration.between(span.from().isAfter(reached) ? span.from() : reached, span.to()));
                reached = span.to();
            }
        }
        return busy;
    }

    /** Returns a text such as {@code 14 done, 2 diverged, 0 failed}. */
    String inWords() {
        return counts.entrySet().stream()
                .map(count -> count.getValue() + " " + count.getKey())
                .collect(Collectors.joining(", "));
    }
}
