package org.quorumsgd.gate;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.apache.commons.lang3.StringUtils;
import org.apache.commons.math3.stat.StatUtils;
import org.quorumsgd.gate.Sample.Example;
import org.quorumsgd.init.Leaks;
import org.quorumsgd.init.SampledColumn;
import org.quorumsgd.report.Digits;

/** Compares tonight's model with the last good one on the same rows. A great loss is a failed training, and a great gain may be a leak. */
final class GainChecks {
    private static final double LOSS_FACTOR = 1.5;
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

    /** The mean losses on the same rows. */
    private record Losses(int rows, double tonight, double last, double constant, boolean differ) {
        boolean areBelow(double share) {
            return differ && tonight < share * last;
        }

        String text(String label) {
            return String.format(
                    Locale.ROOT,
                    "on %,d held-out rows, the loss of %s is %s, and that of the last good model %s",
                    rows,
                    label,
                    Digits.of(tonight, 3),
                    Digits.of(last, 3));
        }
    }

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
            Losses losses = losses(label);
            findings.addAll(leaks(label, losses));
            if (isTimed || last.heldOutTonightsRows()) {
                loss(label.name(), losses).ifPresent(findings::add);
            }
        }
        if (findings.isEmpty() && !added.isEmpty()) {
            findings.add(Finding.warning("the model has new columns: %s", Changes.listed(added)));
        }
        return findings;
    }

    private List<Finding> leaks(Predictions tonight, Losses losses) {
        String label = tonight.name();
        // A changed column may only have spoilt the last good model, so tonight's must then beat that one's record too.
        Moments record = last.record().heldOut().getOrDefault(label, Fit.NONE).error();
        boolean gains = losses.areBelow(GAIN)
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
                                losses.text(label), Changes.listed(suspects))
                        .refusingIf(losses.areBelow(TOTAL_GAIN)))
                : findings;
    }

    private static SampledColumn column(Sample rows, String name) {
        return SampledColumn.of(
                name, rows.layout().fields().get(rows.layout().indexOf(name)).type(), rows.column(name));
    }

    private Optional<Finding> loss(String label, Losses losses) {
        // Where labels are mostly noise, even a useless model stays below the factor.
        boolean losesAllGain =
                losses.last < losses.constant && losses.tonight > losses.constant && losses.tonight > 1.1 * losses.last;
        return losses.differ && (losesAllGain || losses.tonight > LOSS_FACTOR * losses.last)
                ? Optional.of(Finding.warning("%s", losses.text(label)).refusingIf(losses.tonight > losses.constant))
                : Optional.empty();
    }

    private Losses losses(Predictions tonight) {
        Predictions earlier = tonight.by(Example::last);
        List<Example> rows = night.sample()
                .where(row -> row.heldOut() && !(isTimed && row.time() < last.heldOutFrom()))
                .where(row -> tonight.covers(row) && earlier.covers(row))
                .rows();
        if (rows.size() < Moments.FEWEST) {
            return new Losses(rows.size(), 0, 0, 0, false);
        }
        double[] constant = IntStream.range(0, earlier.outputs(rows.get(0)).length)
                .mapToDouble(output -> Moments.of(rows.stream().mapToDouble(row -> earlier.outputs(row)[output]))
                        .mean())
                .toArray();
        double[] now = losses(rows, tonight, tonight::outputs);
        double[] then = losses(rows, tonight, earlier::outputs);
        double constantLoss = StatUtils.mean(losses(rows, tonight, row -> constant));
        Moments excess = Moments.of(IntStream.range(0, now.length).mapToDouble(row -> now[row] - then[row]));
        return new Losses(
                rows.size(),
                StatUtils.mean(now),
                StatUtils.mean(then),
                constantLoss,
                Math.abs(excess.mean())
                        > Math.max(
                                ModelChecks.NEGLIGIBLE * constantLoss,
                                Moments.CERTAIN * Math.sqrt(excess.uncertainty())));
    }

    /** Returns each row's loss, scaled so that their plain mean is the weighted one. */
    private static double[] losses(List<Example> rows, Predictions label, Function<Example, double[]> outputs) {
        ToDoubleFunction<Example> weight = row -> row.weight() * label.task().weightOf(label.target(row));
        double meanWeight = Moments.of(rows.stream().mapToDouble(weight)).mean();
        return rows.stream()
                .mapToDouble(row ->
                        weight.applyAsDouble(row) / meanWeight * label.loss(outputs.apply(row), label.target(row)))
                .toArray();
    }
}
