package org.quorumsgd.model.learning;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.Objective;
import org.quorumsgd.agent.Split;
import org.quorumsgd.backend.torch.TorchBackend;
import org.quorumsgd.config.Backend;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.Keys;
import org.quorumsgd.data.image.AgentImages;
import org.quorumsgd.data.image.Augmentation;
import org.quorumsgd.data.image.DealtImages;
import org.quorumsgd.data.image.ImageShape;
import org.quorumsgd.data.image.Normalisation;
import org.quorumsgd.dl4j.Dl4jNetwork;
import org.quorumsgd.dl4j.GaussianImages;
import org.quorumsgd.dl4j.NetworkChoice;
import org.quorumsgd.model.network.Presets;
import org.quorumsgd.model.task.CrossEntropy;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.vector.Vector;

/** A loss that no library has: one class, and both backends train by it. */
final class OwnLossTest {
    /** Two outputs, their distances to the target and to its half, to the fourth power. */
    private record Quartic() implements NetworkLoss {
        @Override
        public int outputs() {
            return 2;
        }

        @Override
        public double of(float[] outputs, int first, float target, float[] gradient) {
            double one = outputs[first] - target;
            double other = outputs[first + 1] - target / 2;
            gradient[first] = (float) (one * one * one);
            gradient[first + 1] = (float) (other * other * other);
            return (Math.pow(one, 4) + Math.pow(other, 4)) / 4;
        }
    }

    private static final ImageShape SHAPE = new ImageShape(7, 1, 1);
    private static final int AGENT = 1;

    private static LearningProblem problem(Backend backend, NetworkLoss loss) {
        Configuration configuration = ConfigurationLoader.fromText(
                "model { preset = mlp, hidden = [12, 8], l2 = 0.015625 }", "test", List.of());
        AgentImages images = GaussianImages.ofTwoAgents(SHAPE, 4, 100, 6);
        String json =
                NetworkChoice.json(configuration, SHAPE.input(), loss, new org.apache.hadoop.conf.Configuration(false));
        Dl4jNetwork dl4j = new Dl4jNetwork(
                NetworkChoice.parameters(json),
                json,
                SHAPE.input(),
                images.streams(),
                configuration.value(Keys.START),
                configuration.value(Keys.MODEL_BATCH_NORM_EVALUATION));
        return new LearningProblem(
                backend == Backend.DL4J
                        ? dl4j
                        : new PortedNetwork(
                                dl4j,
                                Presets.of(configuration, List.of(SHAPE.input()), loss.outputs()),
                                TorchBackend.of(configuration)),
                new DealtImages(images, new Normalisation(new float[7], ones()), Augmentation.NONE),
                loss,
                7,
                15);
    }

    private static float[] ones() {
        return new float[] {1, 1, 1, 1, 1, 1, 1};
    }

    /** (f(x + h g) - f(x - h g)) / 2h is |g|^2 up to h^2 and the loss's rounding over h. */
    @ParameterizedTest
    @EnumSource(Backend.class)
    void theGradientIsTheDerivativeOfTheLoss(Backend backend) {
        LearningProblem problem = problem(backend, new Quartic());
        AgentState start = problem.start(AGENT);
        try (Objective objective = problem.open(AGENT)) {
            Vector gradient = start.position().zeros();
            objective.gradient(3, start.position(), start.statistics(), gradient);
            double slope = gradient.norm() * gradient.norm();
            double h = 0x1p-12 / gradient.norm();
            double difference =
                    (lossAt(objective, start, gradient, h) - lossAt(objective, start, gradient, -h)) / 2 / h;
            assertThat(difference).isCloseTo(slope, within(2e-3 * slope));
        }
    }

    private static double lossAt(Objective objective, AgentState start, Vector direction, double h) {
        Vector moved = start.position().copy();
        moved.axpy((float) h, direction);
        return objective.gradient(3, moved, start.statistics(), direction.zeros());
    }

    @ParameterizedTest
    @EnumSource(Backend.class)
    void stepsAgainstTheGradientImproveWhatIsJudged(Backend backend) {
        LearningProblem problem = problem(backend, new Quartic());
        AgentState start = problem.start(AGENT);
        Vector position = start.position().copy();
        Vector gradient = position.zeros();
        try (Objective objective = problem.open(AGENT)) {
            EvaluationSums before = objective.evaluate(Split.TEST, new Model(start.position(), start.statistics()));
            for (int step = 0; step < 100; step++) {
                objective.gradient(step, position, start.statistics(), gradient);
                position.axpy(-0.01f, gradient);
            }
            EvaluationSums after = objective.evaluate(Split.TEST, new Model(position, start.statistics()));
            assertThat(after.meanLoss()).isLessThan(before.meanLoss() / 2);
            assertThat(after.errorRate()).isLessThan(before.errorRate());
            assertThat(after.count()).isEqualTo(25);
        }
    }

    /** What the library computes by itself, and the class that stands for it. */
    @ParameterizedTest
    @EnumSource(Backend.class)
    void crossEntropyInJavaIsThatOfTheBackends(Backend backend) {
        record Wrapped(CrossEntropy inner) implements NetworkLoss {
            @Override
            public int outputs() {
                return inner.outputs();
            }

            @Override
            public double of(float[] outputs, int first, float target, float[] gradient) {
                return inner.of(outputs, first, target, gradient);
            }
        }
        CrossEntropy loss = new CrossEntropy(4);
        LearningProblem own = problem(backend, loss);
        LearningProblem java = problem(backend, new Wrapped(loss));
        AgentState start = own.start(AGENT);
        Vector expected = start.position().zeros();
        Vector actual = start.position().zeros();
        try (Objective library = own.open(AGENT);
                Objective plain = java.open(AGENT)) {
            double value = library.gradient(0, start.position(), start.statistics(), expected);
            assertThat(plain.gradient(0, start.position(), start.statistics(), actual))
                    .isCloseTo(value, within(1e-5 * value));
            assertThat(Math.sqrt(actual.squaredDistance(expected))).isLessThan(1e-5 * expected.norm());
        }
    }

    @Test
    void aConfidentMistakeCostsAFiniteLoss() {
        float[] gradient = new float[2];
        assertThat(new CrossEntropy(2).of(new float[] {500, -500}, 0, 1, gradient))
                .isCloseTo(-Math.log(EvaluationSums.SMALLEST_PROBABILITY), within(1e-12));
        assertThat(gradient).containsExactly(1, -1);
    }
}
