package org.quorumsgd.data.table.partition;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.PlainLine;
import org.quorumsgd.data.table.column.Feature;
import org.quorumsgd.data.table.partition.IdEvidence.Findings;
import org.quorumsgd.data.table.scan.LongSums;
import org.quorumsgd.data.table.scan.Slot;
import org.quorumsgd.data.table.scan.TableSource;
import org.quorumsgd.model.features.Code;
import org.quorumsgd.model.features.Day;
import org.quorumsgd.model.features.Derived;
import org.quorumsgd.model.features.LabelStatistics;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.run.SplitRule;

/**
 * Finds the ids and days of a table without a time column whose gain would not last. An id that gives labels away loses its statistics. Whether
 * the others help depends on the rows that the model will meet, so they get a warning if rows are held out at random.
 */
final class IdLeaks {
    private static final String TIME = Keys.DATA_TIME_COLUMN.name();

    private final TableSource source;
    private final Preprocessing preprocessing;
    private final Map<Long, LongSums> kept;
    private final Map<Long, Findings> findings;
    private final Map<List<Slot>, Boolean> ofCoordinates = new HashMap<>();
    private final List<String> warnings = new ArrayList<>();

    /** @param counted what {@link TargetEncoding#count} has found */
    IdLeaks(TableSource source, Preprocessing preprocessing, Map<Long, LongSums> counted) {
        this.source = source;
        this.preprocessing = preprocessing;
        this.kept = new HashMap<>(counted);
        this.findings = counted.entrySet().parallelStream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey,
                        each -> new IdEvidence(
                                        each.getValue(), source.statistics().targets())
                                .findings()));
        int given = preprocessing.columns().size();
        for (int i = 0; i < given; i++) {
            if (preprocessing.columns().get(i).isCategory()) {
                check(i, new Slot(i, 0));
            }
        }
        for (int i = 0; i < preprocessing.derived().size(); i++) {
            if (preprocessing.derived().get(i) instanceof Code code) {
                check(given + i, new Slot(code.source(), code.element()));
            } else if (preprocessing.derived().get(i) instanceof Day day && !day.isIndicator() && holdsOutAtRandom()) {
                String name = name(new Slot(day.source(), 0));
                warnings.add("The model learns single days of " + name + ", which does not help on later days; "
                        + forecast(name));
            }
        }
        checkGrids();

        for (long index : new TreeSet<>(kept.keySet())) {
            if (sources(index).size() > 1
                    && Objects.requireNonNull(findings.get(index)).labelsExcludeEachOther()) {
                kept.remove(index);
                warnOfUnused(sources(index).stream()
                        .map(column -> preprocessing.allColumns().get(column).name())
                        .collect(Collectors.joining(" with ")));
            }
        }
    }

    /** Returns the sums without those of the ids that give labels away, and of their pairs. */
    Map<Long, LongSums> kept() {
        return kept;
    }

    List<String> warnings() {
        return warnings;
    }

    /** @param column the index among all columns */
    private void check(int column, Slot slot) {
        Optional<Findings> id = kept.entrySet().stream()
                .filter(each -> sources(each.getKey()).equals(List.of(column)))
                .map(each -> Objects.requireNonNull(findings.get(each.getKey())))
                .findFirst();
        String name = name(slot);
        if (id.filter(Findings::labelsExcludeEachOther).isPresent()) {
            kept.keySet().removeIf(index -> sources(index).contains(column));
            warnOfUnused(name);
        } else if (holdsOutAtRandom()) {
            doubt(slot, id).ifPresent(warnings::add);
        }
    }

    private void checkGrids() {
        preprocessing.derived().stream()
                .filter(LabelStatistics.class::isInstance)
                .filter(each ->
                        holdsOutAtRandom() && !preprocessing.cellsOf(each).isEmpty() && hasOneLabel(each))
                .map(preprocessing::cellsOf)
                .map(cells -> cells.stream()
                        .map(cell -> name(new Slot(cell.source(), cell.element())))
                        .collect(Collectors.joining(" and ")))
                .distinct()
                .forEach(grid -> warnings.add("Rows that are close in " + grid
                        + " have nearly the same label; if they belong to one customer or site, the validation and test figures are too good for new ones, unless you set "
                        + Keys.DATA_ENTITY_COLUMN.name()));
        preprocessing.derived().stream()
                .map(preprocessing::cellsOf)
                .flatMap(cells -> cells.stream()
                        .filter(cell -> cells.size() == 1
                                || preprocessing.columns().get(cell.source()).isDate()))
                .map(cell -> new Slot(cell.source(), cell.element()))
                .distinct()
                .filter(slot -> holdsOutAtRandom()
                        && preprocessing.derived().stream()
                                .noneMatch(each -> each instanceof Day day
                                        && !day.isIndicator()
                                        && day.source() == slot.feature()))
                .forEach(slot -> warnings.add("The model learns short intervals of " + name(slot)
                        + "; if that is a time, " + forecast(name(slot))));
    }

    /** A cell may hold several customers, so the test of an id is also put to the exact coordinates. */
    private boolean hasOneLabel(Derived statistics) {
        Findings ofCells = findings.get((long) preprocessing.derived().indexOf(statistics));
        List<Slot> slots = preprocessing.cellsOf(statistics).stream()
                .map(cell -> new Slot(cell.source(), cell.element()))
                .toList();
        return (ofCells != null && ofCells.labelIsConstant())
                || ofCoordinates.computeIfAbsent(
                        slots,
                        first -> new IdEvidence(
                                        source.statistics()
                                                .detection()
                                                .sumsByValues(slots, Folds.BITS, TargetEncoding.FIXED_POINT),
                                        source.statistics().targets())
                                .findings()
                                .labelIsConstant());
    }

    private void warnOfUnused(String name) {
        warnings.add("The label statistics of " + name
                + " are not used: a label hardly ever repeats among the rows of one value, so they"
                + " would give each other's labels away; with " + TIME + ", only earlier rows count");
    }

    private Optional<String> doubt(Slot slot, Optional<Findings> id) {
        String name = name(slot);
        if (id.filter(Findings::labelIsConstant).isPresent()
                && !source.split().rule().columns().equals(List.of(name))) {
            return Optional.of("Rows with the same " + name
                    + " have nearly the same label; the validation and test figures are too good for"
                    + " new values, unless you set " + Keys.DATA_ENTITY_COLUMN.name() + " = " + name);
        }
        List<Feature> features = source.columns().features();
        return IntStream.range(0, features.size())
                .filter(feature -> features.get(feature).isDate())
                .mapToObj(feature -> new Slot(feature, 0))
                .filter(date -> source.statistics().detection().fades(slot, date))
                .findFirst()
                .map(date -> "Most of what " + name + " says about the label does not carry over to a later "
                        + name(date) + "; " + forecast(name(date)))
                .or(() -> id.filter(Findings::countPredictsLabel)
                        .map(found -> "The number of rows with the same " + name
                                + " predicts the label; if these rows arise over time, the"
                                + " validation and test figures are too good, unless you set " + TIME));
    }

    private static String forecast(String date) {
        return "the validation and test figures are too good for a forecast, unless you set " + TIME + " = " + date;
    }

    private boolean holdsOutAtRandom() {
        SplitRule rule = source.split().rule();
        return rule.validationFraction() + rule.testFraction() > 0
                && source.split().column().isEmpty();
    }

    private List<Integer> sources(long derived) {
        return preprocessing.derived().get((int) derived).sources();
    }

    private String name(Slot slot) {
        String name = preprocessing.columns().get(slot.feature()).nameOf(slot.element());
        return PlainLine.of(source.columns().elementNames().getOrDefault(name, name));
    }
}
