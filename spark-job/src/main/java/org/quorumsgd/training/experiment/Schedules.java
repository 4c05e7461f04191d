package org.quorumsgd.training.experiment;

import java.util.Optional;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Key;
import org.quorumsgd.config.Keys;
import org.quorumsgd.schedule.ConstantSchedule;
import org.quorumsgd.schedule.CosineSchedule;
import org.quorumsgd.schedule.ExponentialSchedule;
import org.quorumsgd.schedule.InverseTimeSchedule;
import org.quorumsgd.schedule.LinearSchedule;
import org.quorumsgd.schedule.Schedule;
import org.quorumsgd.schedule.StepSchedule;
import org.quorumsgd.schedule.WarmUp;
import org.quorumsgd.training.workload.RunLength;

/** The schedules that a configuration names, in a run of some length. */
public final class Schedules {
    private Schedules() {}

    public static Schedule gain(Configuration configuration, RunLength length) {
        double initial = configuration.value(Keys.COUPLING_GAIN);
        return switch (configuration.value(Keys.COUPLING_SCHEDULE)) {
            case CONSTANT -> new ConstantSchedule(initial);
            case LINEAR ->
                new LinearSchedule(
                        initial,
                        required(configuration, Keys.COUPLING_FINAL_GAIN),
                        length.steps(required(configuration, Keys.COUPLING_OVER_EPOCHS)));
            case EXPONENTIAL ->
                new ExponentialSchedule(
                        initial,
                        required(configuration, Keys.COUPLING_FINAL_GAIN),
                        length.steps(required(configuration, Keys.COUPLING_OVER_EPOCHS)));
        };
    }

    public static Schedule learningRate(Configuration configuration, RunLength length) {
        double initial = configuration.value(Keys.LEARNING_RATE_INITIAL);
        double floor = configuration.value(Keys.LEARNING_RATE_FLOOR);
        Schedule schedule = switch (configuration.value(Keys.LEARNING_RATE_SCHEDULE)) {
            // What plateau divides is each agent's own, so no function of the step alone.
            case CONSTANT, PLATEAU -> new ConstantSchedule(initial);
            case STEP ->
                new StepSchedule(
                        initial,
                        required(configuration, Keys.LEARNING_RATE_FACTOR),
                        length.steps(required(configuration, Keys.LEARNING_RATE_EVERY_EPOCHS)),
                        floor);
            case COSINE ->
                new CosineSchedule(
                        initial, floor, length.steps(required(configuration, Keys.LEARNING_RATE_OVER_EPOCHS)));
            case INVERSE_TIME ->
                new InverseTimeSchedule(
                        initial,
                        required(configuration, Keys.LEARNING_RATE_DECAY) * length.epochs(1),
                        configuration.value(Keys.LEARNING_RATE_POWER));
        };
        double warmUp = configuration.value(Keys.LEARNING_RATE_WARM_UP_EPOCHS);
        return warmUp > 0 ? new WarmUp(schedule, length.steps(warmUp)) : schedule;
    }

    private static <T> T required(Configuration configuration, Key<Optional<T>> key) {
        return configuration
                .value(key)
                .orElseThrow(() -> InvalidInputException.of("Invalid " + key.name() + ": none (expected a value)"));
    }
}
