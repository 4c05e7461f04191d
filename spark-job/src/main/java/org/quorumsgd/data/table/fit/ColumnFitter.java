package org.quorumsgd.data.table.fit;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.quorumsgd.config.SplitBy;
import org.quorumsgd.data.table.column.ColumnScan;
import org.quorumsgd.data.table.column.Feature;
import org.quorumsgd.data.table.column.Fitting;
import org.quorumsgd.data.table.column.StatedKinds;
import org.quorumsgd.data.table.scan.CodeDetection;
import org.quorumsgd.data.table.scan.DetailDetection;
import org.quorumsgd.data.table.scan.Slot;
import org.quorumsgd.data.table.scan.StatisticsPass;
import org.quorumsgd.data.table.scan.TableSource;
import org.quorumsgd.data.table.select.SelectedColumns;
import org.quorumsgd.data.table.select.TablePlan;
import org.quorumsgd.model.features.CalendarPart;
import org.quorumsgd.model.features.Cell;
import org.quorumsgd.model.features.Code;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.Day;
import org.quorumsgd.model.features.Derived;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.features.Transform;
import org.quorumsgd.run.Part;

/** Chooses each column's transform for the table preset, and the derived columns. */
public final class ColumnFitter {
    /** The name of a code is that of its number, followed by this. */
    static final String CODE = " (code)";

    /** Days that are further from the median date count as unseen. */
    private static final int FURTHEST_DAY = 7305;

    private final SelectedColumns selected;
    private final StatisticsPass.Result statistics;
    private final EarlierColumns earlier;
    private final CategoryFitter categories;
    private final List<Column> columns = new ArrayList<>();
    private final List<Derived> derived = new ArrayList<>();

    /** The index among all columns of each categorical value. */
    private final Map<Slot, Integer> categorical = new LinkedHashMap<>();

    /** The columns and pairs of columns that get statistics. */
    private final List<List<Integer>> encoded = new ArrayList<>();

    private ColumnFitter(SelectedColumns selected, StatisticsPass.Result statistics, EarlierColumns earlier) {
        this.selected = selected;
        this.statistics = statistics;
        this.earlier = earlier;
        this.categories = new CategoryFitter(selected, statistics, earlier);
    }

    /** Returns a preprocessing with its columns. Those that an earlier model has keep its transforms, so that its weights keep their meaning. */
    public static Preprocessing fit(Preprocessing empty, TableSource source, EarlierColumns earlier) {
        TablePlan plan = source.plan();
        ColumnFitter fitter = new ColumnFitter(source.columns(), source.statistics(), earlier);
        fitter.addColumns(plan);
        fitter.addCodes();
        // A forecast never meets a known day, and its tuning run would calibrate on such days.
        if (plan.roles().time().isEmpty()) {
            IntStream.range(0, fitter.columns.size()).forEach(fitter::addDay);
        }
        IntStream.range(0, fitter.columns.size()).forEach(fitter::addExceptionalDays);
        fitter.addCells();
        if (plan.roles().time().isEmpty() || source.split().rule().by() == SplitBy.RANDOM) {
            IntStream.range(0, fitter.columns.size()).forEach(fitter::dropPassingTrend);
        }
        fitter.addStatistics(
                empty.with(fitter.columns).withDerived(fitter.derived).allColumns());
        return empty.with(fitter.columns).withDerived(fitter.derived);
    }

    private void addColumns(TablePlan plan) {
        NumberFitter numbers = new NumberFitter(
                selected, statistics.scan(), statistics.detection().sample(), earlier, plan);
        for (Feature feature : selected.features()) {
            columns.add(feature.kind().fit(feature, fitting(feature.name(), columns.size(), numbers)));
        }
    }

    private void addCodes() {
        for (int i = 0; i < columns.size(); i++) {
            for (int j = 0;
                    columns.get(i).transform() instanceof Transform.Bins
                            && j < columns.get(i).numbers();
                    j++) {
                String name = columns.get(i).nameOf(j) + CODE;
                boolean wasCode = earlier.derived(name, Code.class).isPresent()
                        && selected.features().get(i).stated().of(j) == StatedKinds.Kind.DETECTED;
                if (wasCode || statistics.vocabularies().codes().contains(new Slot(i, j))) {
                    derived.add(Code.of(category(name, new Slot(i, j), columns.size() + derived.size()), i, j));
                }
            }
        }
    }

    private void addDay(int feature) {
        Feature date = selected.features().get(feature);
        if (!date.isDate()
                || date.stated().of(0) != StatedKinds.Kind.DETECTED
                || !categories.rule().coversAllClasses()) {
            return;
        }
        String name = date.name() + " (day)";
        Slot slot = new Slot(feature, 0);
        Optional<Day> before = earlier.derived(name, Day.class);
        DoubleStream known = before.stream()
                .flatMapToDouble(day -> DoubleStream.of(
                        day.first(), day.first() + day.column().categories().size() - 1));
        int[] days = DoubleStream.concat(
                        known, DoubleStream.of(statistics.detection().sample().of(slot)))
                .filter(x -> Math.abs(x) < CalendarPart.FURTHEST_DAYS)
                .mapToInt(x -> (int) Math.floor(x))
                .sorted()
                .toArray();
        if (before.isPresent() || statistics.detection().daysMatter(slot)) {
            int median = days[days.length / 2];
            encoded.add(List.of(columns.size() + derived.size()));
            derived.add(Day.of(
                    name,
                    feature,
                    Math.max(days[0], median - FURTHEST_DAY),
                    Math.min(days[days.length - 1], median + FURTHEST_DAY)));
        }
    }

    /**
     * All later rows would get the level of the newest ones. If that level does not last, and the label statistics of days or cells describe the
     * known times anyway or the model is for a forecast, the date keeps only its calendar parts.
     */
    private void dropPassingTrend(int feature) {
        Column column = columns.get(feature);
        boolean isDescribed = derived.stream()
                .anyMatch(each -> (each instanceof Day day && !day.isIndicator() && day.source() == feature)
                        || (each instanceof Cell cell && cell.source() == feature));
        if (selected.features().get(feature).isDate()
                && (isDescribed || column.name().equals(selected.roles().time()))
                && earlier.bins(column).stream().noneMatch(number -> number.part() == CalendarPart.NONE)
                && column.transform() instanceof Transform.Bins bins
                && bins.binned().stream().anyMatch(number -> number.part() != CalendarPart.NONE)
                && !statistics.detection().levelLasts(new Slot(feature, 0))) {
            columns.set(
                    feature,
                    column.with(new Transform.Bins(bins.binned().stream()
                            .filter(number -> number.part() != CalendarPart.NONE)
                            .toList())));
        }
    }

    private void addExceptionalDays(int feature) {
        Feature date = selected.features().get(feature);
        if (date.isDate()
                && !date.stated().of(0).isPlainNumber()
                && date.stated().of(0).direction() == 0) {
            CodeDetection detection = statistics.detection();
            ExceptionalDays.of(detection.sample().of(new Slot(feature, 0)), detection.targets())
                    .forEach(day -> derived.add(Day.indicator(date.name(), feature, day)));
        }
    }

    /** A warm start keeps the earlier grids, as far as their columns still allow. */
    private void addCells() {
        List<String> names = columns.stream().map(Column::name).toList();
        List<List<Cell>> kept = earlier.cells().stream()
                .map(level -> level.stream()
                        .map(cell -> new Cell(
                                cell.column(),
                                names.indexOf(earlier.all().get(cell.source()).name()),
                                cell.element(),
                                cell.exponent(),
                                cell.origin()))
                        .toList())
                .filter(level -> level.stream()
                        .allMatch(cell -> cell.source() >= 0
                                && DetailDetection.isOpen(selected, new Slot(cell.source(), cell.element()))))
                .toList();
        for (List<Cell> level : kept.isEmpty() ? statistics.detail().cells() : kept) {
            int first = columns.size() + derived.size();
            derived.addAll(level);
            encoded.add(IntStream.range(first, first + level.size()).boxed().toList());
        }
    }

    /** Returns a fitted preprocessing as a model stores it, without the ids that have few rows. */
    public static Preprocessing stored(Preprocessing fitted, TableSource source) {
        CategoryFitter ids = new CategoryFitter(source.columns(), source.statistics(), EarlierColumns.NONE);
        return fitted.with(IntStream.range(0, fitted.columns().size())
                        .mapToObj(i -> ids.stored(fitted.columns().get(i), new Slot(i, 0)))
                        .toList())
                .withDerived(fitted.derived().stream()
                        .map(each -> each instanceof Code code
                                ? Code.of(
                                        ids.stored(code.column(), new Slot(code.source(), code.element())),
                                        code.source(),
                                        code.element())
                                : each)
                        .toList());
    }

    private Column category(String name, Slot slot, int index) {
        CategoryFitter.Fitted fitted = categories.fit(name, slot);
        categorical.put(slot, index);
        if (fitted.isId()) {
            encoded.add(List.of(index));
        }
        return fitted.column();
    }

    /** A warm start keeps the earlier pairs, or their number would grow from night to night. */
    private void addStatistics(List<Column> all) {
        List<String> names = all.stream().map(Column::name).toList();
        earlier.pairs().stream()
                .map(pair -> pair.stream().map(names::indexOf).toList())
                .filter(categorical.values()::containsAll)
                .forEach(encoded::add);
        if (earlier.pairs().isEmpty() && categories.rule().coversAllClasses()) {
            statistics
                    .detection()
                    .pairs(List.copyOf(categorical.keySet()))
                    .forEach(pair -> encoded.add(pair.stream()
                            .map(slot -> Objects.requireNonNull(categorical.get(slot)))
                            .toList()));
        }
        encoded.forEach(sources -> derived.add(categories.statistics(all, sources)));
    }

    private Fitting fitting(String name, int index, NumberFitter numbers) {
        Slot slot = new Slot(index, 0);
        ColumnScan scan = statistics.scan().column(index);
        double rows = statistics.scan().count(Part.TRAINING);
        return new Fitting(
                scan,
                () -> statistics.detection().sample().floats(slot, 0),
                earlier.named(name),
                () -> categories.frequent(slot),
                () -> categories.rareRows(index) / rows * rows > scan.present() / 2.0,
                () -> numbers.column(index, derived),
                () -> category(name, slot, index));
    }
}
