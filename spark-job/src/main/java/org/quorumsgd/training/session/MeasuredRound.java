package org.quorumsgd.training.session;

import java.util.OptionalDouble;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.AgentReport;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.ensemble.GradientMeasures;
import org.quorumsgd.ensemble.RoundRecord;
import org.quorumsgd.training.workload.RunLength;

/**
 * A finished round with its times and, where the quorum model was judged after it, the verdicts; otherwise those are
 * {@link EvaluationSums#ZERO}, whose means are NaN, not measured.
 *
 * @param epoch passes over the training split so far
 * @param wallSeconds since the run began
 * @param roundSeconds wall time of this round, without any evaluation
 * @param slots how many agents can compute at a time, unless executors have joined since
 * @param length of the run
 * @param pull the factor of its outer step, unless the period is fixed
 * @param rateFactor the factor on the learning rate, if it is steered
 * @param detail where the round is logged, otherwise null
 * @param gradients where the probe batch was used, otherwise null
 */
record MeasuredRound(
        RoundRecord record,
        double epoch,
        double wallSeconds,
        double roundSeconds,
        int slots,
        RunLength length,
        int localSteps,
        OptionalDouble pull,
        OptionalDouble rateFactor,
        OptionalDouble usefulAgents,
        EvaluationSums validation,
        EvaluationSums test,
        @Nullable RoundDetail detail,
        @Nullable GradientMeasures gradients) {

    /** The round without what is as long as the model. */
    MeasuredRound withoutVectors() {
        return new MeasuredRound(
                record.withoutVectors(),
                epoch,
                wallSeconds,
                roundSeconds,
                slots,
                length,
                localSteps,
                pull,
                rateFactor,
                usefulAgents,
                validation,
                test,
                detail,
                gradients);
    }

    /** Compute time of the slowest agent; NaN where agents go in their own time, and none computes just in this round. */
    double slowestAgentSeconds() {
        return record.asynchrony() != null
                ? Double.NaN
                : record.reports().stream()
                        .mapToDouble(AgentReport::seconds)
                        .max()
                        .orElse(Double.NaN);
    }

    /** Returns the round's wall time beyond the agents' compute time, which adds up where they take turns in a slot. It is NaN in asynchronous runs. */
    double overheadSeconds() {
        long executors = record.reports().stream()
                .map(report -> report.place().executor())
                .distinct()
                .count();
        double inTurns =
                record.reports().stream().mapToDouble(AgentReport::seconds).sum() / Math.max(slots, executors);
        return Math.max(0, roundSeconds - Math.max(slowestAgentSeconds(), inTurns));
    }

    /** eta / (b p), the mean learning rate over the images of one step of all agents. */
    double noiseScale() {
        return record.learningRate() / length.imagesPerStep();
    }

    long examples() {
        return length.imagesPerStep() * localSteps();
    }

    double imagesPerSecond() {
        return examples() / roundSeconds;
    }
}
