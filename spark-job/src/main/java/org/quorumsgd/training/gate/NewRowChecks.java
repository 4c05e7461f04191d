package org.quorumsgd.training.gate;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToDoubleBiFunction;
import java.util.stream.Stream;
import org.quorumsgd.training.gate.Change.Kind;
import org.quorumsgd.training.gate.Sample.Example;

/**
 * Checks the rows that the last good night did not have. They may bring holidays, peaks and trends, so a change counts only if the earlier
 * periods of the same length had none like it, and only a gross one refuses the night.
 */
final class NewRowChecks {
    private static final int MOST_PERIODS = 60;
    /** Fewer periods do not show what is usual. */
    private static final int FEWEST_PERIODS = 3;
    /** A value that so many periods had is not absent by chance, however few rows it has. */
    private static final int MANY_PERIODS = 20;
    /** Of a value's mean share of the rows. */
    private static final double STEADY = 0.6;

    /** A numeric label that has collapsed for so long refuses the night. A shorter collapse may be a holiday. */
    private static final double HOLIDAY_DAYS = 7;
    /** Of a table's period, if its times have no known unit. */
    private static final double HOLIDAY_SHARE = 0.05;

    private final Night night;
    private final LastGood last;
    private final Sample known;
    /** The newest time of the last good night. */
    private final double end;

    /** How some rows differ from all before them, and how each earlier period of their length did. */
    private record Comparison(List<Change> changes, List<List<Change>> history) {
        double largestLike(Change change) {
            return history.stream()
                    .flatMap(List::stream)
                    .filter(change::isLike)
                    .mapToDouble(Change::size)
                    .max()
                    .orElse(0);
        }

        boolean isUnprecedented(Change change) {
            return change.isNotable()
                    && change.isGross()
                    && history.stream().flatMap(List::stream).noneMatch(earlier -> earlier.excuses(change));
        }
    }

    private NewRowChecks(Night night, LastGood last) {
        this.night = night;
        this.last = last;
        this.end = Math.nextDown(last.record().end());
        this.known = night.sample().where(row -> row.time() <= end);
    }

    static List<Finding> of(Night night, LastGood last, Overlap overlap) {
        NewRowChecks checks = new NewRowChecks(night, last);
        boolean hasPast = overlap.isTimed() && checks.known.size() >= Moments.FEWEST;
        List<Finding> findings = new ArrayList<>();
        if (hasPast && night.newRows().size() > 0) {
            findings.addAll(checks.afterThePast());
        }
        if (overlap.isEmpty()) {
            findings.addAll(checks.inAnotherTable(overlap));
        }
        return findings;
    }

    /** Compares the whole table with the last good night's record. */
    private List<Finding> inAnotherTable(Overlap overlap) {
        List<Change> changes =
                Changes.between(last.record().table(), night.sample().profile(), night);
        Predicate<Change> refuses = change -> change.isGross()
                && (isOfLabel(change)
                        ? change.kind() != Kind.LOST && change.kind() != Kind.MIX
                        : change.kind() == Kind.REPEATS
                                || (change.kind() == Kind.MISSING
                                        && !last.unimportant().contains(change.column())));
        Comparison comparison = new Comparison(changes, List.of());
        return Changes.oneEach(changes.stream()
                        .filter(change ->
                                isUnusual(change, comparison) || (!overlap.isTimed() && change.kind() != Kind.SHIFT))
                        .sorted(Comparator.comparing(change -> !refuses.test(change))))
                .stream()
                .map(change -> Finding.warning("%s", change.text()).refusingIf(refuses.test(change)))
                .toList();
    }

    private List<Finding> afterThePast() {
        double[] times = night.newRows().times();
        double length = times[times.length - 1] - end;
        List<Sample> periods = periods(length);
        Comparison added = compare(night.newRows(), known, periods);
        List<Change> gross = new ArrayList<>(added.changes.stream()
                .filter(change -> isOfLabel(change) && added.isUnprecedented(change))
                .filter(change -> change.kind() == Kind.RISE || (night.hasClasses() && isCollapse(change)))
                .toList());
        if (!night.hasClasses() && added.changes.stream().anyMatch(change -> isOfLabel(change) && isCollapse(change))) {
            Comparison recent = longerThanAHoliday(times[times.length - 1]);
            recent.changes.stream()
                    .filter(change -> isOfLabel(change) && isCollapse(change) && recent.isUnprecedented(change))
                    .forEach(gross::add);
        }
        Stream<Change> unusual = Stream.concat(
                added.changes.stream().filter(change -> change.kind() != Kind.LOST && isUnusual(change, added)),
                absentValues(periods.stream().skip(1).map(Sample::profile).toList()).stream());
        List<Finding> findings = new ArrayList<>();
        for (Change change : Changes.oneEach(Stream.concat(gross.stream(), unusual))) {
            Finding finding = Finding.warning("in the newest rows, %s", change.text());
            // An excuse keeps the size that was accepted, so that it cannot grow from night to night.
            Optional<Change> excuse = last.record().accepted().stream()
                    .filter(earlier -> earlier.excuses(change))
                    .findFirst();
            findings.add(
                    gross.contains(change)
                            ? finding.refusingIf(excuse.isEmpty()).lasting(excuse.orElse(change))
                            : finding);
        }
        fewRows(periods).ifPresent(findings::add);
        // The model cannot know the rows of a shop that has just opened.
        boolean hasOtherMix = added.changes.stream()
                .anyMatch(change -> change.kind() == Kind.MIX
                        && !isOfLabel(change)
                        && change.isNotable()
                        && isUnusual(change, added));
        for (Predictions label : night.predictions(Example::tonight)) {
            // A holiday lowers amounts, and may leave nothing to predict.
            boolean isHoliday = !night.hasClasses()
                    && added.changes.stream()
                            .anyMatch(change -> change.column().equals(label.name())
                                    && change.kind() == Kind.FALL
                                    && change.isNotable());
            separation(label, periods)
                    .ifPresent(finding -> findings.add(finding.refusingIf(!isHoliday && !hasOtherMix)));
        }
        return findings;
    }

    private boolean isOfLabel(Change change) {
        return night.labels().contains(change.column());
    }

    private static boolean isCollapse(Change change) {
        return change.kind() == Kind.FALL || change.kind() == Kind.CONSTANT;
    }

    /** The means of features drift, and their other changes must stand out clearly. A label's gross change is always named. */
    private boolean isUnusual(Change change, Comparison comparison) {
        boolean isRatio = change.kind() == Kind.RISE || change.kind() == Kind.FALL;
        if (isOfLabel(change)) {
            return change.size() > comparison.largestLike(change) || (isRatio && change.isGross());
        }
        return change.kind() != Kind.SHIFT
                && change.size() > 2 * comparison.largestLike(change)
                && (comparison.history.size() >= FEWEST_PERIODS || change.isGross());
    }

    /** Amounts may collapse for some days. In a weekly table one holiday can take a whole week, so the week before counts too. */
    private Comparison longerThanAHoliday(double newest) {
        double[] before = night.sample().where(row -> row.time() < newest).times();
        double step = newest - before[before.length - 1];
        double holiday = night.time().orElseThrow().dates() ? HOLIDAY_DAYS : HOLIDAY_SHARE * (newest - before[0]);
        double length = step >= holiday ? 1.5 * step : holiday;
        Sample recent = night.sample().where(row -> row.time() > newest - length);
        return compare(recent, known.where(row -> row.time() <= newest - length), periods(length));
    }

    /** Divides the last part of the known rows into periods of a length, the oldest first. */
    private List<Sample> periods(double length) {
        Map<Double, List<Example>> periods = new TreeMap<>(Comparator.reverseOrder());
        for (Example row : known.rows()) {
            periods.computeIfAbsent(
                            Math.min(MOST_PERIODS, Math.floor((end - row.time()) / length)), age -> new ArrayList<>())
                    .add(row);
        }
        return periods.values().stream()
                .map(rows -> new Sample(known.layout(), rows))
                .toList();
    }

    /** The first period may be shorter or longer than the others, and only serves as their past. */
    private Comparison compare(Sample rows, Sample before, List<Sample> periods) {
        List<List<Change>> history = new ArrayList<>();
        Profile past = periods.get(0).profile();
        for (Sample period : periods.subList(1, periods.size())) {
            Profile own = period.profile();
            history.add(Changes.between(past, own, night));
            past = past.plus(own);
        }
        return new Comparison(Changes.between(before.profile(), rows.profile(), night), history);
    }

    /** Finds the values, such as shops, that had a steady share of every earlier period and have no new rows. */
    private List<Change> absentValues(List<Profile> periods) {
        Profile all = periods.stream().reduce(Profile.EMPTY, Profile::plus);
        Profile added = night.newRows().profile();
        List<Change> changes = new ArrayList<>();
        all.columns().forEach((name, column) -> {
            ToDoubleBiFunction<Profile, String> share =
                    (rows, value) -> (double) rows.column(name).orElseThrow().rowsOf(value) / rows.rows();
            List<String> absent = column.categories().stream()
                    .filter(value -> share.applyAsDouble(added, value) == 0)
                    .filter(value -> periods.size() >= MANY_PERIODS
                            || (periods.size() > 1
                                    && share.applyAsDouble(all, value) * added.rows() >= Sample.FREQUENT))
                    .filter(value -> periods.stream()
                            .allMatch(period ->
                                    share.applyAsDouble(period, value) > STEADY * share.applyAsDouble(all, value)))
                    .toList();
            if (!absent.isEmpty()) {
                changes.add(new Change(
                        name, Kind.LOST, 1, true, "values of " + name + " have vanished: " + Changes.listed(absent)));
            }
        });
        return changes;
    }

    private Optional<Finding> fewRows(List<Sample> periods) {
        int fewest = periods.stream().skip(1).mapToInt(Sample::size).min().orElse(0);
        int added = night.sample().where(row -> row.time() > end).size();
        double weight = (double) night.rows() / night.sample().size();
        return periods.size() > FEWEST_PERIODS && fewest >= Moments.FEWEST && added < fewest / 2
                ? Optional.of(Finding.warning(
                        "the number of new rows is only %,.0f, and earlier periods of that length had at least %,.0f",
                        weight * added, weight * fewest))
                : Optional.empty();
    }

    /** Compares with the first decile of the earlier periods, because a model may tell days apart and yet not the rows of one day. */
    private Optional<Finding> separation(Predictions label, List<Sample> periods) {
        Map<String, List<Fit.Separation>> earlier = new TreeMap<>();
        periods.stream()
                .skip(1)
                .forEach(period -> label.fit(period.where(Example::heldOut))
                        .groups()
                        .forEach((name, group) -> {
                            if (group.isMeasured()) {
                                earlier.computeIfAbsent(name, unknown -> new ArrayList<>())
                                        .add(group);
                            }
                        }));
        Map<String, Fit.Separation> usual = new TreeMap<>();
        earlier.forEach((name, groups) -> {
            groups.sort(Comparator.comparingDouble(Fit.Separation::gap));
            usual.put(name, groups.get(groups.size() / 10));
        });
        return label.fit(night.newRows().where(Example::heldOut))
                .separationLostSince(new Fit(Moments.NONE, usual), 0.25)
                .map(loss -> Finding.refusal("in the newest rows, the model of %s %s", label.name(), loss));
    }
}
