package org.quorumsgd.training.workload;

import java.util.List;
import java.util.Optional;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.PeriodRule;
import org.quorumsgd.schedule.GainSteering;
import org.quorumsgd.schedule.Period;
import org.quorumsgd.schedule.Steering;

/**
 * Arithmetic between rounds, steps and epochs. In one epoch the agents together draw as many images as the training split
 * holds; one step draws p b of them (or the sum of the agents' batch sizes), one round tau times as many.
 *
 * @param trainingImages images of the training split
 * @param imagesPerStep p b
 * @param period of exchanges
 */
public record RunLength(long trainingImages, long imagesPerStep, Period period) {
    /** With rounds that are all alike. */
    public RunLength(long trainingImages, long imagesPerStep, int localSteps) {
        this(trainingImages, imagesPerStep, Period.of(localSteps));
    }

    public static RunLength of(Configuration configuration, long trainingImages) {
        int localSteps = configuration.value(Keys.COUPLING_PERIOD);
        RunLength alike = new RunLength(trainingImages, imagesPerStep(configuration), localSteps);
        double fromEpoch = configuration.value(Keys.COUPLING_PERIOD_FROM_EPOCH);
        long singleSteps = fromEpoch == 0 ? 0 : alike.steps(fromEpoch);
        return new RunLength(
                trainingImages,
                alike.imagesPerStep,
                new Period(localSteps, singleSteps, configuration.value(Keys.COUPLING_EVERY_ROUNDS)));
    }

    private static long imagesPerStep(Configuration configuration) {
        List<Integer> batchSizes = configuration.value(Keys.BATCH_SIZES);
        return batchSizes.isEmpty()
                ? (long) configuration.value(Keys.AGENTS) * configuration.value(Keys.BATCH_SIZE)
                : batchSizes.stream().mapToLong(Integer::longValue).sum();
    }

    /** Rounds that cover so many epochs, at least 1. */
    long rounds(double epochs) {
        return Math.max(1, period.rounds(covering(epochs)));
    }

    private long covering(double epochs) {
        return (long) Math.ceil(epochs * trainingImages / imagesPerStep - 1e-9);
    }

    /** Returns the rule of a steered run. */
    public Optional<Steering> steering(Configuration configuration) {
        PeriodRule rule = configuration.value(Keys.COUPLING_PERIOD_RULE);
        if (!rule.isSteered()) {
            return Optional.empty();
        }
        Steering steering = new Steering(
                Math.max(1, covering(configuration.value(Keys.EPOCHS))),
                localSteps(),
                configuration.value(Keys.AGENTS));
        if (rule == PeriodRule.STEERED_FIXED) {
            return Optional.of(steering.within(0));
        }
        if (configuration.steersGain()) {
            return Optional.of(GainSteering.limited(steering));
        }
        return Optional.of(steering.withFewRounds());
    }

    /**
     * Returns the rounds by which evaluations and the rungs of a batch are scheduled. Those of a steered run may be much shorter than its period,
     * so it counts the whole periods in its steps.
     */
    public long scheduledRounds(Configuration configuration, long rounds, long steps) {
        return configuration.value(Keys.COUPLING_PERIOD_RULE) == PeriodRule.STEERED ? steps / localSteps() : rounds;
    }

    /** Returns the local steps of the whole run. */
    public long plannedSteps(Configuration configuration) {
        return steering(configuration).map(Steering::steps).orElseGet(() -> period.steps(planned(configuration)));
    }

    /** Steps nearest to so many epochs, at least 1. */
    public long steps(double epochs) {
        return Math.max(1, Math.round(epochs * trainingImages / imagesPerStep));
    }

    public double epochs(long steps) {
        return (double) steps * imagesPerStep / trainingImages;
    }

    /** The first round from this one on in which a period of so many steps ends, counted from 1. */
    public long firstPeriodEnd(long round, long everySteps) {
        long periods = period.steps(round - 1) / everySteps + 1;
        return period.rounds(periods * everySteps);
    }

    /** tau, which later rounds have where the first ones have 1. */
    public int localSteps() {
        return period.localSteps();
    }

    /** Of a round of tau steps. */
    public long imagesPerRound() {
        return imagesPerStep * localSteps();
    }

    /** The rounds that the configuration asks for, and those to the next exchange. A steered run may come to have more. */
    public long planned(Configuration configuration) {
        Optional<Steering> steering = steering(configuration);
        if (steering.isPresent()) {
            return steering.get().rounds(0, 0, Steering.State.START);
        }
        return period.untilExchange(configuration
                .value(Keys.ROUNDS)
                .map(Integer::longValue)
                .orElseGet(() -> rounds(configuration.value(Keys.EPOCHS))));
    }
}
