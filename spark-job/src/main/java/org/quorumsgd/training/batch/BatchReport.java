package org.quorumsgd.training.batch;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Batch;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Notice;
import org.quorumsgd.config.PlainLine;
import org.quorumsgd.config.Secrets;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.report.Comparison;
import org.quorumsgd.run.BatchTable;
import org.quorumsgd.run.DeliveredModel;
import org.quorumsgd.run.Row;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.run.Summary;
import org.quorumsgd.run.TableSchema;
import org.quorumsgd.training.session.Progress;

/** How the runs of a batch stand: a line as each ends, the rows of batch.csv, and the closing text. */
public final class BatchReport {
    /** The ratio of two runs' lengths above which their comparison gets a warning. */
    private static final double UNFAIR = 1.1;

    private final Batch batch;
    private final BatchTable table;
    private final PrintStream console;
    private final Map<String, BatchResult> results = new LinkedHashMap<>();
    private long begin;
    private int toDo;
    private int ended;

    public BatchReport(Batch batch, PrintStream console) {
        this.batch = batch;
        this.table =
                new BatchTable(batch.varied().stream().map(key -> key.name()).toList());
        this.console = console;
        batch.runs().forEach(run -> results.put(run.label(), BatchResult.pending(run)));
    }

    /** Takes in a run that an earlier attempt at the batch has done. */
    public void alreadyDone(BatchResult result) {
        results.put(result.run().label(), result);
    }

    public void begin(int runs) {
        int all = batch.runs().size();
        toDo = runs;
        begin = System.nanoTime();
        console.printf(
                Locale.ROOT, "%,d %s%s%n", runs, runs == 1 ? "run" : "runs", runs < all ? " to do, " + before() : "");
    }

    private String before() {
        Map<String, Long> earlier = results.values().stream()
                .filter(result -> result.status() != null)
                .collect(Collectors.groupingBy(BatchResult::statusText, TreeMap::new, Collectors.counting()));
        earlier.merge("done", 0L, Long::sum);
        return earlier.entrySet().stream()
                .sorted(Comparator.comparing(entry -> !entry.getKey().equals("done")))
                .map(entry -> entry.getValue() + " " + entry.getKey() + " before")
                .collect(Collectors.joining(", "));
    }

    /** Takes in a run that has just ended, and prints its line with the figure by which it is ranked. */
    public void ended(BatchResult result, Optional<String> figure) {
        results.put(result.run().label(), result);
        ended++;
        double seconds = (System.nanoTime() - begin) * 1e-9;
        Summary summary = result.summary();
        List<String> parts = new ArrayList<>();
        parts.add(ended + "/" + toDo);
        parts.add(result.run().label());
        parts.add(result.statusText());
        figure.ifPresent(parts::add);
        if (summary != null) {
            DeliveredModel delivered = summary.delivered();
            if (delivered != null && delivered.best()) {
                parts.add("best epoch " + delivered.epochText());
            }
            if (Boolean.FALSE.equals(summary.beatsConstant())) {
                parts.add("no better than a constant prediction");
            }
            parts.add(format("%.1f s", summary.seconds()));
        }
        if (ended < toDo) {
            parts.add(Progress.duration(seconds / ended * (toDo - ended)) + " left");
        }
        console.println(PlainLine.of(String.join(" · ", parts)));
        if (result.failure() != null) {
            console.println("  " + PlainLine.of(result.failure()));
        }
    }

    /** Number of runs by status. */
    public Map<String, Integer> counts() {
        Map<String, Integer> counts = new TreeMap<>();
        results.values().forEach(result -> counts.merge(result.statusText(), 1, Integer::sum));
        return counts;
    }

    /** Returns why runs have failed, one line each. */
    public List<String> failures() {
        return results.values().stream()
                .filter(result -> result.is(RunStatus.FAILED))
                .map(result -> Secrets.masked(result.run().label() + ": " + result.failure()))
                .toList();
    }

    public TableSchema schema() {
        return table.schema();
    }

    /** One row a run, in the order of the batch. */
    public List<Row> rows() {
        return results.values().stream()
                .map(result -> table.row(
                        result.run().label(),
                        result.run().cell(),
                        result.run().group(),
                        batch.values(result.run()),
                        result.statusText(),
                        result.summary(),
                        result.failure()))
                .toList();
    }

    /** Returns how all runs stand, in the order of the batch. */
    Collection<BatchResult> results() {
        return results.values();
    }

    /** Prints the rankings, the runs that are not done, and the verdict. */
    void print(Optional<Comparison> comparison) {
        console.println();
        comparison.map(RankingTable::lines).ifPresent(lines -> lines.forEach(console::println));
        warnOfRounding();
        List.of("stopped", "diverged", "failed", "interrupted", "pending").forEach(this::listRuns);
        console.println();
        comparison.ifPresent(each -> each.verdict().lines().forEach(line -> console.println(PlainLine.of(line))));
    }

    /** Warns if runs that asked for the same epochs have trained for clearly different ones, which makes their comparison unfair. */
    private void warnOfRounding() {
        Map<Double, DoubleSummaryStatistics> trainedByAsked = new TreeMap<>();
        for (BatchResult result : results.values()) {
            Configuration configuration = result.run().configuration();
            Summary summary = result.summary();
            boolean followsEpochs = configuration.value(Keys.ROUNDS).isEmpty()
                    && configuration.value(Keys.SELECTION_PATIENCE).isEmpty()
                    && !configuration.chosenKeys().contains(Keys.EPOCHS);
            if (followsEpochs && result.is(RunStatus.DONE) && summary != null && summary.epochs() != null) {
                trainedByAsked
                        .computeIfAbsent(configuration.value(Keys.EPOCHS), asked -> new DoubleSummaryStatistics())
                        .accept(summary.epochs());
            }
        }
        trainedByAsked.forEach((asked, trained) -> {
            if (trained.getMax() > UNFAIR * trained.getMin() && trained.getMin() >= asked) {
                console.println(Notice.warning(format(
                        "runs with epochs = %s trained for %.2f to %.2f epochs, because each is rounded up to whole rounds; more epochs make the comparison fairer.",
                        asked, trained.getMin(), trained.getMax())));
            }
        });
    }

    private void listRuns(String status) {
        Map<String, List<BatchResult>> groups = results.values().stream()
                .filter(result -> result.statusText().equals(status))
                .collect(Collectors.groupingBy(BatchReport::configuration, LinkedHashMap::new, Collectors.toList()));
        if (!groups.isEmpty()) {
            int runs = groups.values().stream().mapToInt(List::size).sum();
            String listed = groups.entrySet().stream()
                    .map(group -> group.getValue().size() == 1
                            ? group.getValue().get(0).run().label()
                            : group.getKey() + " (" + group.getValue().size() + ")")
                    .collect(Collectors.joining("; "));
            console.println(PlainLine.of(runs + " " + status + ": " + listed));
        }
    }

    /** What the runs that differ in their seed only have in common, for a reader. */
    private static String configuration(BatchResult result) {
        String group = result.run().group();
        return group.isEmpty() ? result.run().configuration().value(Keys.NAME) : group;
    }

    /** A diverged run is a result; one that failed is not. */
    public ExitCode exitCode() {
        if (has(RunStatus.FAILED)) {
            return ExitCode.FAILED;
        }
        return has(RunStatus.INTERRUPTED) || has(null) ? ExitCode.INTERRUPTED : ExitCode.DONE;
    }

    public boolean isComplete() {
        return !has(RunStatus.INTERRUPTED) && !has(null);
    }

    private boolean has(@Nullable RunStatus status) {
        return results.values().stream().anyMatch(result -> result.status() == status);
    }

    private static String format(String format, Object... values) {
        return String.format(Locale.ROOT, format, values);
    }
}
