package org.quorumsgd.dl4j.spark;

import java.util.List;
import java.util.stream.Stream;
import org.deeplearning4j.nn.conf.layers.BatchNormalization;
import org.nd4j.linalg.learning.config.IUpdater;
import org.quorumsgd.agent.Groups;
import org.quorumsgd.algorithm.Stepping;
import org.quorumsgd.algorithm.SynchronousRule;
import org.quorumsgd.config.Algorithm;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Setting;
import org.quorumsgd.coupling.EqualGains;
import org.quorumsgd.dl4j.StepCounts;
import org.quorumsgd.dl4j.TrainableNetwork;
import org.quorumsgd.dl4j.Updaters;
import org.quorumsgd.ensemble.AgentLearningRates;
import org.quorumsgd.ensemble.Judging;
import org.quorumsgd.ensemble.QuorumRules;
import org.quorumsgd.ensemble.Reporting;
import org.quorumsgd.quorum.Merging;
import org.quorumsgd.quorum.NoAveraging;
import org.quorumsgd.quorum.PolynomialAveraging;
import org.quorumsgd.schedule.ConstantSchedule;
import org.quorumsgd.schedule.Delay;
import org.quorumsgd.schedule.RoundRule;
import org.quorumsgd.schedule.Steering;

/** The driver's side of {@code spectral} for a training master. */
final class SpectralRules {
    private SpectralRules() {}

    /** @param firstRate that with which the agents have begun */
    static QuorumRules of(TrainableNetwork network, int agents, int period, StepCounts counts, double firstRate) {
        Configuration configuration = ConfigurationLoader.partial(
                List.of(Setting.of(Keys.ALGORITHM, Algorithm.SPECTRAL), Setting.of(Keys.COUPLING_PERIOD, period)));
        SynchronousRule rule = SynchronousRule.of(configuration);
        IUpdater any = Updaters.of(network).keySet().iterator().next();
        Stepping stepping = new Stepping(Updaters.isAdaptive(any), false, Updaters.momentumGain(any), 1, false);
        RoundRule steering = rule.steer(new Steering(Integer.MAX_VALUE, period, agents, 0), configuration, stepping);
        // Running statistics do not suit an average of the parameters.
        boolean hasBatchNorm =
                Stream.of(network.layers()).anyMatch(layer -> layer.conf().getLayer() instanceof BatchNormalization);
        return new QuorumRules(
                new EqualGains(new ConstantSchedule(0)),
                0,
                Double.POSITIVE_INFINITY,
                rule,
                AgentLearningRates.SAME,
                Judging.NEVER,
                new Reporting(
                        Reporting.Source.CENTRE,
                        hasBatchNorm ? new NoAveraging() : PolynomialAveraging.LATEST,
                        0,
                        Reporting.Statistics.MEAN_OF_AGENTS),
                Groups.ONE,
                new EpochRounds(steering, counts, firstRate),
                stepping.isAdaptive() ? network.merging() : Merging.MEAN,
                Delay.NONE,
                true);
    }
}
