package org.quorumsgd.dl4j.spark;

import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.nd4j.linalg.learning.config.IUpdater;
import org.nd4j.linalg.learning.config.Nesterovs;
import org.nd4j.linalg.learning.config.NoOp;
import org.nd4j.linalg.learning.config.Sgd;
import org.nd4j.linalg.schedule.FixedSchedule;
import org.nd4j.linalg.schedule.ISchedule;
import org.quorumsgd.agent.AgentRules;
import org.quorumsgd.config.Algorithm;
import org.quorumsgd.config.Problems;
import org.quorumsgd.coupling.EqualGains;
import org.quorumsgd.dl4j.StepCounts;
import org.quorumsgd.dl4j.TrainableCheck;
import org.quorumsgd.dl4j.TrainableNetwork;
import org.quorumsgd.dl4j.Updaters;
import org.quorumsgd.engine.NextGradient;
import org.quorumsgd.ensemble.QuorumRules;
import org.quorumsgd.optimise.HeavyBall;
import org.quorumsgd.optimise.Nesterov;
import org.quorumsgd.optimise.Optimiser;
import org.quorumsgd.quorum.InstantMean;
import org.quorumsgd.quorum.LowPassFilter;
import org.quorumsgd.schedule.ConstantSchedule;

/**
 * Algorithm and update rule, from the settings and, where they are silent, from the network. Agents of a network with one {@code Sgd} or
 * {@code Nesterovs} and a plain gradient have Quorum's own rule, except in {@code spectral}; with anything else the network's updater moves them, unless the builder
 * says how.
 */
final class TrainingRules {
    /** The share of its way to the quorum that an exchange takes an agent whose updater's learning rate says nothing of distances. */
    private static final double USUAL_SHARE = 0.1;

    private static final int PERIOD_OF_SPECTRAL = 5;

    private final MasterSettings settings;
    private final TrainableNetwork network;
    private final int agents;
    private final Algorithm algorithm;
    private final boolean updated;
    private final @Nullable ISchedule given;
    private final IUpdater learningRate;
    private final double momentum;

    /** Refuses, all at once, what of the network Quorum cannot do. */
    TrainingRules(MasterSettings settings, TrainableNetwork network, int agents) {
        this.settings = settings;
        this.network = network;
        this.agents = agents;
        Map<IUpdater, String> updaters = Updaters.of(network);
        // A layer may be frozen by a rate of 0.
        IUpdater first = updaters.keySet().stream()
                .min(Comparator.comparing(each -> !(each.hasLearningRate() && each.getLearningRate(1, 1) > 0)))
                .orElseGet(NoOp::new);
        boolean known = updaters.size() == 1 && Updaters.isSgd(first);
        boolean suitsSpectral = Updaters.canDropMomentum(updaters.keySet());
        boolean isOpen = settings.gain == null && settings.momentum == null && agents > 1;
        algorithm = Objects.requireNonNullElse(
                settings.algorithm, isOpen && suitsSpectral ? Algorithm.SPECTRAL : Algorithm.QSGD);
        updated = settings.momentum == null && (isSpectral() || !(known && TrainableCheck.isPlain(network)));
        given = settings.learningRate == null
                ? settings.learningRateSchedule
                : new FixedSchedule(settings.learningRate);
        Problems problems = new Problems();
        TrainableCheck.check(network, updated, problems);
        String all = updaters.entrySet().stream()
                .map(entry -> entry.getKey() + " of " + entry.getValue())
                .collect(Collectors.joining(", "));
        if (settings.momentum != null && given == null && !known) {
            problems.invalid(
                    "updater",
                    all,
                    "one Sgd or Nesterovs with constant momentum for all layers, or a learningRate beside the builder's momentum");
        }
        if (isSpectral() && !suitsSpectral) {
            problems.invalid(
                    "updater",
                    all,
                    "for SPECTRAL one constant momentum, and either Sgd and Nesterovs or Adam, AdaMax, AMSGrad, Nadam, RmsProp and AdaGrad");
        }
        problems.throwIfAny();
        learningRate = given != null ? new Sgd(given) : first.hasLearningRate() ? first : new Sgd(1);
        momentum = settings.momentum != null
                ? settings.momentum
                : first instanceof Nesterovs nesterovs ? nesterovs.getMomentum() : 0;
    }

    /** Whether the network's own updater moves the agents. */
    boolean updated() {
        return updated;
    }

    private boolean isSpectral() {
        return algorithm == Algorithm.SPECTRAL;
    }

    /** Returns the most local steps of a round. */
    int period() {
        return Objects.requireNonNullElse(settings.tau, isSpectral() ? PERIOD_OF_SPECTRAL : 1);
    }

    /** Returns the rounds of a fit. */
    long rounds(int stepsAnEpoch) {
        long epochs = settings.epochsPerFit;
        return isSpectral() ? epochs * (1 + (stepsAnEpoch - 1) / period()) : 1 + (epochs * stepsAnEpoch - 1) / period();
    }

    NextGradient nextGradient() {
        return algorithm.beginsAtQuorum() ? NextGradient.WHEN_ASKED : NextGradient.EARLY;
    }

    /** How agents build the network. */
    TrainableNetwork.Recipe recipe() {
        TrainableNetwork.Recipe own =
                updated && given != null ? network.recipe().with(given) : network.recipe();
        return isSpectral() ? own.withoutMomentum() : own;
    }

    double firstRate() {
        return learningRate.getLearningRate(0, 0);
    }

    /** @param firstRate that of the fit with which the agents have begun, because a program may lower it between fits */
    QuorumRules quorumRules(StepCounts counts, double firstRate) {
        if (isSpectral()) {
            return SpectralRules.of(network, agents, period(), counts, firstRate);
        }
        return QuorumRules.of(
                new EqualGains(new ConstantSchedule(algorithm.hasGain() ? gain(counts) : 0)),
                algorithm == Algorithm.EASGD ? new LowPassFilter() : new InstantMean());
    }

    private double gain(StepCounts counts) {
        if (settings.gain != null) {
            return settings.gain;
        }
        double rate = learningRate.getLearningRate(counts.iteration(), counts.epoch());
        return updated && rate > 0 ? USUAL_SHARE / rate : 1;
    }

    /** How agents move. */
    AgentRules agentRules(StepCounts counts) {
        NetworkSchedule schedule = new NetworkSchedule(learningRate, counts);
        return new AgentRules(updated ? new UpdaterStep(schedule) : ownOptimiser(), schedule);
    }

    private Optimiser ownOptimiser() {
        if (momentum == 0) {
            return new org.quorumsgd.optimise.Sgd();
        }
        return settings.heavyBall ? new HeavyBall(momentum) : new Nesterov(momentum);
    }
}
