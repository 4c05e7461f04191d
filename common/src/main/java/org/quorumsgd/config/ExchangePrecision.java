package org.quorumsgd.config;

/** The numbers in which agents tell their positions. */
public enum ExchangePrecision implements Choice {
    FLOAT32,
    BFLOAT16,
    INT8
}
