package org.quorumsgd.session;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.quorumsgd.config.Notice;
import org.quorumsgd.config.PlainLine;
import org.quorumsgd.config.Secrets;
import org.quorumsgd.plan.PlannedRun;

/** Prints each warning and note of a batch once. A warning names its runs, unless all runs of the batch share it. Thread-safe. */
public final class BatchWarnings {
    private static final int MOST_NAMES = 5;

    private final PrintStream out;
    private final int runs;
    private final Set<String> notes = new HashSet<>();

    /** The runs of each warning that was printed before training. */
    private final Map<String, Set<String>> announced = new HashMap<>();

    /** The runs of each warning that has come up in training, starting with the one that its line names. */
    private final Map<String, Set<String>> raised = new LinkedHashMap<>();

    /** @param runs the number of runs in the batch */
    public BatchWarnings(PrintStream out, int runs) {
        this.out = out;
        this.runs = runs;
    }

    /** Prints what is known before these runs begin. */
    public void announce(Collection<PlannedRun> plans) {
        Map<Notice, Set<String>> byNotice = new LinkedHashMap<>();
        plans.forEach(plan -> plan.announcements()
                .forEach(notice -> byNotice.computeIfAbsent(notice, any -> new LinkedHashSet<>())
                        .add(plan.id())));
        byNotice.forEach(this::announce);
    }

    synchronized void announce(Notice notice, Set<String> labels) {
        if (notice.isWarning()) {
            announced.put(plain(notice.text()), labels);
            out.println(Notice.warning(plain((labels.size() == runs ? "" : names(labels) + ": ") + notice.text())));
        } else {
            note(notice.text());
        }
    }

    /** Returns the console for the batch's runs. */
    public RunConsole console() {
        return RunConsole.ofBatch(this::note, this::warn);
    }

    private synchronized void note(String text) {
        if (notes.add(text)) {
            out.println(text);
        }
    }

    private synchronized void warn(String label, String warning) {
        String text = plain(warning);
        if (announced.getOrDefault(text, Set.of()).contains(label)) {
            return;
        }
        if (!raised.containsKey(text)) {
            out.println(Notice.warning(plain(label) + ": " + text));
        }
        raised.computeIfAbsent(text, any -> new LinkedHashSet<>()).add(label);
    }

    /** Prints which further runs have raised a warning that was printed for the first of them. Call it after the last run. */
    public synchronized void printRepeats() {
        Map<String, List<Set<String>>> byFirst = new LinkedHashMap<>();
        raised.values()
                .forEach(labels -> byFirst.computeIfAbsent(labels.iterator().next(), any -> new ArrayList<>())
                        .add(labels));
        byFirst.forEach((first, warnings) -> {
            boolean areAlike = new HashSet<>(warnings).size() == 1;
            for (int at = 0; at < (areAlike ? 1 : warnings.size()); at++) {
                List<String> others = warnings.get(at).stream().skip(1).toList();
                if (!others.isEmpty()) {
                    String which =
                            !areAlike ? "Warning " + (at + 1) : warnings.size() == 1 ? "The warning" : "Each warning";
                    out.println(plain(which + " of " + first + " also applies to "
                            + (others.size() == runs - 1 && runs > 2 ? "all other runs" : names(others))));
                }
            }
        });
    }

    /** Labels may contain commas, but no spaces. */
    private static String names(Collection<String> labels) {
        String first = String.join(", ", labels.stream().limit(MOST_NAMES).toList());
        return labels.size() > MOST_NAMES ? first + " and " + (labels.size() - MOST_NAMES) + " more" : first;
    }

    private static String plain(String text) {
        return PlainLine.of(Secrets.masked(text));
    }
}
