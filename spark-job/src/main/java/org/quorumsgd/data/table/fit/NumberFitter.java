package org.quorumsgd.data.table.fit;

import static org.quorumsgd.model.features.BinFitter.BINS;
import static org.quorumsgd.model.features.BinFitter.LONGEST_BINNED;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.quorumsgd.data.table.column.Feature;
import org.quorumsgd.data.table.scan.SampleColumns;
import org.quorumsgd.data.table.scan.Slot;
import org.quorumsgd.data.table.scan.TableScan;
import org.quorumsgd.data.table.select.SelectedColumns;
import org.quorumsgd.data.table.select.TablePlan;
import org.quorumsgd.model.features.BinFitter;
import org.quorumsgd.model.features.BinnedNumber;
import org.quorumsgd.model.features.CalendarPart;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.Derived;
import org.quorumsgd.model.features.ShiftedNumber;
import org.quorumsgd.model.features.Transform;

/** Chooses the scaling and the bins of numbers and dates. Those that an earlier model has are kept, so that its weights keep their meaning. */
record NumberFitter(
        SelectedColumns selected, TableScan scan, SampleColumns sample, EarlierColumns earlier, TablePlan plan) {

    /** Every step takes time for every bin, so the numbers of a wide table share so many. */
    private static final int MOST_BINS = 8192;

    /** Two for each week, so that a holiday stands out. */
    private static final int BINS_OF_A_YEAR = 104;

    /** A number is shifted if floats would divide its interquartile range into fewer steps. */
    private static final int FEWEST_STEPS = 4096;

    /** The newest two weeks, and at least so many dates, share one level, unless they are over a quarter of all dates. */
    private static final int LEVEL_DAYS = 14;

    private static final int FEWEST_LEVEL_DATES = 4;

    /** Fits a column, and adds its {@link ShiftedNumber}s to a list. */
    Column column(int feature, List<Derived> derived) {
        Feature of = selected.features().get(feature);
        Column column = of.numeric(scan.column(feature), new Transform.Bins(List.of()));
        List<BinnedNumber> known = earlier.bins(column).stream()
                .filter(number -> number.index() >= 0
                        && !of.stated().of(number.index()).isCategorical()
                        && of.stated().of(number.index()).direction() == 0)
                .toList();
        List<BinnedNumber> binned = new ArrayList<>();
        for (int j = 0; j < column.numbers(); j++) {
            if (of.stated().of(j).isCategorical()) {
                continue;
            }
            Slot slot = new Slot(feature, j);
            boolean isDate = of.isDate() && !of.stated().of(j).isPlainNumber();
            boolean isTime = isDate
                    || (!of.stated().of(j).isPlainNumber()
                            && plan.roles().time().equals(of.name()));
            boolean isKnown = known.stream()
                    .anyMatch(number -> number.index() == slot.element() && number.part() == CalendarPart.NONE);
            Optional<ShiftedNumber> shifted =
                    !isKnown && !of.name().equals(selected.roles().offset())
                            ? shifted(column, slot, isTime)
                            : Optional.empty();
            shifted.ifPresent(derived::add);
            float[] values = varying(sample.floats(slot, 0), column.minimum()[j], column.maximum()[j]);
            for (CalendarPart part : isDate && direction(slot) == 0 ? parts(slot) : List.of(CalendarPart.NONE)) {
                if (part != CalendarPart.NONE || shifted.isEmpty()) {
                    fit(column, j, part, values, isTime).ifPresent(binned::add);
                }
            }
        }
        return column.with(continued(known, binned));
    }

    /** Gives the newest times one value. Later times get its level, which a single holiday must not set. */
    private static float[] levelled(float[] times, boolean areDays) {
        double[] steps = IntStream.range(0, times.length)
                .mapToDouble(row -> areDays ? Math.floor(times[row]) : times[row])
                .filter(Double::isFinite)
                .sorted()
                .distinct()
                .toArray();
        int most = steps.length / 4;
        if (most < 2) {
            return times;
        }
        double gap = IntStream.range(steps.length - most, steps.length)
                .mapToDouble(i -> steps[i] - steps[i - 1])
                .sorted()
                .toArray()[most / 2];
        double wanted =
                areDays ? Math.max(FEWEST_LEVEL_DATES, LEVEL_DAYS / gap) : Math.max(LEVEL_DAYS, steps.length / BINS);
        float last = (float) steps[steps.length - (int) Math.min(most, wanted)];
        float[] levelled = new float[times.length];
        for (int row = 0; row < times.length; row++) {
            levelled[row] = Float.isFinite(times[row]) ? Math.min(last, times[row]) : times[row];
        }
        return levelled;
    }

    private Optional<BinnedNumber> fit(Column column, int index, CalendarPart part, float[] sampled, boolean isTime) {
        float[] values = isTime && part == CalendarPart.NONE ? levelled(sampled, column.isDate()) : sampled;
        return BinFitter.fit(
                        index,
                        part,
                        values,
                        column.numbers() > LONGEST_BINNED
                                ? 0
                                : part == CalendarPart.DAY_OF_YEAR ? BINS_OF_A_YEAR : isTime ? BINS : bins())
                .map(number -> {
                    if (!isTime) {
                        return number;
                    }
                    var range = IntStream.range(0, values.length)
                            .mapToDouble(row -> part.of(values[row]))
                            .filter(Double::isFinite)
                            .summaryStatistics();
                    return number.boundedTo((float) range.getMin(), (float) range.getMax());
                });
    }

    private int bins() {
        int numbers = IntStream.range(0, selected.features().size())
                .map(feature -> scan.column(feature).length())
                .filter(length -> length <= LONGEST_BINNED)
                .sum();
        return Math.max(2, Math.min(BINS, MOST_BINS / Math.max(1, numbers)));
    }

    /** A few stray dates do not lengthen the period that a table covers. */
    private List<CalendarPart> parts(Slot slot) {
        double[] days = sorted(slot);
        int strays = days.length / 100;
        double period = days.length == 0 ? 0 : days[days.length - 1 - strays] - days[strays];
        return Stream.of(CalendarPart.values())
                .filter(part -> part.recursWithin(period))
                .toList();
    }

    private double[] sorted(Slot slot) {
        return DoubleStream.of(sample.of(slot))
                .filter(Double::isFinite)
                .sorted()
                .toArray();
    }

    private int direction(Slot slot) {
        return selected.features()
                .get(slot.feature())
                .stated()
                .of(slot.element())
                .direction();
    }

    private Optional<ShiftedNumber> shifted(Column source, Slot slot, boolean isTime) {
        int direction = direction(slot);
        Column column = Column.of(
                source.nameOf(slot.element()) + (direction == 0 ? " (shifted)" : " (monotone)"),
                Column.Kind.NUMBER,
                1,
                new Transform.Bins(List.of()));
        return earlier.derived(column.name(), ShiftedNumber.class)
                .map(ShiftedNumber::origin)
                .or(() -> origin(slot))
                .or(() -> direction == 0 ? Optional.empty() : Optional.of(0.0))
                .map(origin -> {
                    float[] values = varying(
                            sample.floats(slot, origin), (float) (source.minimum()[slot.element()] - origin), (float)
                                    (source.maximum()[slot.element()] - origin));
                    List<BinnedNumber> fitted = fit(source, 0, CalendarPart.NONE, values, isTime)
                            .map(number -> direction == 0 ? number : number.withoutPoints())
                            .stream()
                            .toList();
                    return new ShiftedNumber(
                            column.with(continued(earlier.bins(column), fitted)),
                            slot.feature(),
                            slot.element(),
                            origin,
                            direction);
                });
    }

    /** Returns the median if floats are too coarse around it. Differences in the last bits of a double are rounding errors. */
    private Optional<Double> origin(Slot slot) {
        if (DoubleStream.of(sample.of(slot)).noneMatch(x -> Double.isFinite(x) && x != (float) x)) {
            return Optional.empty();
        }
        double[] sorted = sorted(slot);
        int last = sorted.length - 1;
        double median = sorted[last / 2];
        double quartiles = sorted[last - last / 4] - sorted[last / 4];
        double noise = Math.min(0.5, 1024 * Math.ulp(median));
        double spread = quartiles > noise ? quartiles : sorted[last] - sorted[0];
        return spread > noise && spread < FEWEST_STEPS * (double) Math.ulp((float) median)
                ? Optional.of(median)
                : Optional.empty();
    }

    /** Adds the smallest and the largest value to a sample that has missed all rare values of a number, such as a flag. */
    private static float[] varying(float[] sample, float minimum, float maximum) {
        boolean constant =
                IntStream.range(0, sample.length).allMatch(row -> Float.compare(sample[row], sample[0]) == 0);
        if (!constant || minimum > maximum) {
            return sample;
        }
        float[] values = Arrays.copyOf(sample, sample.length + 2);
        values[sample.length] = minimum;
        values[sample.length + 1] = maximum;
        return values;
    }

    /** Numbers that were constant before come last, so that the earlier features keep their places. */
    private static Transform continued(List<BinnedNumber> known, List<BinnedNumber> fitted) {
        List<BinnedNumber> all = new ArrayList<>(known);
        all.replaceAll(was -> fitted.stream()
                .filter(was::hasSourceOf)
                .findFirst()
                .map(is -> BinFitter.grown(was, is))
                .orElse(was));
        fitted.stream()
                .filter(number -> known.stream().noneMatch(number::hasSourceOf))
                .forEach(all::add);
        return new Transform.Bins(all);
    }
}
