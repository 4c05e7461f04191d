package org.quorumsgd.training.delivery;

import java.util.List;
import java.util.stream.Stream;

/**
 * What speaks against delivering a model.
 *
 * @param reasons why it must not be delivered; empty if it may
 */
public record Objections(List<String> reasons, List<String> warnings) {
    public static final Objections NONE = new Objections(List.of(), List.of());

    public static Objections of(String text, boolean refuses) {
        return refuses ? new Objections(List.of(text), List.of()) : new Objections(List.of(), List.of(text));
    }

    public Objections and(Objections others) {
        return new Objections(
                Stream.concat(reasons.stream(), others.reasons.stream()).toList(),
                Stream.concat(warnings.stream(), others.warnings.stream()).toList());
    }
}
