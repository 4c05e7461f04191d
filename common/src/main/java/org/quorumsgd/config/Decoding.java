package org.quorumsgd.config;

/** How image files are found and decoded. */
public enum Decoding implements Choice {
    /** As a viewer shows them: upright, on a background and with all their bits. Files are found by their content too. */
    VIEWER,
    /** Without orientation and transparency and with 8 bits, as for runs whose manifest lacks {@code data.decoding}. */
    BASIC
}
