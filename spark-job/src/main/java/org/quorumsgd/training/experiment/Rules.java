package org.quorumsgd.training.experiment;

import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.AgentRules;
import org.quorumsgd.agent.Groups;
import org.quorumsgd.agent.WeightDecay;
import org.quorumsgd.algorithm.SynchronousRule;
import org.quorumsgd.backend.python.PythonOptimiser;
import org.quorumsgd.compress.Compression;
import org.quorumsgd.compress.Quantizer;
import org.quorumsgd.config.BatchNormEvaluation;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.GroupVariant;
import org.quorumsgd.config.KeptModel;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.OptimiserName;
import org.quorumsgd.config.ScheduleName;
import org.quorumsgd.ensemble.AgentLearningRates;
import org.quorumsgd.ensemble.Judging;
import org.quorumsgd.ensemble.QuorumRules;
import org.quorumsgd.ensemble.Reporting;
import org.quorumsgd.ensemble.SuccessMeasure;
import org.quorumsgd.optimise.Adam;
import org.quorumsgd.optimise.GradientClip;
import org.quorumsgd.optimise.HeavyBall;
import org.quorumsgd.optimise.Nesterov;
import org.quorumsgd.optimise.Optimiser;
import org.quorumsgd.optimise.Sgd;
import org.quorumsgd.quorum.Averaging;
import org.quorumsgd.quorum.ExponentialAveraging;
import org.quorumsgd.quorum.Merging;
import org.quorumsgd.quorum.NoAveraging;
import org.quorumsgd.quorum.PolynomialAveraging;
import org.quorumsgd.schedule.ConstantSchedule;
import org.quorumsgd.schedule.Delay;
import org.quorumsgd.schedule.Pacing;
import org.quorumsgd.schedule.Plateau;
import org.quorumsgd.schedule.ReduceOnPlateau;
import org.quorumsgd.schedule.Schedule;
import org.quorumsgd.selection.SelectionRules;
import org.quorumsgd.training.workload.RunLength;

/** The algorithm that a configuration names. */
final class Rules {
    private Rules() {}

    static AgentRules agentRules(Configuration configuration, RunLength length) {
        return new AgentRules(
                optimiser(configuration),
                Schedules.learningRate(configuration, length),
                configuration
                        .value(Keys.GRADIENT_CLIP_NORM)
                        .map(GradientClip::new)
                        .orElse(GradientClip.NONE),
                configuration.value(Keys.OPTIMISER_NAME) == OptimiserName.ADAMW
                        ? new WeightDecay(configuration.value(Keys.OPTIMISER_WEIGHT_DECAY))
                        : WeightDecay.NONE,
                new Compression(quantizer(configuration), configuration.value(Keys.EXCHANGE_TOP_K)));
    }

    private static Quantizer quantizer(Configuration configuration) {
        return switch (configuration.value(Keys.EXCHANGE_PRECISION)) {
            case FLOAT32 -> Quantizer.FLOAT32;
            case BFLOAT16 -> Quantizer.BFLOAT16;
            case INT8 -> Quantizer.INT8;
        };
    }

    static QuorumRules quorumRules(
            Configuration configuration, RunLength length, Schedule rate, @Nullable ReduceOnPlateau scheduler) {
        SynchronousRule rule = SynchronousRule.of(configuration);
        return new QuorumRules(
                rule.gains(
                        rule.hasGain() ? Schedules.gain(configuration, length) : new ConstantSchedule(0),
                        length::steps),
                rule.hasGain() ? configuration.value(Keys.COUPLING_VELOCITY_GAIN) : 0,
                configuration.value(Keys.COUPLING_BETA_LIMIT).orElse(Double.POSITIVE_INFINITY),
                rule,
                new AgentLearningRates(multipliers(configuration), plateau(configuration), scheduler),
                judging(configuration, length),
                reporting(configuration, length),
                new Groups(configuration.value(Keys.GROUPS)),
                pacing(configuration, length, rate),
                Merging.MEAN,
                Delay.NONE,
                false);
    }

    private static List<Double> multipliers(Configuration configuration) {
        List<Double> given = configuration.value(Keys.LEARNING_RATE_MULTIPLIERS);
        List<GroupVariant> variants = GroupVariant.of(configuration);
        return variants.isEmpty() || !given.isEmpty()
                ? given
                : IntStream.range(0, configuration.value(Keys.AGENTS))
                        .mapToObj(agent -> variants.get(agent % variants.size()).rate())
                        .toList();
    }

    private static @Nullable Pacing pacing(Configuration configuration, RunLength length, Schedule rate) {
        return switch (configuration.value(Keys.COUPLING_PERIOD_RULE)) {
            case FIXED, STEERED, STEERED_FIXED -> null;
            case QUADRATIC -> Pacing.quadratic(rate, length.planned(configuration), length.localSteps());
            case SPREAD -> Pacing.bySpread(rate, length.planned(configuration), length.localSteps());
        };
    }

    private static @Nullable Plateau plateau(Configuration configuration) {
        if (configuration.value(Keys.LEARNING_RATE_SCHEDULE) != ScheduleName.PLATEAU) {
            return null;
        }
        double epochs = configuration.value(Keys.LEARNING_RATE_PLATEAU_EPOCHS);
        int evaluations = (int) Math.ceil(epochs / configuration.value(Keys.EVALUATION_AGENTS_EVERY_EPOCHS));
        return new Plateau(
                configuration.value(Keys.LEARNING_RATE_PLATEAU_DIVISORS),
                evaluations,
                configuration.value(Keys.LEARNING_RATE_PLATEAU_TOLERANCE));
    }

    static SelectionRules selection(Configuration configuration) {
        return new SelectionRules(
                configuration.value(Keys.SELECTION_KEEP) == KeptModel.BEST
                        ? configuration.value(Keys.SELECTION_MODELS)
                        : 0,
                configuration.value(Keys.SELECTION_PATIENCE).orElse(0),
                configuration.value(Keys.SELECTION_MIN_IMPROVEMENT));
    }

    private static Judging judging(Configuration configuration, RunLength length) {
        if (!configuration.evaluatesAgents()) {
            return Judging.NEVER;
        }
        SuccessMeasure success = switch (configuration.value(Keys.STATE_MEASURE)) {
            case VALIDATION_LOSS -> (report, validation) -> validation.meanLoss();
            case VALIDATION_ERROR -> (report, validation) -> validation.errorRate();
            case TRAIN_LOSS -> (report, validation) -> report.trainLoss();
        };
        return new Judging(
                length.steps(configuration.value(Keys.EVALUATION_AGENTS_EVERY_EPOCHS)),
                configuration.rule().judgesAgents(),
                success);
    }

    static Reporting reporting(Configuration configuration, RunLength length) {
        Averaging averaging = switch (configuration.value(Keys.QUORUM_AVERAGE)) {
            case NONE -> new NoAveraging();
            case EXPONENTIAL -> new ExponentialAveraging(configuration.value(Keys.QUORUM_AVERAGE_WEIGHT));
            case POLYAK -> PolynomialAveraging.POLYAK;
            case RECENT ->
                configuration.rule().takesMomentum() ? PolynomialAveraging.LATEST : PolynomialAveraging.RECENT;
        };
        double fromEpoch = configuration.value(Keys.QUORUM_AVERAGE_FROM_EPOCH);
        return new Reporting(
                switch (configuration.value(Keys.QUORUM_REPORTED)) {
                    case QUORUM -> Reporting.Source.QUORUM;
                    case CENTRE -> Reporting.Source.CENTRE;
                },
                averaging,
                fromEpoch > 0 ? length.steps(fromEpoch) : 0,
                configuration.value(Keys.MODEL_BATCH_NORM_EVALUATION) == BatchNormEvaluation.RECALIBRATED
                        ? Reporting.Statistics.RECALIBRATED
                        : Reporting.Statistics.MEAN_OF_AGENTS);
    }

    private static Optimiser optimiser(Configuration configuration) {
        double momentum = configuration.value(Keys.OPTIMISER_MOMENTUM);
        return switch (configuration.value(Keys.OPTIMISER_NAME)) {
            case SGD -> new Sgd();
            case PYTHON -> new PythonOptimiser();
            case HEAVY_BALL -> new HeavyBall(momentum);
            case NESTEROV -> new Nesterov(momentum);
            case ADAM, ADAMW ->
                new Adam(
                        momentum,
                        configuration.value(Keys.OPTIMISER_BETA2),
                        configuration.value(Keys.OPTIMISER_EPSILON));
        };
    }
}
