package org.quorumsgd.training.session;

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
import org.quorumsgd.report.SharedWarning;

/** Prints each warning and note of a batch once. A warning names its runs, unless all runs of the batch share it. Thread-safe. */
public final class BatchWarnings {
    private static final int MOST_NAMES = 5;

    private final PrintStream out;
    private final int runs;
    private final Set<String> notes = new HashSet<>();

    /** The warnings of each run that were printed before training. */
    private final Map<String, List<String>> announced = new HashMap<>();

    /** The warnings of each run that have come up in training. */
    private final Map<String, List<String>> ofRuns = new HashMap<>();

    /** The runs of each kind of those, starting with the one that its line names. */
    private final Map<String, Set<String>> raised = new LinkedHashMap<>();

    /** @param runs the number of runs in the batch */
    public BatchWarnings(PrintStream out, int runs) {
        this.out = out;
        this.runs = runs;
    }

    /** Prints what is known before the runs of these labels begin. */
    public synchronized void announce(Map<String, List<Notice>> byRun) {
        Map<String, List<String>> warnings = new LinkedHashMap<>();
        byRun.forEach((label, notices) -> {
            List<String> texts = notices.stream()
                    .filter(Notice::isWarning)
                    .map(notice -> plain(notice.text()))
                    .toList();
            warnings.put(label, texts);
            announced.put(label, texts);
        });
        for (SharedWarning warning : SharedWarning.of(warnings)) {
            String whose = warning.runs().size() == runs ? "" : plain(names(warning.runs())) + ": ";
            out.println(Notice.warning(whose + warning.text()));
        }
        byRun.values().stream()
                .flatMap(List::stream)
                .filter(notice -> !notice.isWarning())
                .forEach(notice -> note(notice.text()));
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
        List<String> own = ofRuns.computeIfAbsent(label, any -> new ArrayList<>());
        if (announced.getOrDefault(label, List.of()).contains(text) || own.contains(text)) {
            return;
        }
        String kind = SharedWarning.kind(text, own);
        own.add(text);
        if (!raised.containsKey(kind)) {
            out.println(Notice.warning(plain(label) + ": " + text));
        }
        raised.computeIfAbsent(kind, any -> new LinkedHashSet<>()).add(label);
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
