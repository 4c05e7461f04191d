package org.quorumsgd.dl4j.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.deeplearning4j.nn.conf.BackpropType;
import org.deeplearning4j.nn.conf.GradientNormalization;
import org.deeplearning4j.nn.conf.constraint.NonNegativeConstraint;
import org.deeplearning4j.nn.conf.inputs.InputType;
import org.deeplearning4j.nn.conf.layers.EmbeddingLayer;
import org.deeplearning4j.nn.multilayer.MultiLayerNetwork;
import org.deeplearning4j.spark.api.RDDTrainingApproach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.nd4j.linalg.learning.config.AdaDelta;
import org.nd4j.linalg.learning.config.Adam;
import org.nd4j.linalg.learning.config.IUpdater;
import org.nd4j.linalg.learning.config.Nesterovs;
import org.nd4j.linalg.learning.config.Sgd;
import org.nd4j.linalg.schedule.ExponentialSchedule;
import org.nd4j.linalg.schedule.ScheduleType;
import org.quorumsgd.agent.AgentRules;
import org.quorumsgd.config.Algorithm;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.dl4j.Dl4jAcceleration;
import org.quorumsgd.dl4j.StepCounts;
import org.quorumsgd.dl4j.TrainableNetwork;
import org.quorumsgd.dl4j.Updaters;
import org.quorumsgd.optimise.HeavyBall;
import org.quorumsgd.optimise.Nesterov;
import org.quorumsgd.quorum.Merging;

@Tag("native")
final class MasterSettingsTest {
    @BeforeAll
    static void enable() {
        Dl4jAcceleration.enable();
    }

    @Test
    void jsonAndYamlGiveTheMasterBack() {
        QuorumTrainingMaster master = new QuorumTrainingMaster.Builder()
                .algorithm(Algorithm.EASGD)
                .agents(5)
                .gain(0.25)
                .tau(3)
                .learningRate(new ExponentialSchedule(ScheduleType.EPOCH, 0.1, 0.9))
                .heavyBall(0.8)
                .seed(9)
                .batchSizePerWorker(7)
                .epochsPerFit(2)
                .rddTrainingApproach(RDDTrainingApproach.Direct)
                .exportDirectory("/somewhere")
                .collectTrainingStats(true)
                .build();
        assertThat(QuorumTrainingMaster.fromJson(master.toJson())).isEqualTo(master);
        assertThat(QuorumTrainingMaster.fromYaml(master.toYaml())).isEqualTo(master);
        assertThat(QuorumTrainingMaster.fromYaml(master.toYaml()).getIsCollectTrainingStats())
                .isTrue();
        QuorumTrainingMaster plain = new QuorumTrainingMaster.Builder().build();
        assertThat(QuorumTrainingMaster.fromJson(plain.toJson()))
                .isEqualTo(plain)
                .isNotEqualTo(master);
    }

    @Test
    void everyWrongSettingIsToldAtOnce() {
        QuorumTrainingMaster.Builder wrong = new QuorumTrainingMaster.Builder()
                .agents(0)
                .tau(0)
                .gain(Double.NaN)
                .learningRate(-1)
                .momentum(1)
                .batchSizePerWorker(0)
                .epochsPerFit(0)
                .algorithm(Algorithm.SD_QSGD);
        assertThatThrownBy(wrong::build)
                .isInstanceOfSatisfying(
                        InvalidInputException.class,
                        e -> assertThat(e.problems())
                                .containsExactlyInAnyOrder(
                                        "Invalid algorithm: SD_QSGD (expected SPECTRAL, QSGD, EASGD or NONE: a training master has no validation"
                                                + " data to evaluate agents on)",
                                        "Invalid agents: 0 (expected at least 1)",
                                        "Invalid tau: 0 (expected at least 1)",
                                        "Invalid batchSizePerWorker: 0 (expected at least 1)",
                                        "Invalid epochsPerFit: 0 (expected at least 1)",
                                        "Invalid gain: NaN (expected a finite number of at least 0)",
                                        "Invalid learningRate: -1.0 (expected a finite number above 0)",
                                        "Invalid momentum: 1.0 (expected a number of at least 0 and below 1)"));
        assertThatThrownBy(() -> QuorumTrainingMaster.fromYaml("algorithm:"))
                .isInstanceOf(InvalidInputException.class)
                .hasMessageContaining("\"algorithm\"");
        assertThatThrownBy(() -> QuorumTrainingMaster.fromJson("{\"gian\": 1}"))
                .isInstanceOf(InvalidInputException.class)
                .hasMessageContaining("gian");
    }

    @Test
    void theNetworksUpdaterGivesRateAndMomentumUnlessTheBuilderDoes() {
        AgentRules taken = rules(new MasterSettings(), new Nesterovs(0.3, 0.7));
        assertThat(taken.optimiser()).isEqualTo(new Nesterov(0.7));
        assertThat(taken.learningRate().at(5)).isEqualTo(0.3);

        MasterSettings given = new MasterSettings();
        given.learningRate = 0.2;
        assertThat(rules(given, new Nesterovs(0.3, 0.7)).optimiser()).isEqualTo(new Nesterov(0.7));
        assertThat(rules(given, new Nesterovs(0.3, 0.7)).learningRate().at(5)).isEqualTo(0.2);
        assertThat(rules(given, new Adam()).optimiser()).isInstanceOf(UpdaterStep.class);
        assertThat(rules(given, new Adam()).learningRate().at(5)).isEqualTo(0.2);
        given.momentum = 0.5;
        given.heavyBall = true;
        assertThat(rules(given, new Adam()).optimiser()).isEqualTo(new HeavyBall(0.5));
    }

    @Test
    void severalAgentsGetSpectralUnlessSomethingRulesItOut() {
        assertThat(isSpectral("{}", new Adam(), 2)).isTrue();
        assertThat(isSpectral("{\"tau\": 3}", new Nesterovs(), 2)).isTrue();
        assertThat(isSpectral("{}", new Adam(), 1)).isFalse();
        assertThat(isSpectral("{}", new AdaDelta(), 2)).isFalse();
        assertThat(isSpectral("{\"gain\": 1}", new Adam(), 2)).isFalse();
        assertThat(isSpectral("{\"momentum\": 0.5}", new Nesterovs(), 2)).isFalse();
        // Every master of a release has stored these two.
        assertThat(isSpectral("{\"algorithm\": \"QSGD\", \"tau\": 1}", new Adam(), 2))
                .isFalse();
    }

    @Test
    void unequalMomentaRuleSpectralOut() {
        assertThat(Updaters.canDropMomentum(List.of(new Adam(0.1), new Adam(0.2))))
                .isTrue();
        assertThat(Updaters.canDropMomentum(List.of(new Adam(0.1), new Adam(0.1, 0.5, 0.999, 1e-8))))
                .isFalse();
        assertThat(Updaters.canDropMomentum(List.of(new Nesterovs(), new Sgd())))
                .isFalse();
    }

    @Test
    void aLayerWithoutARateDoesNotGiveTheSchedule() {
        MultiLayerNetwork network = new MultiLayerNetwork(Programs.layers(new Adam(0.01)));
        network.init();
        network.setLearningRate(0, 0.0);

        assertThat(new TrainingRules(new MasterSettings(), TrainableNetwork.of(network), 2).firstRate())
                .isEqualTo(0.01);
    }

    @Test
    void onlyAnAdaptiveUpdaterHasItsEmbeddingUndiluted() {
        for (IUpdater updater : List.of(new Adam(), new Nesterovs())) {
            MultiLayerNetwork network = new MultiLayerNetwork(Programs.common(updater)
                    .list(new EmbeddingLayer.Builder().nIn(10).nOut(2).build(), Programs.output())
                    .setInputType(InputType.feedForward(10))
                    .build());
            network.init();

            Merging merging = new TrainingRules(new MasterSettings(), TrainableNetwork.of(network), 2)
                    .quorumRules(new StepCounts(0, 0, 0, 10), 1)
                    .merging();

            assertThat(merging.embeddings())
                    .isEqualTo(updater instanceof Adam ? List.of(new Merging.Span(0, 20)) : List.of());
        }
    }

    @Test
    void whatSpectralCannotHonourIsRefused() {
        assertThatThrownBy(() -> isSpectral("{\"algorithm\": \"SPECTRAL\"}", new AdaDelta(), 2))
                .isInstanceOf(InvalidInputException.class)
                .hasMessageContaining("Invalid updater: AdaDelta");
        assertThatThrownBy(new QuorumTrainingMaster.Builder()
                        .algorithm(Algorithm.SPECTRAL)
                        .gain(1)
                        .momentum(0.5)::build)
                .hasMessageContaining("Invalid gain: 1.0")
                .hasMessageContaining("Invalid momentum: 0.5");
    }

    @Test
    void theAgentsOfSpectralHaveNoMomentumButTheNetworkKeepsIts() {
        MultiLayerNetwork network = new MultiLayerNetwork(Programs.layers(new Adam()));
        network.init();

        String json = new TrainingRules(new MasterSettings(), TrainableNetwork.of(network), 2)
                .recipe()
                .json();

        assertThat(json).contains("\"beta1\" : 0.0").doesNotContain("\"beta1\" : 0.9");
        assertThat(network.getLayerWiseConfigurations().toJson()).doesNotContain("\"beta1\" : 0.0");
    }

    private static boolean isSpectral(String json, IUpdater updater, int agents) {
        MultiLayerNetwork network = new MultiLayerNetwork(Programs.layers(updater));
        network.init();
        return new TrainingRules(MasterSettings.fromJson(json), TrainableNetwork.of(network), agents)
                .quorumRules(new StepCounts(0, 0, 0, 10), 1)
                .rule()
                .beginsAtQuorum();
    }

    @Test
    void whatAMomentumInTheBuilderWouldLeaveOutIsRefused() {
        MasterSettings given = new MasterSettings();
        given.momentum = 0.9;
        MultiLayerNetwork network = new MultiLayerNetwork(Programs.common(new Adam(0.01))
                .l1(0.1)
                .gradientNormalization(GradientNormalization.ClipL2PerLayer)
                .list()
                .layer(Programs.dense(3))
                .layer(Programs.output())
                .setInputType(InputType.feedForward(2))
                .build());
        network.init();
        assertThatThrownBy(() -> new TrainingRules(given, TrainableNetwork.of(network), 2))
                .isInstanceOf(InvalidInputException.class)
                .hasMessageContaining("Invalid network: regularization L1Regularization in layer")
                .hasMessageContaining("Invalid network: gradientNormalization ClipL2PerLayer in layer")
                .hasMessageContaining("Invalid updater: Adam")
                .hasMessageContaining("or a learningRate beside the builder's momentum");
    }

    @Test
    void whatNoUpdaterDoesIsRefused() {
        MultiLayerNetwork network = new MultiLayerNetwork(Programs.common(new Adam(0.01))
                .constrainWeights(new NonNegativeConstraint())
                .list()
                .layer(Programs.dense(3))
                .layer(Programs.output())
                .setInputType(InputType.feedForward(2))
                .backpropType(BackpropType.TruncatedBPTT)
                .build());
        network.init();
        assertThatThrownBy(() -> new TrainingRules(new MasterSettings(), TrainableNetwork.of(network), 2))
                .isInstanceOfSatisfying(
                        InvalidInputException.class,
                        e -> assertThat(e.problems())
                                .containsExactly(
                                        "Invalid network: backpropType TruncatedBPTT (expected Standard)",
                                        "Invalid network: constraints in layer layer0 (expected none)",
                                        "Invalid network: constraints in layer layer1 (expected none)"));
    }

    private static AgentRules rules(MasterSettings settings, IUpdater updater) {
        MultiLayerNetwork network = new MultiLayerNetwork(Programs.layers(updater));
        network.init();
        return new TrainingRules(settings, TrainableNetwork.of(network), 1).agentRules(new StepCounts(0, 0, 0, 10));
    }
}
