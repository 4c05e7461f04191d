package org.quorumsgd.gate;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.math3.stat.StatUtils;
import org.quorumsgd.gate.Finding.Severity;
import org.quorumsgd.gate.LabelRows.Example;
import org.quorumsgd.report.Digits;

/**
 * Compares a label and its predictions with the last good night. The past does not drift, so the period that both nights have is checked
 * strictly. Newer rows may bring holidays and trends, and only gross changes count there. Every change must also be beyond chance.
 */
record LabelChecks(LabelProfile before, LabelRows sample, Timeline timeline) {
    private static final double SAME_PERIOD_FACTOR = 1.5;
    private static final double OTHER_PERIOD_FACTOR = 4;
    private static final double NEW_ROWS_FACTOR = 8;
    private static final double LOSS_FACTOR = 1.5;
    /** Between two nearly perfect models, less than this share of a constant's loss does not matter. */
    private static final double NEGLIGIBLE_LOSS = 0.02;

    /** @param hasUnseenRows whether it is known which held-out rows the last good model was not trained on */
    List<Finding> findings(boolean hasUnseenRows) {
        LabelRows known =
                sample.where(row -> row.time() >= timeline.heldOutFrom() && row.time() <= timeline.knownUntil());
        List<Finding> findings = new ArrayList<>();
        if (known.size() < Math.max(LabelRows.FEWEST, Math.min(before.level().rows(), 10_000) / 2)) {
            LabelRows heldOut = sample.where(Example::heldOut);
            boolean hasTimes = sample.rows().stream().anyMatch(row -> !Double.isNaN(row.time()));
            level(heldOut, hasTimes ? OTHER_PERIOD_FACTOR : SAME_PERIOD_FACTOR)
                    .or(() -> skill(heldOut, 0.5))
                    .or(() -> hasTimes ? Optional.empty() : classes(heldOut))
                    .ifPresent(findings::add);
        } else {
            level(known, SAME_PERIOD_FACTOR)
                    .or(() -> skill(known, 1 / SAME_PERIOD_FACTOR))
                    .or(() -> classes(known))
                    .or(() -> newRows(known))
                    .ifPresent(findings::add);
        }
        if (hasUnseenRows) {
            loss().ifPresent(findings::add);
        }
        return findings;
    }

    private Optional<Finding> level(LabelRows rows, double factor) {
        return before.fallsIn(rows, factor) || before.risesIn(rows, factor)
                ? Optional.of(Finding.refusal("level", "%s", before.changeTo(rows)))
                : Optional.empty();
    }

    /** Flipped labels can be learnt as well as the right ones, so only the last good model shows them. */
    private Optional<Finding> skill(LabelRows rows, double share) {
        Skill last = rows.where(row -> row.last().length > 0).skill(Example::last);
        if (last.isInverted() && last.isBelow(before.skill(), 0, 3)) {
            return Optional.of(Finding.refusal(
                    "inverted",
                    "%s looks inverted: its correlation with the last good model's predictions went from %.2f to %.2f",
                    sample.name(),
                    before.skill().correlation(),
                    last.correlation()));
        }
        Skill tonight = rows.skill(Example::tonight);
        return tonight.isBelow(before.skill(), share, 3)
                ? Optional.of(Finding.refusal(
                        "skill",
                        "the model has lost skill: the correlation of its predictions with %s went from %.2f to %.2f",
                        sample.name(),
                        before.skill().correlation(),
                        tonight.correlation()))
                : Optional.empty();
    }

    /** Swapped or merged classes can be learnt too, and hardly change the skill over all classes if they are small. */
    private Optional<Finding> classes(LabelRows rows) {
        LabelRows scored = rows.where(row -> row.last().length > 0);
        for (Map.Entry<String, Skill> entry : before.classes().entrySet()) {
            Skill then = entry.getValue();
            Skill now = new Skill(
                    then.rows() * scored.size() / before.level().rows(),
                    scored.correlation(Example::last, entry.getKey()));
            if (now.isBelow(then, 0.5, 3)) {
                return Optional.of(Finding.refusal(
                        "class",
                        "the class %s of %s looks swapped or merged: its correlation with the last good model's predictions went from %.2f to %.2f",
                        entry.getKey(),
                        sample.name(),
                        then.correlation(),
                        now.correlation()));
            }
        }
        return Optional.empty();
    }

    private Optional<Finding> newRows(LabelRows known) {
        LabelRows added = sample.where(row -> row.time() > timeline.knownUntil());
        if (added.size() == 0) {
            return Optional.empty();
        }
        LabelProfile usual = LabelProfile.of(known);
        LabelRows recent = longerThanAHoliday();
        if (usual.risesIn(added, NEW_ROWS_FACTOR)) {
            return inNewRows("rise", usual.extremityOf(added), usual.changeTo(added));
        }
        if (usual.fallsIn(recent, NEW_ROWS_FACTOR)) {
            return inNewRows("fall", usual.extremityOf(recent), usual.changeTo(recent));
        }
        boolean isRegression = usual.majority().isEmpty();
        if (isOddlyConstant(recent, known)
                || (!isRegression
                        && isOddlyConstant(added, known)
                        && periods(known).noneMatch(period -> period.modeShare() == 1))) {
            return inNewRows("fall", Double.POSITIVE_INFINITY, sample.name() + " has only one value");
        }
        boolean falls = usual.fallsIn(added, SAME_PERIOD_FACTOR);
        Optional<Finding> shift = falls || usual.risesIn(added, SAME_PERIOD_FACTOR)
                ? inNewRows("shift", 1, usual.changeTo(added)).map(finding -> finding.as(Severity.WARNING))
                : Optional.empty();
        // A holiday lowers amounts, and may leave nothing to predict.
        return isRegression && falls ? shift : newSkill(added, known).or(() -> shift);
    }

    /** Returns the newest rows. In a weekly table one holiday can take a whole week, so the week before counts too. */
    private LabelRows longerThanAHoliday() {
        double from = timeline.newest() - timeline.holiday();
        LabelRows recent = sample.where(row -> row.time() > from);
        return recent.rows().stream().allMatch(row -> row.time() == timeline.newest())
                ? sample.where(row -> row.time() >= from)
                : recent;
    }

    private static boolean isOddlyConstant(LabelRows rows, LabelRows known) {
        if (rows.size() < LabelRows.FEWEST || rows.modeShare() < 1) {
            return false;
        }
        double usualShare = rows.majority().isEmpty()
                ? known.modeShare()
                : known.level(rows.majority()).mean();
        return StrictMath.pow(usualShare, rows.size()) < 1e-9;
    }

    private Optional<Finding> newSkill(LabelRows added, LabelRows known) {
        Skill skill = added.skill(Example::tonight);
        Skill typical = typicalSkill(known);
        return skill.isBelow(typical, 0.25, Level.CERTAIN)
                ? inNewRows(
                        "skill",
                        skill.isInverted() ? Double.POSITIVE_INFINITY : 1,
                        String.format(
                                Locale.ROOT,
                                "the correlation of the predictions with %s went from %.2f to %.2f",
                                sample.name(),
                                typical.correlation(),
                                skill.correlation()))
                : Optional.empty();
    }

    private Optional<Finding> inNewRows(String check, double size, String change) {
        return Optional.of(
                Finding.refusal("new rows: " + check + " of " + sample.name(), "in the newest rows, %s", change)
                        .as(Severity.REFUSAL_IF_NEW)
                        .sized(size));
    }

    /** Returns the first decile of the skill in periods as long as the new one. A model may tell days apart, and yet not the rows of one day. */
    private Skill typicalSkill(LabelRows known) {
        double[] correlations = periods(known)
                .mapToDouble(period -> period.skill(Example::tonight).correlation())
                .toArray();
        return new Skill(known.size(), StatUtils.percentile(correlations, 10));
    }

    private Stream<LabelRows> periods(LabelRows known) {
        double length = timeline.newest() - timeline.knownUntil();
        return known.rows().stream()
                .collect(Collectors.groupingBy(row -> Math.floor((timeline.knownUntil() - row.time()) / length)))
                .values()
                .stream()
                .filter(period -> period.size() >= LabelRows.FEWEST)
                .map(known::with);
    }

    private Optional<Finding> loss() {
        LabelRows unseen =
                sample.where(row -> row.heldOut() && row.last().length > 0 && !(row.time() < timeline.heldOutFrom()));
        if (unseen.size() < LabelRows.FEWEST) {
            return Optional.empty();
        }
        double[] tonight = unseen.losses(Example::tonight);
        double[] last = unseen.losses(Example::last);
        double[] constant = IntStream.range(0, unseen.rows().get(0).last().length)
                .mapToDouble(output -> StatUtils.mean(unseen.values(row -> row.last()[output])))
                .toArray();
        double constantLoss = StatUtils.mean(unseen.losses(row -> constant));
        double lastLoss = StatUtils.mean(last);
        double excess = StatUtils.meanDifference(tonight, last);
        // Where labels are mostly noise, even a useless model stays below the factor.
        boolean losesAllGain = lastLoss < constantLoss && lastLoss + excess > constantLoss && excess > 0.1 * lastLoss;
        boolean isWorse = (lastLoss + excess > LOSS_FACTOR * lastLoss || losesAllGain)
                && excess > NEGLIGIBLE_LOSS * constantLoss
                && excess
                        > Level.CERTAIN
                                * Math.sqrt(StatUtils.varianceDifference(tonight, last, excess) / unseen.size());
        return isWorse
                ? Optional.of(Finding.refusal(
                        "loss",
                        "on %,d rows that neither was trained on, the loss of %s is %s, and that of the last good model %s",
                        unseen.size(),
                        sample.name(),
                        Digits.of(lastLoss + excess, 3),
                        Digits.of(lastLoss, 3)))
                : Optional.empty();
    }
}
