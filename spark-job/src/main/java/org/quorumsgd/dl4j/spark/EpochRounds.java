package org.quorumsgd.dl4j.spark;

import org.quorumsgd.dl4j.StepCounts;
import org.quorumsgd.schedule.Pace;
import org.quorumsgd.schedule.RoundRule;

/**
 * Steered rounds for a program that may fit again at any time. They end with each epoch and know no length of the run, so two fits are one fit of two epochs.
 *
 * @param steering of the learning rate, for a schedule whose peak is 1
 * @param firstRate stands for the peak, which is not known before the end
 */
record EpochRounds(RoundRule steering, StepCounts counts, double firstRate) implements RoundRule {
    @Override
    public Round decide(int rounds, Pace pace) {
        Round longest = steering.decide(rounds, pace);
        double rest = counts.stepsAnEpoch() - (pace.step() - counts.firstStep()) % counts.stepsAnEpoch();
        int steps = (int) Math.ceil(rest / Math.ceil(rest / longest.steps()));
        return new Round(steps, longest.pull(), true, longest.rateFactor(), longest.couplingRate());
    }

    @Override
    public Pace afterSteps(Pace pace, int rounds, int steps, double[] losses) {
        return steering.afterSteps(pace, rounds, steps, losses);
    }

    @Override
    public Pace afterExchange(Pace pace, int steps, double spread, double centreNorm, double rate) {
        return steering.afterExchange(pace, steps, spread, centreNorm, rate < firstRate ? rate / firstRate : 1);
    }

    @Override
    public boolean steersRate() {
        return true;
    }
}
