package org.quorumsgd.training.workload;

import java.util.Optional;
import org.quorumsgd.backend.python.Scheduler;
import org.quorumsgd.backend.python.Trial;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.OptimiserName;
import org.quorumsgd.schedule.Schedule;

/**
 * What the coupling has to know of a model's own optimiser and scheduler.
 *
 * @param hasAdaptiveRate whether it is adaptive, and has a rate that may be raised
 * @param findsOwnRate whether it finds its step length itself, which is assumed if its rate is 1 or missing, except for SGD
 * @param momentumGain the factor by which its momentum lengthens its steps
 * @param stateFloats the length of its state
 * @param rateFactor what the scheduler multiplies the learning rate by
 * @param onPlateau the scheduler, if it reacts to evaluations
 */
public record OwnOptimiser(
        boolean hasAdaptiveRate,
        boolean findsOwnRate,
        double momentumGain,
        long stateFloats,
        Optional<Schedule> rateFactor,
        Optional<PlateauScheduler> onPlateau) {
    /** That of a model which one of Quorum's optimisers trains. */
    static final OwnOptimiser NONE = new OwnOptimiser(false, false, 1, 0, Optional.empty(), Optional.empty());

    static boolean isUsed(Configuration configuration) {
        return configuration.value(Keys.OPTIMISER_NAME) == OptimiserName.PYTHON;
    }

    static OwnOptimiser of(Configuration configuration, Trial trial, Scheduler scheduler, long validationRows) {
        if (!isUsed(configuration)) {
            return NONE;
        }
        Trial.Findings findings = trial.findings();
        boolean isSgd = !findings.traits().adaptive() && findings.traits().momentumGain() != null;
        // The trial also reports 1 for an optimiser without a rate.
        boolean findsOwnRate = !isSgd && findings.learningRate() == 1;
        Double gain = scheduler.exists()
                ? scheduler.momentumGain()
                : findings.traits().momentumGain();
        return new OwnOptimiser(
                findings.traits().adaptive() && !findsOwnRate,
                findsOwnRate,
                gain == null ? 1 : gain,
                trial.size().optimiserFloatsIn(configuration),
                scheduler.exists() ? Optional.of(scheduler) : Optional.empty(),
                Optional.ofNullable(scheduler.onPlateau())
                        .map(own -> PlateauScheduler.of(own, configuration, findings.metricNames(), validationRows)));
    }
}
