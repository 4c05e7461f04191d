package org.quorumsgd.training.gate;

import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.quorumsgd.training.gate.Change.Kind;
import org.quorumsgd.values.ColumnType;

/** Looks for columns, values and classes that have vanished, repeat, are respelt or have another unit. */
record ColumnChecks(Night night, LastGood last, Overlap overlap) {
    /** Of a column's rows. */
    private static final double MOST = 0.5;

    /** The test that needs no earlier night, unless that has accepted the same. */
    static List<Finding> constantLabels(Night night, Optional<LastGood> last) {
        return night.labels().stream()
                .filter(label -> night.classes().size() < 2 || !night.hasClasses())
                .filter(label -> night.sample().column(label).stream()
                                .filter(Objects::nonNull)
                                .distinct()
                                .count()
                        == 1)
                .map(label -> Finding.warning("the label %s is the same in all rows", label)
                        .refusingIf(last.flatMap(good -> good.record().table().column(label))
                                .filter(ColumnProfile::isConstant)
                                .isEmpty()))
                .toList();
    }

    List<Finding> findings() {
        List<Finding> findings = new ArrayList<>();
        classes().ifPresent(findings::add);
        for (Change change : changes()) {
            findings.add(Finding.warning(
                            "%s%s", overlap.isTimed() ? "in the period that both nights have, " : "", change.text())
                    .refusingIf(refuses(change)));
        }
        findings.addAll(types());
        if (overlap.isTimed()) {
            overlap.turnover()
                    .relabelling(String.join(" or ", night.labels()))
                    .ifPresent(text -> findings.add(Finding.warning("%s", text)));
        }
        return findings;
    }

    /** Returns the most serious change of each column in the rows that both nights have. */
    List<Change> changes() {
        return Changes.oneEach(overlap.changes().stream()
                .filter(change -> !isHarmless(change))
                .sorted(Comparator.comparing(change -> !refuses(change))));
    }

    private boolean isHarmless(Change change) {
        // Rows also become equal when a column is lost, which has its own finding.
        if (change.kind() == Kind.REPEATS) {
            return overlap.growth() < 1 + change.size() / 2
                    && night.sample().rows().get(0).id() == 0;
        }
        // A counter such as an age moves on in all rows, and leaves its lowest value behind.
        return change.kind() == Kind.LOST
                && !night.labels().contains(change.column())
                && Changes.isNumeric(before(change))
                && change.size() < MOST
                && !overlap.hasLost(change.size());
    }

    private ColumnProfile before(Change change) {
        return last.record().table().column(change.column()).orElseThrow();
    }

    /** A feature with another unit or level refuses nothing by itself; {@link ModelChecks} measure its harm. */
    private boolean refuses(Change change) {
        String name = change.column();
        if (change.kind() == Kind.REPEATS) {
            return change.isGross();
        }
        if (night.labels().contains(name)) {
            return change.isGross() || (change.kind() != Kind.LOST && change.kind() != Kind.MIX);
        }
        // Among other rows, a campaign may have ended. A constant such as the current week moves on.
        boolean isAccident = !before(change).isConstant()
                && (Changes.isNumeric(before(change))
                        ? !overlap.isUncertain() && overlap.hasLost(change.size())
                        : !overlap.isUncertain() || change.size() > MOST);
        return change.isGross()
                && !last.unimportant().contains(name)
                && (change.kind() == Kind.MISSING
                        || change.kind() == Kind.CONSTANT
                        || (change.kind() == Kind.LOST && isAccident));
    }

    /** A further class changes the model's outputs, however few rows have it. */
    private Optional<Finding> classes() {
        Set<String> known = last.record().classes();
        List<String> added =
                night.classes().stream().filter(name -> !known.contains(name)).toList();
        if (known.isEmpty() || added.isEmpty()) {
            return Optional.empty();
        }
        String label = night.labels().get(0);
        for (String name : added) {
            Optional<String> former = known.stream()
                    .filter(other -> spelling(other).equals(spelling(name)))
                    .findFirst();
            if (former.isPresent()) {
                return Optional.of(Finding.refusal(
                        "the class \"%s\" of %s is now spelt \"%s\" in some rows", former.get(), label, name));
            }
        }
        return Optional.of(Finding.warning("%s has new classes: %s", label, Changes.listed(added))
                .refusingIf(known.size() == 2));
    }

    private static String spelling(String name) {
        return Normalizer.normalize(name, Normalizer.Form.NFKD)
                .toLowerCase(Locale.ROOT)
                .replaceAll("[\\p{M}\\s_'\"]|(?<=\\p{L})-(?=\\p{L})|\\.0*$", "");
    }

    private List<Finding> types() {
        return night.sample().layout().fields().stream()
                .filter(field -> night.own().contains(field.name()) && field.type() == ColumnType.TEXT)
                .filter(field -> last.record()
                        .table()
                        .column(field.name())
                        .filter(column -> Changes.isNumeric(column) && column.present() > 0)
                        .isPresent())
                .map(field -> Finding.warning("the column %s has become text", field.name())
                        .refusingIf(!last.unimportant().contains(field.name())))
                .toList();
    }
}
