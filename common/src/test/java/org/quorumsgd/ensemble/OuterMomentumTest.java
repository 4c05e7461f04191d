package org.quorumsgd.ensemble;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorumsgd.agent.Problem;
import org.quorumsgd.optimise.HeavyBall;
import org.quorumsgd.optimise.Nesterov;
import org.quorumsgd.optimise.Optimiser;
import org.quorumsgd.optimise.Sgd;
import org.quorumsgd.problem.FunctionProblem;
import org.quorumsgd.problem.NoisyQuadratic;
import org.quorumsgd.quorum.OuterAdam;
import org.quorumsgd.quorum.OuterMomentum;
import org.quorumsgd.quorum.OuterMomentum.Form;
import org.quorumsgd.quorum.QuorumDynamics;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.schedule.ConstantSchedule;
import org.quorumsgd.schedule.StepSchedule;
import org.quorumsgd.theory.OuterTheory;

/** Rounds that begin at a quorum variable with a momentum of its own, against plain loops, identities and closed forms. */
class OuterMomentumTest {
    private static final OuterMomentum LOCAL_SGD = new OuterMomentum(1, 0, Form.HEAVY_BALL);
    private static final double ETA = 0.1;

    /** The first gradient is taken at q; agents keep their velocities. */
    @ParameterizedTest
    @CsvSource({
        "HEAVY_BALL, 0.7, 0.9, 1",
        "HEAVY_BALL, 0.5, 0, 5",
        "NESTEROV, 0.7, 0.9, 4",
        "SLOWMO, 0.8, 0.5, 3",
        "NBM, 0.4, 0.6, 3",
        "HEAVY_BALL, 1, 0, 2"
    })
    void movesAsItsEquationsSay(Form form, double nu, double m, int localSteps) {
        FunctionProblem wells =
                new FunctionProblem(1, agent -> new float[] {agent * agent}, (agent, step, x, gradient) -> {
                    gradient[0] = (float) (x[0] - Math.sin(agent + step));
                    return 0;
                });
        QuorumLoop loop = loop(wells, 3, new HeavyBall(0.6), new OuterMomentum(nu, m, form), localSteps);
        double[] v = new double[3];
        double q = 5.0 / 3;
        double outer = 0;
        for (int round = 0; round < 60; round++) {
            double centre = 0;
            for (int i = 0; i < 3; i++) {
                double x = q;
                for (int step = round * localSteps; step < (round + 1) * localSteps; step++) {
                    v[i] = 0.6 * v[i] - ETA * (x - Math.sin(i + step));
                    x += v[i];
                }
                centre += x / 3;
            }
            double d = centre - q;
            outer = m * outer + d;
            q += switch (form) {
                case HEAVY_BALL, SLOWMO -> nu * outer;
                case NESTEROV -> nu * (d + m * outer);
                case NBM -> nu * (1 + m) * outer;
            };
            loop.advance();
            assertThat((double) loop.centre().hostValues()[0]).isCloseTo(centre, within(1e-5));
            assertThat((double) loop.quorum().hostValues()[0]).isCloseTo(q, within(1e-5));
        }
    }

    /** After the first round has moved the quorum variable by d, a second one at half the rate, in which no agent moves. */
    @Test
    void theVelocityOfSlowMoFollowsTheLearningRate() {
        FunctionProblem once = new FunctionProblem(1, agent -> new float[1], (agent, step, x, gradient) -> {
            gradient[0] = step == 0 ? -1 : 0;
            return 0;
        });
        Runs.Rules rules = Runs.rules(new Sgd(), new StepSchedule(0.25, 0.5, 1, 0), new ConstantSchedule(0));
        QuorumLoop loop = Runs.loop(once, 2, rules, new OuterMomentum(1, 0.5, Form.SLOWMO), 1);
        loop.advance();
        assertThat(loop.quorum().hostValues()).containsExactly(0.25f);
        loop.advance();
        assertThat(loop.quorum().hostValues()).containsExactly(0.25f + 0.5f * 0.25f / 2);
    }

    /** With one coordinate of 1 and one of 100 to go: Adam's steps do not tell them apart. */
    @Test
    void outerAdamMovesEachCoordinateByAboutItsLearningRate() {
        FunctionProblem wells = new FunctionProblem(2, agent -> new float[2], (agent, step, x, gradient) -> {
            gradient[0] = x[0] - 1;
            gradient[1] = x[1] - 100;
            return 0;
        });
        QuorumLoop loop = loop(wells, 2, new Sgd(), new OuterAdam(0.01, 0.9, 0.99, 1e-9), 5);
        double share = OuterTheory.share(ETA, 5);
        double[] q = new double[2];
        double[] v = new double[2];
        double[] s = new double[2];
        for (int round = 0; round < 40; round++) {
            loop.advance();
            for (int j = 0; j < 2; j++) {
                double d = share * ((j == 0 ? 1 : 100) - q[j]);
                v[j] = 0.9 * v[j] + 0.1 * d;
                s[j] = 0.99 * s[j] + 0.01 * d * d;
                q[j] += 0.01 * v[j] / (Math.sqrt(s[j]) + 1e-9);
                assertThat((double) loop.quorum().hostValues()[j]).isCloseTo(q[j], within(1e-5));
            }
        }
        assertThat(q[1] / q[0]).isBetween(1.0, 1.3);
    }

    /** Gradients of +-1 and steps of 1 / 16 keep every sum and mean a multiple of 1 / 64, which single precision holds exactly. */
    @Test
    void localSgdOfOneStepIsSgdOnThePooledBatchToTheBit() {
        FunctionProblem agents = new FunctionProblem(3, agent -> new float[] {1, -2, 0}, OuterMomentumTest::signs);
        FunctionProblem pooled = new FunctionProblem(3, agent -> new float[] {1, -2, 0}, (one, step, x, gradient) -> {
            for (int agent = 0; agent < 4; agent++) {
                float[] its = new float[3];
                signs(agent, step, x, its);
                for (int j = 0; j < 3; j++) {
                    gradient[j] += its[j] / 4;
                }
            }
            return 0;
        });
        QuorumLoop local = Runs.loop(agents, 4, Runs.uncoupled(new Sgd(), 1.0 / 16), LOCAL_SGD, 1);
        QuorumLoop sgd = Runs.loop(pooled, 1, Runs.uncoupled(new Sgd(), 1.0 / 16), Runs.QSGD, 1);
        for (int step = 0; step < 1000; step++) {
            local.advance();
            sgd.advance();
            assertThat(local.quorum()).isEqualTo(sgd.centre());
        }
    }

    private static double signs(int agent, long step, float[] x, float[] gradient) {
        for (int j = 0; j < x.length; j++) {
            gradient[j] = x[j] > Math.sin(step * (j + 1) + agent) ? 1 : -1;
        }
        return 0;
    }

    @Test
    void localSgdOfOneAgentIsItsOptimiserBitForBit() {
        NoisyQuadratic noisy = new NoisyQuadratic(new RandomStreams(5), 6, 1, 2, 4, 1, 0.5);
        QuorumLoop local = loop(noisy, 1, new Nesterov(0.9), LOCAL_SGD, 7);
        QuorumLoop alone = loop(noisy, 1, new Nesterov(0.9), Runs.QSGD, 1);
        for (int round = 0; round < 50; round++) {
            local.advance();
            for (int step = 0; step < 7; step++) {
                alone.advance();
            }
            assertThat(local.quorum()).isEqualTo(alone.centre());
        }
    }

    /** nu at the edge, g / s: 2 (1 + m) / (1 + 2 m), 2 (1 + m) and 2 over s = 1 - (1 - h)^H. */
    @Tag("slow")
    @ParameterizedTest
    @CsvSource({
        "NESTEROV, 0.9, 0.3, 4",
        "NESTEROV, 0.5, 1.2, 1",
        "HEAVY_BALL, 0, 0.3, 10",
        "HEAVY_BALL, 0.9, 1.5, 1",
        "HEAVY_BALL, 0.2, 0.5, 3",
        "NBM, 0.9, 0.4, 5"
    })
    void isStableUpToTheEdgeOfItsForm(Form form, double m, double h, int localSteps) {
        double g = switch (form) {
            case HEAVY_BALL, SLOWMO -> 2 * (1 + m);
            case NESTEROV -> 2 * (1 + m) / (1 + 2 * m);
            case NBM -> 2;
        };
        double edge = g / OuterTheory.share(h, localSteps);
        assertThat(theory(new OuterMomentum(edge, m, form)).edge())
                .isCloseTo(OuterTheory.share(h, localSteps), within(1e-12));
        NoisyQuadratic quiet = new NoisyQuadratic(new RandomStreams(1), 1, h / ETA, 0, 1, 1, 0.5);
        assertThat(MeasuredEdge.of(nu -> loop(quiet, 2, new Sgd(), new OuterMomentum(nu, m, form), localSteps)))
                .isCloseTo(edge, within(0.01 * edge));
    }

    /**
     * 2,000 coordinates and 100 snapshots are 200,000 samples of Var q: relative standard error sqrt(2 / n) = 0.32 %. Between snapshots the
     * slowest mode, the root of m, shrinks to 1 % or less, and its square to 1e-4. 4 standard errors are exceeded by chance in 6e-5 of such
     * checks; the seed is fixed.
     */
    @Tag("slow")
    @ParameterizedTest
    @CsvSource({
        "NESTEROV, 0.7, 0.9, 3, 30",
        "HEAVY_BALL, 1, 0.5, 2, 15",
        "NBM, 0.4, 0.6, 3, 20",
        "HEAVY_BALL, 0.5, 0, 5, 20"
    })
    void hasTheStationaryVarianceOfItsClosedForm(
            Form form, double nu, double m, int localSteps, int roundsBetweenSnapshots) {
        OuterMomentum dynamics = new OuterMomentum(nu, m, form);
        NoisyQuadratic noisy = new NoisyQuadratic(new RandomStreams(2026), 2000, 1, 3, 4, 0, 0);
        QuorumLoop loop = loop(noisy, 2, new Sgd(), dynamics, localSteps);
        double squares = 0;
        for (int round = -100; round < 100 * roundsBetweenSnapshots; round++) {
            loop.advance();
            if (round >= 0 && round % roundsBetweenSnapshots == 0) {
                squares += loop.quorum().dot(loop.quorum());
            }
        }
        double stepNoise = ETA * ETA * 3 / (4 * 2);
        double expected = theory(dynamics)
                .quorumVariance(OuterTheory.share(ETA, localSteps), OuterTheory.roundNoise(stepNoise, ETA, localSteps));
        assertThat(squares / 200_000 / expected).isCloseTo(1, within(4 * Math.sqrt(2.0 / 200_000)));
    }

    private static OuterTheory theory(OuterMomentum dynamics) {
        return new OuterTheory(dynamics.momentum(), dynamics.ofMove(), dynamics.ofVelocity());
    }

    private static QuorumLoop loop(
            Problem problem, int agents, Optimiser optimiser, QuorumDynamics dynamics, int localSteps) {
        return Runs.loop(problem, agents, Runs.uncoupled(optimiser, ETA), dynamics, localSteps);
    }
}
