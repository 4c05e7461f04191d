package org.quorumsgd.gate;

import org.quorumsgd.report.Digits;
import org.quorumsgd.run.EvaluationReport;

/**
 * A label on the held-out rows of a night, and the skill of that night's model on them.
 *
 * @param majority the most frequent class, whose share is the level; empty for regression
 */
record LabelProfile(String name, String majority, Level level, Skill skill) {
    static LabelProfile of(LabelRows rows) {
        String majority = rows.majority();
        return new LabelProfile(rows.name(), majority, rows.level(majority), rows.skill(LabelRows.Example::tonight));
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
                new Skill(report.examples(), Math.sqrt(gain / 2)));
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

    String changeTo(LabelRows rows) {
        return (majority.isEmpty() ? "the mean size of " + name : "the share of " + name + " = " + majority)
                + " went from " + Digits.of(level.mean(), 3) + " to "
                + Digits.of(rows.level(majority).mean(), 3);
    }
}
