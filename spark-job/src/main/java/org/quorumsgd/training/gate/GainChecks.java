package org.quorumsgd.training.gate;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.commons.lang3.StringUtils;
import org.quorumsgd.data.init.Leaks;
import org.quorumsgd.data.init.SampledColumn;
import org.quorumsgd.training.delivery.LevelShift;
import org.quorumsgd.training.delivery.LossComparison;
import org.quorumsgd.training.gate.Sample.Example;

/** Compares tonight's model with the last good one on the same rows. A great loss is a failed training, and a great gain may be a leak. */
final class GainChecks {
    /** The factors on the last good model's loss from which a model gets a warning, and is refused. */
    private static final double WARNED = 1.3;

    private static final double REFUSED = 3;

    /** The same for the share by which another level of the predictions would raise the loss. */
    private static final double WARNED_LEVEL = 0.05;

    private static final double REFUSED_LEVEL = 0.2;

    /** The share of the loss that is left after a gain which needs an explanation. */
    private static final double GAIN = 0.8;
    /** The same for a gain that no honest column gives. */
    private static final double TOTAL_GAIN = 0.1;

    private static final int MOST_SEARCHED_ROWS = 10_000;

    private final Night night;
    private final LastGood last;
    private final boolean isTimed;
    private final List<String> added;
    private final List<String> suspects;

    /** @param changes those of the rows that both nights have */
    GainChecks(Night night, LastGood last, List<Change> changes) {
        this.night = night;
        this.last = last;
        this.isTimed = last.isTimedBy(night.time()) && Double.isFinite(last.heldOutFrom());
        Set<String> known = last.record().table().columns().keySet();
        List<String> features = night.own().stream()
                .filter(name -> !night.labels().contains(name))
                .toList();
        this.added = features.stream()
                .filter(name -> !known.isEmpty() && !known.contains(name))
                .toList();
        this.suspects = features.stream()
                .filter(name -> added.contains(name)
                        || changes.stream().anyMatch(change -> change.column().equals(name)))
                .toList();
    }

    List<Finding> findings() {
        List<Finding> findings = new ArrayList<>();
        for (Predictions label : night.predictions(Example::tonight)) {
            Sample heldOut =
                    night.sample().where(row -> row.heldOut() && !(isTimed && row.time() < last.heldOutFrom()));
            Optional<LossComparison> losses = LossComparison.of(label.task(), label.name(), label.besideLast(heldOut));
            findings.addAll(leaks(label, losses));
            losses.flatMap(this::loss).ifPresent(findings::add);
            losses.flatMap(known -> level(label, known)).ifPresent(findings::add);
            if (night.sample().where(row -> row.last().length > 0).size() == 0) {
                findings.add(Finding.warning(
                        "the predictions of %s are not compared, because the model has another loss, label or type of column",
                        label.name()));
            }
        }
        if (findings.isEmpty() && !added.isEmpty()) {
            findings.add(Finding.warning("the model has new columns: %s", Changes.listed(added)));
        }
        return findings;
    }

    private List<Finding> leaks(Predictions tonight, Optional<LossComparison> losses) {
        String label = tonight.name();
        // A changed column may only have spoilt the last good model, so tonight's must then beat that one's record too.
        Moments record = last.record().heldOut().getOrDefault(label, Fit.NONE).error();
        boolean gains = losses.filter(known -> known.isCertainlyBelow(GAIN)).isPresent()
                && (!added.isEmpty()
                        || tonight.fit(night.sample().where(Example::heldOut))
                                        .error()
                                        .mean()
                                < GAIN * record.mean());
        if (!gains && added.isEmpty()) {
            return List.of();
        }
        Sample rows = new Sample(
                night.sample().layout(),
                night.sample().rows().stream().limit(MOST_SEARCHED_ROWS).toList());
        List<SampledColumn> features = night.own().stream()
                .filter(name -> !night.labels().contains(name))
                .map(name -> column(rows, name))
                .toList();
        List<Finding> findings = Leaks.of(column(rows, label), features).stream()
                .filter(leak -> gains || !Collections.disjoint(leak.columns(), added))
                .map(leak -> Finding.warning("%s, which looks like a leak", StringUtils.uncapitalize(leak.text()))
                        .refusingIf(!Collections.disjoint(leak.columns(), suspects)))
                .toList();
        return findings.isEmpty() && gains && !suspects.isEmpty()
                ? List.of(Finding.warning(
                                "%s, so the new or changed %s may be a leak",
                                text(losses.orElseThrow()), Changes.listed(suspects))
                        .refusingIf(losses.orElseThrow().isCertainlyBelow(TOTAL_GAIN)))
                : findings;
    }

    private static SampledColumn column(Sample rows, String name) {
        return SampledColumn.of(
                name, rows.layout().fields().get(rows.layout().indexOf(name)).type(), rows.column(name));
    }

    /** After a change of the split, the last good model may have been trained on these rows, and so it can only cause a warning. */
    private Optional<Finding> loss(LossComparison losses) {
        // Where labels are mostly noise, even a useless model stays below the factors.
        boolean isUseless = losses.candidate() > losses.constant()
                && losses.isCertainlyAbove(losses.reference() < losses.constant() ? 1.1 : 1.5);
        boolean isFair = isTimed || last.heldOutTonightsRows();
        return isUseless || losses.isLikelyAbove(WARNED)
                ? Optional.of(Finding.warning("%s", text(losses))
                        .refusingIf(isFair && (isUseless || losses.isCertainlyAbove(REFUSED))))
                : Optional.empty();
    }

    /** Other weights move the predictions for the rows that both models have learnt, and then favour tonight's model in every loss. */
    private Optional<Finding> level(Predictions label, LossComparison losses) {
        String weight = label.task().weightColumn();
        Sample learnt = night.sample().where(row -> !row.heldOut() && !(isTimed && row.time() >= last.heldOutFrom()));
        return LevelShift.of(label.task(), label.besideLast(learnt), Math.min(losses.candidate(), losses.reference()))
                .filter(shift -> shift.cost() > WARNED_LEVEL && (!weight.isEmpty() || last.wasWeighted()))
                .map(shift -> Finding.warning("%s", shift.text(label.name(), weight))
                        .refusingIf(shift.cost() > REFUSED_LEVEL));
    }

    private static String text(LossComparison losses) {
        return losses.text("tonight's model", "the last good one");
    }
}
