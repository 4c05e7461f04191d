package org.quorumsgd.config;

/** How libtorch lays out images in memory. The layouts round differently. */
public enum TensorLayout implements Choice {
    /** The channels of a pixel lie side by side, which is faster. */
    CHANNELS_LAST,
    /** The same except for networks on grey images, as for runs whose manifest lacks {@code model.tensor-layout}. */
    BASIC
}
