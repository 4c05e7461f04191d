package org.quorumsgd.report.nights;

import java.io.IOException;
import java.time.LocalDate;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.report.BatchRun;
import org.quorumsgd.report.Digits;
import org.quorumsgd.report.Directory;
import org.quorumsgd.report.EarlierNights;
import org.quorumsgd.report.EarlierNights.Finding;
import org.quorumsgd.report.Report;

/** The nights of a batch up to one of them, which is compared with those before it. */
public final class Nights {
    /** Nights that one is compared with: long enough for the wandering of a machine, short enough to forget an old version. */
    private static final int COMPARED_WITH = 7;

    private static final int MOST_NAMES = 3;
    private static final DateTimeFormatter DAY = DateTimeFormatter.ofPattern("d MMM", Locale.ENGLISH);

    private final String batch;
    private final List<Night> nights;
    private final Optional<NightComparison> comparison;
    /** Since the night before. */
    private final List<String> changed;

    private Nights(String batch, List<Night> nights) throws IOException {
        this.batch = batch;
        this.nights = nights;
        int last = nights.size() - 1;
        this.comparison = last == 0
                ? Optional.empty()
                : Optional.of(NightComparison.of(nights.subList(0, last), nights.get(last)));
        this.changed = last == 0 ? List.of() : ChangedSettings.between(nights.get(last - 1), nights.get(last));
    }

    /**
     * Reads the nights.
     *
     * @param output the directory of the nights' directories {@code <batch>-<date>}
     * @param batch what the nights have in common
     * @param tonight the last to read
     * @throws InvalidInputException when no night or a broken one is found
     */
    public static Nights read(Directory output, String batch, LocalDate tonight) throws IOException {
        NavigableMap<LocalDate, Directory> found = find(output, batch).headMap(tonight, true);
        if (found.isEmpty()) {
            throw InvalidInputException.of("Invalid nights: none of " + batch + " in " + output
                    + " (expected directories such as " + batch + "-" + tonight + ")");
        }
        List<Night> nights = before(found, found.lastKey(), COMPARED_WITH);
        nights.add(Night.read(found.lastKey(), found.lastEntry().getValue()));
        return new Nights(batch, nights);
    }

    /** Returns the directories of a batch's nights by their dates. */
    public static NavigableMap<LocalDate, Directory> find(Directory output, String batch) throws IOException {
        NavigableMap<LocalDate, Directory> found = new TreeMap<>();
        for (Directory directory : output.subdirectories()) {
            Optional<LocalDate> date = date(directory.name(), batch);
            if (date.isPresent() && BatchRun.isIn(directory)) {
                found.put(date.get(), directory);
            }
        }
        return found;
    }

    /** Reads the last nights before a date that were not withdrawn, the oldest first. */
    private static List<Night> before(NavigableMap<LocalDate, Directory> all, LocalDate date, int most)
            throws IOException {
        List<Night> nights = new ArrayList<>();
        for (Map.Entry<LocalDate, Directory> entry :
                all.headMap(date, false).descendingMap().entrySet()) {
            if (nights.size() == most) {
                break;
            }
            Night night = Night.read(entry.getKey(), entry.getValue());
            if (!night.isWithdrawn()) {
                nights.add(0, night);
            }
        }
        return nights;
    }

    /** Returns what can be said of a night whose runs have not all ended: which settings differ from last night's. */
    public static EarlierNights soFar(String batch, LocalDate date, Directory tonight, List<BatchRun> runs)
            throws IOException {
        List<Night> last = before(find(tonight.parent(), batch), date, 1);
        return new EarlierNights(
                title(batch, date),
                last.isEmpty() ? first(batch) : "The results are compared with earlier nights when all runs have ended",
                "",
                List.of(),
                last.isEmpty() ? List.of() : ChangedSettings.between(last.get(0), new Night(date, tonight, runs)),
                "",
                List.of(),
                Map.of());
    }

    /** The report of these directories; of one night of a batch it also says what changed since the nights before. */
    public static Report report(List<Directory> directories) throws IOException {
        Report report = Report.of(directories);
        return directories.size() > 1
                ? report
                : of(directories.get(0)).map(report::since).orElse(report);
    }

    /** Returns what earlier nights say of a directory, if it is that of a night. */
    public static Optional<EarlierNights> of(Directory directory) throws IOException {
        String name = directory.name();
        int split = name.length() - "-2026-01-31".length();
        if (split <= 0 || !BatchRun.isIn(directory)) {
            return Optional.empty();
        }
        String batch = name.substring(0, split);
        Optional<LocalDate> date = date(name, batch);
        return date.isEmpty()
                ? Optional.empty()
                : Optional.of(read(directory.parent(), batch, date.get()).forPage());
    }

    /** Returns the date in the name of a directory, if it is one of this batch's nights. */
    public static Optional<LocalDate> date(String directory, String batch) {
        if (!directory.startsWith(batch + "-")) {
            return Optional.empty();
        }
        try {
            return Optional.of(LocalDate.parse(directory.substring(batch.length() + 1)));
        } catch (DateTimeParseException e) {
            return Optional.empty(); // of another batch whose name begins like this one's
        }
    }

    /** Whether the last night is worse than those before it. */
    public boolean hasRegressions() {
        return comparison.map(NightComparison::hasRegressions).orElse(false);
    }

    /** What changed, for a console. */
    public List<String> text() {
        List<String> lines = new ArrayList<>();
        String visible = visible();
        lines.add(verdict() + (visible.isEmpty() ? "" : ". " + visible));
        findings().forEach(finding -> lines.add("  " + finding.text()));
        changed.forEach(setting -> lines.add("  changed: " + setting));
        return lines;
    }

    private EarlierNights forPage() {
        Night tonight = nights.get(nights.size() - 1);
        NightMeasure result = NightMeasure.result(tonight);
        Map<String, List<Double>> results = new LinkedHashMap<>();
        for (String group : tonight.groups().keySet()) {
            results.put(
                    group,
                    nights.stream().map(night -> night.mean(group, result)).toList());
        }
        String title = title(batch, tonight.date()) + (tonight.isWithdrawn() ? ", withdrawn" : "");
        List<String> dates =
                nights.stream().map(night -> DAY.format(night.date())).toList();
        return new EarlierNights(title, verdict(), visible(), findings(), changed, result.label, dates, results);
    }

    private static String title(String batch, LocalDate date) {
        return batch + ", night of " + DAY.format(date) + " " + date.getYear();
    }

    private static String first(String batch) {
        return "The first night of " + batch + "; the next one will be compared with it";
    }

    private List<Finding> findings() {
        List<Finding> findings = new ArrayList<>();
        comparison.ifPresent(found -> {
            found.broken().stream()
                    .collect(Collectors.groupingBy(BatchRun::status, LinkedHashMap::new, Collectors.toList()))
                    .forEach((status, runs) -> findings.add(new Finding(
                            "worse",
                            "regression: " + listed(runs) + " "
                                    + (status.equals("done") ? "ended without a finite result" : status)
                                    + ", but succeeded last night")));
            found.changes().forEach(change -> findings.add(new Finding(change.kind(), change.text())));
            if (!found.otherBits().isEmpty()) {
                findings.add(new Finding("note", otherBits(found.otherBits())));
            }
        });
        return findings;
    }

    private String otherBits(List<BatchRun> runs) {
        return "not bit-identical to last night, with the same configuration and seed: " + listed(runs)
                + (changed.isEmpty() ? "; no recorded setting has changed" : "");
    }

    /** Some of tonight's runs; where they are all of a setting, by its name. */
    private String listed(List<BatchRun> runs) {
        Map<String, List<BatchRun>> all = nights.get(nights.size() - 1).groups();
        List<String> names = new ArrayList<>();
        runs.stream()
                .collect(Collectors.groupingBy(BatchRun::group, LinkedHashMap::new, Collectors.toList()))
                .forEach((group, its) -> {
                    if (its.size() > 1 && !group.isEmpty() && its.equals(all.get(group))) {
                        names.add(group + " (all " + its.size() + " seeds)");
                    } else {
                        its.forEach(run -> names.add(run.run()));
                    }
                });
        String first = names.stream().limit(MOST_NAMES).collect(Collectors.joining("; "));
        return names.size() > MOST_NAMES ? first + " and " + (names.size() - MOST_NAMES) + " more" : first;
    }

    private String verdict() {
        if (nights.get(nights.size() - 1).isWithdrawn()) {
            return "This night was withdrawn, so later nights are not compared with it";
        }
        if (comparison.isEmpty()) {
            return first(batch);
        }
        NightComparison found = comparison.get();
        LocalDate first = nights.get(0).date();
        String against = nights.size() == 2 ? first.toString() : nights.size() - 1 + " nights since " + first;
        if (found.sameBits() && found.broken().isEmpty() && found.changes().isEmpty()) {
            return "Nothing changed: every finished run is bit-identical to last night's";
        }
        long broken = found.broken().stream().map(BatchRun::status).distinct().count(); // as they are listed
        long worse = found.changes().stream()
                        .filter(change -> change.isCertain() && change.isForTheWorse())
                        .count()
                + broken;
        long better = found.changes().stream()
                .filter(change -> change.isCertain() && !change.isForTheWorse())
                .count();
        long doubtful = found.changes().size() - worse - better + broken;
        String improvements = Digits.count(better, "improvement");
        return Digits.count(worse, "regression")
                + (doubtful == 0
                        ? " and " + improvements
                        : ", " + improvements + " and " + Digits.count(doubtful, "possible change"))
                + " against " + against;
    }

    /** What would have been named: no regression over few seeds is little comfort. */
    private String visible() {
        List<Double> visible = comparison.map(NightComparison::visible).orElse(List.of());
        if (visible.isEmpty()) {
            return "";
        }
        String smallest = percent(Collections.min(visible));
        String largest = percent(Collections.max(visible));
        return "Changes of " + comparison.orElseThrow().result().label + " below " + smallest
                + (smallest.equals(largest) ? "" : " (for the noisiest configuration, below " + largest + ")")
                + " cannot be detected with these seeds; 1 night in "
                + Math.round(1 / NightComparison.FALSE_ALARMS) + " raises a false alarm, and 1 in "
                + Math.round(1 / NightComparison.DOUBTS) + " reports a possible change";
    }

    private static String percent(double share) {
        return Digits.of(100 * share, 2) + " %";
    }
}
