package org.quorumsgd.report;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorumsgd.run.Manifest;
import org.quorumsgd.run.RunStatus;

/**
 * How the runs of a comparison ended.
 *
 * @param counts by status; done, diverged and failed always
 * @param times when the first began and the last ended, in words
 * @param early runs that are not done, and why, the failed ones first; without those that others of their contest beat
 */
record Endings(Map<String, Integer> counts, String times, List<Early> early) {
    private static final DateTimeFormatter CLOCK =
            DateTimeFormatter.ofPattern("HH:mm 'UTC'", Locale.ROOT).withZone(ZoneOffset.UTC);

    /**
     * Runs that ended before their time, or have not begun, for one reason.
     *
     * @param reason one sentence, with the least and the greatest of numbers that differ
     */
    record Early(String status, String reason, List<String> runs) {}

    private record Told(String run, String status, String reason) {}

    /** @param table what the batch's table says; empty where the runs are of no batch */
    static Endings of(List<RunFacts> runs, List<BatchRun> table) {
        Map<String, RunFacts> byName =
                runs.stream().collect(Collectors.toMap(RunFacts::id, Function.identity(), (one, other) -> one));
        Map<String, Integer> counts = new LinkedHashMap<>();
        Stream.of("done", "diverged", "failed").forEach(status -> counts.put(status, 0));
        List<Told> early = new ArrayList<>();
        // A run that could not begin has no manifest, and one of a killed driver no row.
        List<String> names = Stream.concat(
                        table.stream().map(BatchRun::run), runs.stream().map(RunFacts::id))
                .distinct()
                .toList();
        Map<String, BatchRun> rows =
                table.stream().collect(Collectors.toMap(BatchRun::run, Function.identity(), (one, other) -> one));
        for (String name : names) {
            RunFacts facts = byName.get(name);
            BatchRun row = rows.get(name);
            String status =
                    facts != null ? facts.status() : Objects.requireNonNull(row).status();
            counts.merge(status, 1, Integer::sum);
            if (!status.equals("done") && !status.equals("stopped")) {
                String told = Optional.ofNullable(facts)
                        .map(RunFacts::manifest)
                        .map(Manifest::failure)
                        .orElse(row == null ? null : row.reason());
                early.add(new Told(name, status, told == null ? usual(status) : told));
            }
        }
        return new Endings(counts, times(runs), byReason(early));
    }

    private static List<Early> byReason(List<Told> early) {
        Map<String, List<Told>> alike = early.stream()
                .collect(Collectors.groupingBy(
                        told -> told.status() + AlikeSentences.pattern(told.reason()),
                        LinkedHashMap::new,
                        Collectors.toList()));
        return alike.values().stream()
                .map(group -> new Early(
                        group.get(0).status(),
                        AlikeSentences.together(group.stream().map(Told::reason).toList()),
                        group.stream().map(Told::run).toList()))
                .sorted(Comparator.comparing(each -> !each.status().equals("failed")))
                .toList();
    }

    private static String usual(String status) {
        return switch (status) {
            case "pending" -> "Has not started";
            case "interrupted" -> "Was interrupted; it can resume from its checkpoint";
            case "running" -> "Was running when this was written";
            default -> "No reason was recorded";
        };
    }

    private static String times(List<RunFacts> runs) {
        Optional<Instant> begin =
                runs.stream().map(run -> run.manifest().start()).min(Instant::compareTo);
        Optional<Instant> end = runs.stream()
                .map(run -> run.manifest().end())
                .filter(Objects::nonNull)
                .max(Instant::compareTo);
        boolean running = runs.stream().anyMatch(run -> run.manifest().status() == RunStatus.RUNNING);
        if (begin.isEmpty() || end.isEmpty() || running) {
            return begin.map(at -> "began " + CLOCK.format(at)).orElse("");
        }
        return "finished " + CLOCK.format(end.get()) + ", took "
                + Digits.duration(Duration.between(begin.get(), end.get()));
    }

    /** {@code 14 done, 2 diverged, 0 failed}. */
    String inWords() {
        return counts.entrySet().stream()
                .map(count -> count.getValue() + " " + count.getKey())
                .collect(Collectors.joining(", "));
    }

    /** Whether the same command again would do more. */
    boolean isIncomplete() {
        return Stream.of("failed", "interrupted", "pending", "running")
                .anyMatch(status -> counts.getOrDefault(status, 0) > 0);
    }
}
