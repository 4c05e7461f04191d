package org.quorumsgd.training.gate;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.quorumsgd.report.Digits;
import org.quorumsgd.run.TimeColumn;
import org.quorumsgd.training.gate.Change.Kind;
import org.quorumsgd.values.ColumnType;

/** Measures how a column differs between two profiles. The same tests serve labels and features, and rows of any period. */
final class Changes {
    private static final int NAMED_VALUES = 3;
    /** Of a column's rows, those with frequent values are at least this share if it holds categories. */
    private static final double CATEGORICAL = 0.9;

    private final String name;
    private final ColumnProfile then;
    private final ColumnProfile now;
    private final List<Change> found = new ArrayList<>();

    private Changes(String name, ColumnProfile then, ColumnProfile now) {
        this.name = name;
        this.then = then;
        this.now = now;
    }

    /** Returns all differences, however small, by column and with the most telling one first. The time column has none. */
    static List<Change> between(Profile then, Profile now, Night night) {
        if (then.rows() == 0 || now.rows() == 0) {
            return List.of();
        }
        List<Change> all = new ArrayList<>(List.of(repeats(then, now)));
        then.columns()
                .forEach((name, before) -> now.column(name)
                        .filter(column -> !night.time().map(TimeColumn::name).equals(Optional.of(name)))
                        .ifPresent(after -> {
                            Changes changes = new Changes(name, before, after);
                            changes.missing(then.rows(), now.rows());
                            if (before.present() > 0 && after.present() > 0 && isNumeric(before) == isNumeric(after)) {
                                changes.values(night.labels().contains(name), night.hasClasses());
                            }
                            all.addAll(changes.found);
                        }));
        return all;
    }

    /** Returns the first notable change of each column. */
    static List<Change> oneEach(Stream<Change> changes) {
        Map<String, Change> first = new LinkedHashMap<>();
        changes.filter(Change::isNotable).forEach(change -> first.putIfAbsent(change.column(), change));
        return List.copyOf(first.values());
    }

    static boolean isNumeric(ColumnProfile column) {
        return column.type() != ColumnType.TEXT && column.type() != ColumnType.OTHER;
    }

    /** Rows with few possible values also repeat by chance, and the more often the more distinct ones there are. */
    private static Change repeats(Profile then, Profile now) {
        Moments before = Moments.ofShare(then.repeats(), then.rows());
        Moments after = Moments.ofShare(now.repeats(), now.rows());
        double growth = (double) (now.rows() - now.repeats()) / Math.max(1, then.rows() - then.repeats());
        return new Change(
                "",
                Kind.REPEATS,
                after.mean() - 1.5 * Math.max(1, growth) * before.mean(),
                after.differsFrom(before),
                "the share of rows that repeat another row or its id " + percents(before, after));
    }

    private void missing(long rowsThen, long rowsNow) {
        Moments before = Moments.ofShare(rowsThen - then.present(), rowsThen);
        Moments after = Moments.ofShare(rowsNow - now.present(), rowsNow);
        boolean isEmptied = now.present() == 0 && then.present() > 0;
        add(
                Kind.MISSING,
                isEmptied ? 1 : after.mean() - before.mean(),
                after.differsFrom(before),
                isEmptied
                        ? "the column " + name + " has lost its values"
                        : "the share of rows without " + name + " " + percents(before, after));
    }

    private void values(boolean isLabel, boolean hasClasses) {
        constant();
        if (isLabel && hasClasses) {
            categories();
            then.mostFrequent().ifPresent(value -> {
                String what = "the share of " + name + " ";
                long others = then.present() - then.rowsOf(value);
                ratio(what + "= " + value, share(then, then.rowsOf(value)), share(now, now.rowsOf(value)));
                ratio(what + "other than " + value, share(then, others), share(now, now.present() - now.rowsOf(value)));
            });
            return;
        }
        ratio("the mean size of " + name, then.sizes(), now.sizes());
        categories();
        shift();
    }

    private void constant() {
        if (now.isConstant() && then.varies()) {
            String value = now.mostFrequent().orElseThrow();
            double usual = (then.rowsOf(value) + 1.0) / (then.present() + 1.0);
            add(
                    Kind.CONSTANT,
                    1,
                    now.present() >= Moments.FEWEST && StrictMath.pow(usual, (double) now.present()) < 1e-9,
                    name + " has only one value");
        }
    }

    private void categories() {
        List<String> known = then.categories().stream()
                .filter(value -> then.rowsOf(value) >= Sample.FREQUENT)
                .toList();
        double scale = (double) now.present() / then.present();
        List<String> lost = known.stream()
                .filter(value -> now.rowsOf(value) < 0.1 * scale * then.rowsOf(value))
                .toList();
        List<String> certain = lost.stream()
                .filter(value -> scale * then.rowsOf(value) >= 0.8 * Sample.FREQUENT)
                .toList();
        List<String> added = now.categories().stream()
                .filter(value -> then.rowsOf(value) == 0)
                .toList();
        String gained = added.isEmpty() || then.type() != ColumnType.TEXT ? "" : "; new: " + listed(added);
        add(
                Kind.LOST,
                share(then, rows(then, lost)).mean(),
                !certain.isEmpty(),
                "values of " + name + " have vanished: " + listed(lost) + gained);
        if (then.type() == ColumnType.TEXT && share(then, rows(then, known)).mean() >= CATEGORICAL) {
            Stream.concat(
                            Stream.of(mix(
                                    "rare or unknown values of " + name,
                                    column -> column.present() - rows(column, known),
                                    gained)),
                            known.stream()
                                    .map(value -> mix(name + " = " + value, column -> column.rowsOf(value), gained)))
                    .max(Comparator.comparingDouble(Change::size))
                    .ifPresent(found::add);
        }
    }

    private Change mix(String what, ToLongFunction<ColumnProfile> rows, String gained) {
        Moments before = share(then, rows.applyAsLong(then));
        Moments after = share(now, rows.applyAsLong(now));
        return new Change(
                name,
                Kind.MIX,
                Math.abs(after.mean() - before.mean()),
                after.differsFrom(before),
                "the share of " + what + " " + percents(before, after) + gained);
    }

    private void ratio(String what, Moments before, Moments after) {
        if (before.count() > 0 && after.count() > 0 && before.mean() != after.mean()) {
            double factor = after.mean() / before.mean();
            add(
                    factor > 1 ? Kind.RISE : Kind.FALL,
                    Math.max(factor, 1 / factor),
                    after.differsFrom(before) || after.differsInRatioFrom(before),
                    what + " went from " + Digits.of(before.mean(), 3) + " to " + Digits.of(after.mean(), 3));
        }
    }

    private void shift() {
        Moments before = then.numbers();
        Moments after = now.numbers();
        double spread = Math.max(before.deviation(), after.deviation());
        if (before.count() > 0 && spread > 1e-6 * Math.abs(before.mean())) {
            double distance = after.mean() - before.mean();
            add(
                    Kind.SHIFT,
                    Math.abs(distance) / spread,
                    after.differsFrom(before),
                    "the mean of " + name + " has moved by " + Digits.signed(distance, 3)
                            + (then.type() == ColumnType.DATE || then.type() == ColumnType.TIMESTAMP ? " days" : "")
                            + ", or " + Digits.of(Math.abs(distance) / spread, 2) + " standard deviations");
        }
    }

    private void add(Kind kind, double size, boolean isBeyondChance, String text) {
        found.add(new Change(name, kind, size, isBeyondChance, text));
    }

    private static long rows(ColumnProfile column, List<String> values) {
        return values.stream().mapToLong(column::rowsOf).sum();
    }

    private static Moments share(ColumnProfile column, long rows) {
        return Moments.ofShare(rows, column.present());
    }

    static String listed(List<String> values) {
        return String.join(", ", values.subList(0, Math.min(NAMED_VALUES, values.size())))
                + (values.size() > NAMED_VALUES ? " and " + (values.size() - NAMED_VALUES) + " more" : "");
    }

    private static String percents(Moments before, Moments after) {
        return "went from " + Math.round(100 * before.mean()) + " % to " + Math.round(100 * after.mean()) + " %";
    }
}
