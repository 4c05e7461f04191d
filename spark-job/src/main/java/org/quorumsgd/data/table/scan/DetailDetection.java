package org.quorumsgd.data.table.scan;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.quorumsgd.data.table.column.Feature;
import org.quorumsgd.data.table.column.StatedKinds;
import org.quorumsgd.data.table.select.SelectedColumns;
import org.quorumsgd.model.features.BinFitter;
import org.quorumsgd.model.features.Cell;
import org.quorumsgd.model.features.LabelStatistics;

/**
 * Finds the numbers, times and pairs of them whose labels vary on a finer scale than bins resolve. One
 * {@link OutOfFold} test decides. The mean labels of a grid's cells must remove {@link #LEAST_SHARE} of the error that
 * the bins, categories, ids and days leave, and {@link #LEAST_SHARE_OF_LABEL} of the label's variance, by
 * {@link #SIGNIFICANT} standard errors. Pairs are sought among the {@link #MOST_PAIRED} most promising numbers.
 */
public final class DetailDetection {
    /** The statistics of cells are noisy, and cost some percent where they add little. */
    private static final double LEAST_SHARE = 0.04;

    /** Without noise, cells always improve a little on a smooth function, which a network learns better. */
    private static final double LEAST_SHARE_OF_LABEL = 0.01;

    private static final double SIGNIFICANT = 8;

    /** A code has passed another test already, and costs little. */
    private static final double SIGNIFICANT_FOR_A_CODE = 1;

    private static final int MOST_GRIDS = 3;
    private static final int MOST_PAIRED = 8;
    private static final int MOST_LEVELS = 5;

    private static final int ROWS_OF_A_CATEGORY = 30;

    /** Each level has four times the cells of the one before it, and level 0 has those of the bins. */
    private static final int FINEST_LEVEL = 8;

    private final CodeDetection detection;
    private final SampleColumns sample;
    private final Map<Slot, CoarseTerm> terms = new LinkedHashMap<>();
    private final List<Slot> ids = new ArrayList<>();
    private final OutOfFold labels;
    private final OutOfFold coarse;
    private final double variation;

    /**
     * @param cells the cells and pairs of cells that get label statistics
     * @param explained the share of the label's variance that the bins, categories, ids and grids explain in a sum
     * @param isDrowned whether the label clearly has fine detail, and yet no grid pays. A sample that is merely too small does not show that.
     */
    public record Detail(List<List<Cell>> cells, double explained, boolean isDrowned) {
        static final Detail NONE = new Detail(List.of(), 0, false);
    }

    /** @param levels the cells of each level, one for each slot */
    private record Grid(List<Slot> slots, List<List<Cell>> levels, OutOfFold rest, OutOfFold.Gain gain) {}

    DetailDetection(CodeDetection detection) {
        this.detection = detection;
        sample = detection.sample();
        List<Slot> slots = IntStream.range(0, sample.values().length)
                .filter(i -> sample.values()[i].length <= BinFitter.LONGEST_BINNED)
                .boxed()
                .flatMap(i -> IntStream.range(0, sample.values()[i].length).mapToObj(j -> new Slot(i, j)))
                .toList();
        slots.parallelStream()
                .map(slot -> Map.entry(
                        slot,
                        feature(slot).kind().hasNumbers()
                                ? CoarseTerm.ofNumber(sample.of(slot), sample.groups(slot))
                                : CoarseTerm.ofCategories(sample.groups(slot))))
                .forEachOrdered(each -> {
                    if (feature(each.getKey()).kind().hasNumbers()
                            || each.getValue().groups().count() * ROWS_OF_A_CATEGORY <= sample.rows()) {
                        terms.put(each.getKey(), each.getValue());
                    } else {
                        ids.add(each.getKey());
                    }
                });
        double[][] targets = detection.targets();
        labels = OutOfFold.of(sample, targets);
        variation = 1e-12 + labels.error();
        coarse = OutOfFold.of(
                sample,
                Stream.of(targets)
                        .map(target -> CoarseTerm.residuals(terms.values(), target))
                        .toArray(double[][]::new));
    }

    private Feature feature(Slot slot) {
        return detection.columns().features().get(slot.feature());
    }

    private CoarseTerm term(Slot slot) {
        return Objects.requireNonNull(terms.get(slot));
    }

    /** Returns whether a number's exact values say more about the label than the bins of all columns, alone or in a pair as store and department do. */
    boolean valuesPay(Slot slot, Stream<Slot> partners) {
        ValueGroups values = sample.groups(slot);
        return coarse.after(values).gainOver(coarse).significance() > SIGNIFICANT_FOR_A_CODE
                || partners.filter(other -> !other.equals(slot))
                        .limit(MOST_PAIRED)
                        .map(sample::groups)
                        .anyMatch(other -> {
                            OutOfFold binned = coarse.after(other.and(term(slot).groups()));
                            return binned.after(other.and(values))
                                            .gainOver(binned)
                                            .significance()
                                    > SIGNIFICANT;
                        });
    }

    /** Returns whether a number may get cells. A forecast never meets those of a known time. */
    public static boolean isOpen(SelectedColumns columns, Slot slot) {
        Feature feature = columns.features().get(slot.feature());
        String time = columns.roles().time();
        return feature.kind().hasNumbers()
                && feature.stated().of(slot.element()) == StatedKinds.Kind.DETECTED
                && (time.isEmpty() || !(feature.isDate() || time.equals(feature.name())));
    }

    /** Each grid must add to the ids, the days and the grids before it. */
    Detail find(List<Slot> codes) {
        // Unless the split is by entity, as a final training's is not, nothing keeps an entity's labels from its own
        // cells.
        boolean mixesEntities = !detection.columns().roles().entity().isEmpty()
                && !coarse.inOrder()
                && DoubleStream.of(sample.entities()).allMatch(Double::isNaN);
        List<Slot> open = (mixesEntities ? Stream.<Slot>empty() : terms.keySet().stream())
                .filter(slot -> term(slot).width() > 1e-30
                        && term(slot).width() < 1e30
                        && isOpen(detection.columns(), slot)
                        && !codes.contains(slot))
                .toList();
        OutOfFold rest = coarse;
        for (Slot slot : Stream.concat(ids.stream(), codes.stream()).toList()) {
            rest = rest.after(sample.groups(slot));
        }
        for (Slot slot : open) {
            rest = feature(slot).isDate() && detection.daysMatter(slot)
                    ? rest.after(detection.days(slot)).after(detection.days(slot))
                    : rest;
        }
        List<Grid> grids = tried(open.stream().map(List::of), rest);
        List<Slot> paired =
                grids.stream().limit(MOST_PAIRED).map(grid -> grid.slots.get(0)).toList();
        grids = Stream.concat(
                        grids.stream(),
                        tried(
                                paired.stream()
                                        .flatMap(one -> paired.stream()
                                                .filter(other -> one.id() < other.id())
                                                .map(other -> List.of(one, other))),
                                rest)
                                .stream())
                .toList();
        boolean hasDetail = grids.stream().anyMatch(grid -> isClear(grid.gain));
        List<List<Cell>> cells = new ArrayList<>();
        for (int count = 0; count < MOST_GRIDS; count++) {
            OutOfFold before = rest;
            List<Grid> paying = grids.stream()
                    .filter(grid -> pays(grid.gain) && pays(gainOfMeanLabels(grid, before)))
                    .sorted(Comparator.comparingDouble(grid -> -grid.gain.share()))
                    .toList();
            if (paying.isEmpty()) {
                break;
            }
            List<List<Cell>> levels = paying.get(0).levels;
            cells.addAll(levels.subList(Math.max(0, levels.size() - MOST_LEVELS), levels.size()));
            rest = paying.get(0).rest;
            grids = tried(paying.stream().skip(1).map(Grid::slots), rest);
        }
        // The terms have seen the rows that they explain, so this is an adjusted R².
        double free = sample.rows()
                - terms.values().stream()
                        .mapToInt(term -> term.groups().count())
                        .sum();
        double explained = free > sample.rows() / 2.0 ? 1 - rest.error() / variation * sample.rows() / free : 0;
        return new Detail(cells, explained, hasDetail && cells.isEmpty());
    }

    private static boolean isClear(OutOfFold.Gain gain) {
        return gain.share() > LEAST_SHARE && gain.significance() > SIGNIFICANT;
    }

    private boolean pays(OutOfFold.Gain gain) {
        return isClear(gain) && gain.squares() > LEAST_SHARE_OF_LABEL * variation;
    }

    /**
     * Repeats a grid's test with what the network gets, which is the cells' mean labels and not their mean residuals. In cells of few rows, the
     * effects of other columns can drown the detail.
     */
    private OutOfFold.Gain gainOfMeanLabels(Grid grid, OutOfFold before) {
        OutOfFold smooth = afterBins(grid.slots, before);
        OutOfFold rest = smooth;
        OutOfFold averaged = afterBins(grid.slots, labels);
        for (List<Cell> level : grid.levels) {
            ValueGroups groups = groups(level);
            rest = rest.after(groups, averaged);
            averaged = averaged.after(groups);
        }
        return rest.gainOver(smooth);
    }

    /** Returns what is left after the cells that a network resolves without a grid. */
    private OutOfFold afterBins(List<Slot> slots, OutOfFold before) {
        return (slots.size() > 1 ? before.after(groups(level(slots, -1))) : before).after(groups(level(slots, 0)));
    }

    /** Returns the grids with the most significant one first. */
    private List<Grid> tried(Stream<List<Slot>> candidates, OutOfFold rest) {
        return candidates.toList().parallelStream()
                .map(slots -> grid(slots, rest))
                .sorted(Comparator.comparingDouble(grid -> -grid.gain.significance()))
                .toList();
    }

    /** Refines a grid until its cells no longer divide, or most rows of the whole table would be alone in theirs. */
    private Grid grid(List<Slot> slots, OutOfFold before) {
        ValueGroups groups = groups(level(slots, 0));
        OutOfFold smooth = afterBins(slots, before);
        OutOfFold rest = smooth;
        List<List<Cell>> levels = new ArrayList<>();
        for (int level = 1; level <= FINEST_LEVEL; level++) {
            ValueGroups finer = groups(level(slots, level));
            if (finer.count() < 1.05 * groups.count() || finer.companions() * detection.rows() / sample.rows() < 1) {
                break;
            }
            levels.add(level(slots, level));
            rest = rest.after(finer);
            groups = finer;
        }
        return new Grid(slots, levels, rest, rest.gainOver(smooth));
    }

    private List<Cell> level(List<Slot> slots, int level) {
        return slots.stream()
                .map(slot -> Cell.of(
                        feature(slot).name() + (feature(slot).isArray() ? "[" + slot.element() + "]" : ""),
                        slot.feature(),
                        slot.element(),
                        Math.getExponent(Math.sqrt(2) * term(slot).width()) - level * 2 / slots.size(),
                        term(slot).median()))
                .toList();
    }

    private ValueGroups groups(List<Cell> cells) {
        long[] keys = new long[sample.rows()];
        for (Cell cell : cells) {
            double[] x = sample.of(new Slot(cell.source(), cell.element()));
            for (int row = 0; row < x.length; row++) {
                long index = (long) cell.index((float) x[row]);
                keys[row] = index < 0 || keys[row] < 0 ? -1 : keys[row] * LabelStatistics.BASE + index;
            }
        }
        return ValueGroups.unordered(keys);
    }
}
