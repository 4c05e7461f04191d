package org.quorumsgd.run;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

/**
 * What a run has spent its wall time on since it began or last resumed, in seconds. The parts add up to the total.
 *
 * @param start until the first step: reading and partitioning the data, the trial, and loading the agents
 * @param steps those of each round's slowest agent; all of the rounds in an asynchronous run
 * @param waitingForData the time in which steps waited for a PyTorch model's {@code prepare}
 * @param exchanges the rest of the rounds, with their logging
 * @param checkpoints as far as they stop the steps
 * @param delivery saving, verifying and finally evaluating the model
 * @param earlier the time of the rounds before the resumption, which is no part of the total; null if there are none
 */
public record TimeParts(
        double total,
        double start,
        double steps,
        double waitingForData,
        double exchanges,
        double evaluation,
        double checkpoints,
        double delivery,

        @JsonProperty @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
        Double earlier) {}
