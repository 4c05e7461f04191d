package org.quorumsgd.ensemble;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.function.DoublePredicate;
import java.util.function.ToDoubleFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorumsgd.optimise.HeavyBall;
import org.quorumsgd.optimise.Nesterov;
import org.quorumsgd.optimise.Optimiser;
import org.quorumsgd.optimise.Sgd;
import org.quorumsgd.problem.NoisyQuadratic;
import org.quorumsgd.quorum.QuorumDynamics;
import org.quorumsgd.quorum.SecondOrderFilter;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.theory.StabilityEdge;

/**
 * Where noise-free runs on a quadratic begin to grow, found by bisection on alpha, against the formulas. 2,000 rounds tell growth
 * from decay far within the 1 % of alpha that is asked.
 */
@Tag("slow")
class StabilityEdgeTest {
    private static final double LEARNING_RATE = 0.1;
    private static final int ROUNDS = 2000;

    @ParameterizedTest
    @CsvSource({
        "sgd,      2, 0.1, 0",
        "sgd,      2, 1.0, 0",
        "sgd,   4, 0.1, 0",
        "sgd,   4, 1.7, 0",
        "sgd, 16, 0.5, 0",
        "nesterov, 2, 0.1, 0.9",
        "nesterov, 4, 1.0, 0.5",
        "nesterov, 4, 0.4, 0.7",
        "heavy,    2, 0.1, 0.9",
        "heavy,    4, 1.0, 0.5",
        "heavy,    4, 2.5, 0.7"
    })
    void theAgentsOfQsgdSynchronizeUpToAnEdgeThatDoesNotDependOnP(
            String optimiser, int agents, double h, double momentum) {
        double theory = formula(optimiser, h, momentum).qsgd();
        assertThat(edge(alpha -> agentsSynchronize(agents, h, alpha, optimiser(optimiser, momentum))))
                .isCloseTo(theory, within(0.01 * theory));
    }

    @ParameterizedTest
    @CsvSource({
        "sgd,      1, 0.1, 0",
        "sgd,  1, 1.0, 0",
        "sgd, 1, 1.7, 0",
        "sgd, 4, 0.1, 0",
        "sgd, 4, 1.0, 0",
        "sgd, 16, 0.1, 0",
        "sgd,      16, 1.5, 0",
        "nesterov, 1, 0.1, 0.9",
        "nesterov, 1, 1.3, 0.5",
        "nesterov, 4, 0.1, 0.9",
        "nesterov, 4, 1.0, 0.5",
        "nesterov, 16, 0.4, 0.7",
        "heavy,    1, 0.1, 0.9",
        "heavy,    4, 2.5, 0.5",
        "heavy,    16, 0.4, 0.7"
    })
    void theQuorumOfEasgdConvergesUpToAnEdgeThatFallsWithP(String optimiser, int agents, double h, double momentum) {
        double theory = formula(optimiser, h, momentum).easgd(agents);
        assertThat(edge(alpha -> quorumConverges(agents, h, alpha, optimiser(optimiser, momentum), Runs.EASGD)))
                .isCloseTo(theory, within(0.01 * theory));
    }

    @ParameterizedTest
    @CsvSource({"1, 0.5, 1", "4, 0.5, 1", "4, 1.2, 0.5", "8, 0.1, 0.7"})
    void theQuorumOfSecondOrderConvergesUpToTheEdgeOfItsClosedLoop(int agents, double h, double damping) {
        double theory = lastAlpha(
                alpha -> new org.quorumsgd.theory.SecondOrderFilter(agents * alpha, damping).stable(h, agents));
        assertThat(edge(alpha -> quorumConverges(agents, h, alpha, new Sgd(), new SecondOrderFilter(damping))))
                .isCloseTo(theory, within(0.01 * theory));
    }

    private static StabilityEdge formula(String optimiser, double h, double momentum) {
        return switch (optimiser) {
            case "sgd" -> StabilityEdge.sgd(h);
            case "heavy" -> StabilityEdge.heavyBall(h, momentum);
            default -> StabilityEdge.nesterov(h, momentum);
        };
    }

    private static Optimiser optimiser(String name, double momentum) {
        return switch (name) {
            case "sgd" -> new Sgd();
            case "heavy" -> new HeavyBall(momentum);
            default -> new Nesterov(momentum);
        };
    }

    private static boolean agentsSynchronize(int agents, double h, double alpha, Optimiser optimiser) {
        QuorumLoop loop = loop(agents, h, alpha, 1, optimiser, Runs.QSGD);
        return shrinks(loop, round -> round.synchronization().spread());
    }

    private static boolean quorumConverges(
            int agents, double h, double alpha, Optimiser optimiser, QuorumDynamics dynamics) {
        QuorumLoop loop = loop(agents, h, alpha, 0, optimiser, dynamics);
        return shrinks(
                loop,
                round -> round.synchronization().centreNorm() + loop.quorum().norm());
    }

    /** The largest size over the last hundred rounds against that over the first hundred: a slow beat is no growth. */
    private static boolean shrinks(QuorumLoop loop, ToDoubleFunction<RoundRecord> size) {
        double first = 0;
        double last = 0;
        try {
            for (int t = 0; t < ROUNDS; t++) {
                double now = size.applyAsDouble(loop.advance());
                first = t < 100 ? Math.max(first, now) : first;
                last = t >= ROUNDS - 100 ? Math.max(last, now) : last;
            }
            return last < first;
        } catch (DivergedException e) {
            return false;
        }
    }

    private static QuorumLoop loop(
            int agents, double h, double alpha, double spacing, Optimiser optimiser, QuorumDynamics dynamics) {
        NoisyQuadratic problem = new NoisyQuadratic(new RandomStreams(1), 1, h / LEARNING_RATE, 0, 1, 1, spacing);
        return Runs.loop(problem, agents, Runs.coupled(optimiser, LEARNING_RATE, alpha / LEARNING_RATE), dynamics, 1);
    }

    /** The alpha in [0, 3] at which a property of runs is lost. */
    private static double edge(DoublePredicate holds) {
        assertThat(holds.test(0.001)).isTrue();
        assertThat(holds.test(3)).isFalse();
        return lastAlpha(holds);
    }

    private static double lastAlpha(DoublePredicate holds) {
        double low = 0.001;
        double high = 3;
        while (high - low > 1e-4) {
            double middle = (low + high) / 2;
            if (holds.test(middle)) {
                low = middle;
            } else {
                high = middle;
            }
        }
        return (low + high) / 2;
    }
}
