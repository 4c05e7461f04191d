package org.quorumsgd.dl4j;

import java.util.List;

/** The widths of the preset boffi-cnn. */
public record BoffiCnn(List<Integer> channels, int fullyConnected, Normalization normalization) {
    /** The defaults. */
    public static final BoffiCnn LIKELY = new BoffiCnn(List.of(64, 128, 64), 256, Normalization.BATCH);

    /** What follows each pooling. */
    public enum Normalization {
        NONE,
        BATCH
    }
}
