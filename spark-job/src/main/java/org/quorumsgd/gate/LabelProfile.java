package org.quorumsgd.gate;

import java.util.Map;
import java.util.TreeMap;
import org.quorumsgd.report.Digits;
import org.quorumsgd.run.EvaluationReport;

/**
 * A label on the held-out rows of a night, and the skill of that night's model on them.
 *
 * @param majority the most frequent class, whose share is the level; empty for regression
 * @param classes the skill for each frequent class, with the number of its own rows
 */
record LabelProfile(String name, String majority, Level level, Skill skill, Map<String, Skill> classes) {
    static LabelProfile of(LabelRows rows) {
        String majority = rows.majority();
        Map<String, Skill> classes = new TreeMap<>();
        for (String name : rows.task().classes()) {
            long count = Math.round(rows.level(name).mean() * rows.size());
            if (count >= LabelRows.FEWEST) {
                classes.put(name, new Skill(count, rows.correlation(LabelRows.Example::tonight, name)));
            }
        }
        return new LabelProfile(
                rows.name(), majority, rows.level(majority), rows.skill(LabelRows.Example::tonight), classes);
    }

    /** Estimates it for a night that had no gate. The gain over a constant is about the squared correlation, and half of it a cautious guess. */
    static LabelProfile estimated(String name, EvaluationReport report) {
        EvaluationReport.Metric loss = report.metrics().get(0);
        double gain = Boolean.TRUE.equals(report.beatsConstant()) ? 1 - loss.model() / loss.baseline() : 0;
        double[] means = report.calibration().stream()
                .mapToDouble(EvaluationReport.CalibrationBin::observed)
                .toArray();
        double sum = report.calibration().stream()
                .mapToDouble(bin -> bin.count() * bin.observed())
                .sum();
        // The mean is the level only of a number that is rarely negative.
        boolean hasLevel = report.classes().isEmpty()
                && report.calibration().stream().allMatch(bin -> bin.observed() > bin.deviation());
        return new LabelProfile(
                name,
                "",
                new Level(
                        report.examples(),
                        hasLevel ? sum / report.examples() : Double.NaN,
                        Level.of(means).deviation()),
                new Skill(report.examples(), Math.sqrt(gain / 2)),
                Map.of());
    }

    /** Returns whether the label, the most frequent class or all other classes have shrunk by more than a factor in other rows. */
    boolean fallsIn(LabelRows rows, double factor) {
        Level now = rows.level(majority);
        return level.exceeds(now, factor)
                || (!majority.isEmpty() && level.complement().exceeds(now.complement(), factor));
    }

    boolean risesIn(LabelRows rows, double factor) {
        Level now = rows.level(majority);
        return now.exceeds(level, factor)
                || (!majority.isEmpty() && now.complement().exceeds(level.complement(), factor));
    }

    /** Returns the level of other rows (the odds, for a class), or its inverse if it has fallen. */
    double extremityOf(LabelRows rows) {
        double mean = rows.level(majority).mean();
        double size = majority.isEmpty() ? mean : mean / (1 - mean);
        return mean > level.mean() ? size : 1 / size;
    }

    String changeTo(LabelRows rows) {
        return (majority.isEmpty() ? "the mean size of " + name : "the share of " + name + " = " + majority)
                + " went from " + Digits.of(level.mean(), 3) + " to "
                + Digits.of(rows.level(majority).mean(), 3);
    }
}
