package org.quorumsgd.model.features;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.quorumsgd.model.task.Label;

/** Matches the outputs of a warm start with those of the earlier model: classes and labels by name, and quantiles by the nearest level. */
public record LabelMatch(Preprocessing earlier, Preprocessing later) {
    /** The first estimators recorded every label under this name. */
    private static final String UNNAMED = "label";

    /** A label keeps its scaling while its mean stays within so many scales, and its scale within this factor. */
    private static final double FURTHEST = 4;

    /** Returns whether the outputs of both networks have the same unit. */
    public boolean sharesUnit() {
        return earlier.task().loss().link() == later.task().loss().link()
                && earlier.offset()
                        .map(Transform.Offset::logarithm)
                        .equals(later.offset().map(Transform.Offset::logarithm));
    }

    private boolean areSingle() {
        return earlier.labelNames().size() == 1 && later.labelNames().size() == 1;
    }

    private Optional<Label> source(String label) {
        boolean any = areSingle() && earlier.label().equals(UNNAMED);
        return earlier.task().labels().stream()
                .filter(known -> sharesUnit() && (any || known.name().equals(label)))
                .findFirst();
    }

    /** Returns the labels that the earlier model does not predict. */
    public List<String> newLabels() {
        return later.labelNames().stream()
                .filter(label -> source(label).isEmpty())
                .toList();
    }

    /** Returns the labels whose unit or level, or that of whose offset, has changed so much that the earlier scaling would hinder training. */
    public List<String> rescaledLabels() {

        boolean hasOtherOffset = later.offset()
                .flatMap(is ->
                        earlier.offset().filter(was -> Math.abs(is.center() - was.center()) > FURTHEST * was.scale()))
                .isPresent();
        return later.task().labels().stream()
                .filter(is -> source(is.name())
                        .filter(was -> hasOtherOffset
                                || Math.abs(is.mean() - was.mean()) > FURTHEST * was.scale()
                                || Math.max(is.scale() / was.scale(), was.scale() / is.scale()) > FURTHEST)
                        .isPresent())
                .map(Label::name)
                .toList();
    }

    /** Returns the later preprocessing with the earlier scaling of the labels that both have, and of the offset. Floors follow the later rows. */
    public Preprocessing scaled() {
        if (newLabels().equals(later.labelNames()) || !rescaledLabels().isEmpty()) {
            return later;
        }
        List<Label> labels = later.task().labels().stream()
                .map(label -> source(label.name()).map(label::scaledLike).orElse(label))
                .toList();
        Preprocessing scaled = later.with(later.task().rescaled(labels::get));
        return earlier.offset().map(scaled::withOffset).orElse(scaled);
    }

    /** Returns a name for each output of the earlier network. */
    public List<String> earlierOutputs() {
        return earlier.task().outputKeys(LabelMatch::name);
    }

    /** Returns for each later output the name of the earlier one that it continues, or another name if there is none. */
    public List<String> laterOutputs() {
        return later.task()
                .outputKeys((label, level) -> source(label)
                        .map(known -> name(known.name(), nearest(level)))
                        .orElse(""));
    }

    private double nearest(double level) {
        return Collections.min(earlier.task().levels(), Comparator.comparingDouble(known -> Math.abs(known - level)));
    }

    private static String name(String label, double level) {
        return level + " " + label;
    }
}
