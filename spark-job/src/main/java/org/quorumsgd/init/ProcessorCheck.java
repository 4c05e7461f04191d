package org.quorumsgd.init;

import org.quorumsgd.config.ModelPreset;
import org.quorumsgd.preflight.Processor;

/** Finds out what a preset computes on if Spark grants GPUs. It may warn or throw, and may be asked repeatedly. */
@FunctionalInterface
public interface ProcessorCheck {
    Processor check(ModelPreset preset);
}
