package org.quorumsgd.asynchronous;

import java.util.List;
import org.quorumsgd.agent.AgentReport;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.Split;
import org.quorumsgd.ensemble.Asynchrony;
import org.quorumsgd.ensemble.ReportedModel;
import org.quorumsgd.ensemble.RoundRecord;
import org.quorumsgd.ensemble.TrainingLoop;
import org.quorumsgd.measure.Synchronization;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Vector;

/** A loop whose agents end their works in the order of a {@link Clock}. It counts these works into rounds. */
public abstract class ClockedLoop implements TrainingLoop {
    private final int stepsPerRound;
    private int rounds;
    private boolean betweenRounds = true;
    private double lossSum;
    private double gradientNormSum;

    /** @param rounds those that are done */
    protected ClockedLoop(int stepsPerRound, int rounds) {
        this.stepsPerRound = stepsPerRound;
        this.rounds = rounds;
    }

    protected abstract ReportedModel reportedModel();

    protected final void beginRound() {
        betweenRounds = false;
        lossSum = 0;
        gradientNormSum = 0;
    }

    /** Counts a work that has ended in this round. */
    protected final void count(AgentReport report) {
        lossSum += report.trainLoss();
        gradientNormSum += report.gradientNorm();
    }

    /**
     * Ends the round, after {@link #quorum} has moved.
     *
     * @param newest each agent's last report
     * @param centre the mean of their positions
     * @param source the newest value of what is reported or averaged
     */
    protected final RoundRecord endRound(
            List<Double> learningRates,
            List<Double> gains,
            List<AgentReport> newest,
            HeapVector centre,
            Vector source,
            Asynchrony asynchrony) {
        rounds++;
        reportedModel().next(source, newest, step());
        betweenRounds = true;
        int works = asynchrony.commits().size();
        return new RoundRecord(
                rounds - 1,
                step(),
                learningRates,
                gains.stream().mapToDouble(Double::doubleValue).average().orElse(0),
                gains,
                lossSum / works,
                gradientNormSum / works,
                Synchronization.of(
                        newest.stream().map(AgentReport::positionVector).toList(), centre, quorum()),
                centre,
                Double.NaN,
                newest,
                List.of(),
                asynchrony);
    }

    protected final void requireBetweenRounds() {
        if (!betweenRounds) {
            throw new IllegalStateException("a round has begun and not ended");
        }
    }

    @Override
    public final EvaluationSums evaluate(Split split) {
        return reportedModel().on(split);
    }

    @Override
    public final Model reported() {
        return reportedModel().model();
    }

    @Override
    public final int rounds() {
        return rounds;
    }

    /** The mean over the agents of their local steps. */
    @Override
    public final long step() {
        return (long) rounds * stepsPerRound;
    }
}
