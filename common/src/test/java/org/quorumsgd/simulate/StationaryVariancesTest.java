package org.quorumsgd.simulate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.schedule.ConstantSchedule;
import org.quorumsgd.theory.QuadraticTheory;

/**
 * The closed forms of the stationary variances on f = a x^2 / 2, by simulation. Every 10 steps the loss of q and of the centre
 * give their squares, and the spread the dispersion.
 *
 * <p>The standard error of a time average of squares is known: for a Gaussian process of variance V and autocorrelation rho, n
 * samples have that of V sqrt(2 / n sum_t rho(t)^2), and rho follows from the linear recursion that the process obeys. The noise
 * is uniform, which makes it smaller, by less than a tenth here.
 *
 * <p>System property {@code quorum.variances.updates}: updates of agents in each of the five runs. Default 1e8, where a variance
 * is known to 0.1 % and the bound is 6 standard errors: a false-alarm rate of 2e-9 for each of the eleven numbers. From 2e9 on the bound is
 * what the project promises, 4 standard errors and a relative error below 1e-3; with another seed 7e-4 of such runs would fail.
 * An error in a formula of the first order in eta is 5 %.
 */
@Tag("slow")
final class StationaryVariancesTest {
    private static final long UPDATES = Long.getLong("quorum.variances.updates", 100_000_000L);
    private static final boolean AT_SCALE = UPDATES >= 2_000_000_000L;
    private static final double STANDARD_ERRORS = AT_SCALE ? 4 : 6;
    private static final int SIMULATIONS = 2048;
    private static final int EVERY = 10;
    /** More than 20 relaxation times 1 / h, momentum's included. */
    private static final int BURN_IN = 1000;

    private static final double CURVATURE = 1;
    private static final double LEARNING_RATE = 0.1;

    /** The regression numbers' case: p = 4, k = 0.5, noise of variance 2 / 8. */
    private final Case four = new Case(4, 0.5, 8, 2);
    /** Theirs of one agent: k = 2, noise of variance 1. */
    private final Case one = new Case(1, 2, 1, 1);

    @Test
    void qsgd() {
        Averages averages = four.run(CommonVariable.CENTRE, 0);
        Process centre = Process.autoregression(1 - four.h());
        Process difference = Process.autoregression(1 - four.h() - four.alpha());
        double variance = four.theory.qsgdCentreVariance();
        double dispersion = four.theory.dispersion();
        averages.agree("Var xbar", averages.centre, variance, averages.error(variance, centre, 1));
        averages.agree("dispersion", averages.spread, dispersion, averages.error(dispersion, difference, 3));
        // An agent is the centre and a difference, which are independent of each other.
        averages.agree(
                "Var x",
                averages.centre + averages.spread,
                variance + dispersion,
                Math.hypot(averages.error(variance, centre, 1), averages.error(dispersion, difference, 3)));
    }

    @Test
    void easgd() {
        Averages averages = four.run(CommonVariable.LOW_PASS, 0);
        double quorum = four.theory.easgdQuorumVariance();
        double centre = four.theory.easgdCentreVariance();
        double dispersion = four.theory.dispersion();
        averages.agree("Var q", averages.quorum, quorum, averages.error(quorum, four.easgd(0), 1));
        averages.agree("Var xbar", averages.centre, centre, averages.error(centre, four.easgd(1), 1));
        Process difference = Process.autoregression(1 - four.h() - four.alpha());
        averages.agree("dispersion", averages.spread, dispersion, averages.error(dispersion, difference, 3));
    }

    @Test
    void oneAgentOfSgd() {
        Averages averages = one.run(CommonVariable.CENTRE, 0);
        double variance = one.theory.qsgdCentreVariance();
        assertThat(variance).isCloseTo(0.0526316, within(5e-8));
        averages.agree(
                "Var x", averages.centre, variance, averages.error(variance, Process.autoregression(1 - one.h()), 1));
    }

    @Test
    void oneAgentOfEasgd() {
        Averages averages = one.run(CommonVariable.LOW_PASS, 0);
        double agent = one.theory.easgdCentreVariance();
        double quorum = one.theory.easgdQuorumVariance();
        assertThat(agent).isCloseTo(0.0320088, within(5e-8));
        assertThat(quorum).isCloseTo(0.0209713, within(5e-8));
        averages.agree("Var x", averages.centre, agent, averages.error(agent, one.easgd(1), 1));
        averages.agree("Var q", averages.quorum, quorum, averages.error(quorum, one.easgd(0), 1));
    }

    @Test
    void qsgdWithMomentum() {
        double delta = 0.9;
        Averages averages = four.run(CommonVariable.CENTRE, delta);
        double variance = four.theory.nesterovCentreVariance(delta);
        double dispersion = four.theory.nesterovDispersion(delta);
        double g = 1 - four.h();
        Process centre = Process.autoregression(g + delta * g, -delta * g);
        Process difference = Process.autoregression(g - four.alpha() + delta * g, -delta * g * (1 - four.alpha()));
        averages.agree("Var xbar", averages.centre, variance, averages.error(variance, centre, 1));
        averages.agree("dispersion", averages.spread, dispersion, averages.error(dispersion, difference, 3));
    }

    /** One of the problems. */
    private static final class Case {
        private final int agents;
        private final double gain;
        private final double noiseVariance;
        private final QuadraticTheory theory;

        Case(int agents, double gain, int batchSize, double noiseVariance) {
            this.agents = agents;
            this.gain = gain;
            this.noiseVariance = noiseVariance / batchSize;
            this.theory = new QuadraticTheory(CURVATURE, LEARNING_RATE, gain, agents, batchSize, noiseVariance);
        }

        double h() {
            return LEARNING_RATE * CURVATURE;
        }

        double alpha() {
            return LEARNING_RATE * gain;
        }

        /** (q, xbar): q' = (1 - beta) q + beta xbar, xbar' = alpha q + (1 - h - alpha) xbar + noise. */
        Process easgd(int component) {
            double beta = agents * alpha();
            return new Process(new double[][] {{1 - beta, beta}, {alpha(), 1 - h() - alpha()}}, component);
        }

        Averages run(CommonVariable common, double momentum) {
            int steps = Math.toIntExact(UPDATES / agents / SIMULATIONS);
            SimulationRules rules = new SimulationRules(
                    new QuadraticLoss(1, CURVATURE),
                    agents,
                    common,
                    new ConstantSchedule(LEARNING_RATE),
                    momentum,
                    Math.sqrt(3 * noiseVariance), // of variance w^2 / 3
                    0.1,
                    steps,
                    EVERY,
                    false,
                    Exchanges.PLAIN);
            return new Averages(rules, gain);
        }
    }

    /** Of q^2, xbar^2 and the spread, over time and simulations. */
    private static final class Averages {
        private static final UniformNoise NOISE = new UniformNoise(new RandomStreams(5));
        /** Their curves are in memory together. */
        private static final int TOGETHER = 64;

        private final double quorum;
        private final double centre;
        private final double spread;
        private final double samples;

        Averages(SimulationRules rules, double gain) {
            double losses = 0;
            double centreLosses = 0;
            double spreads = 0;
            List<Simulation> simulations = PaperModels.simulations(gain, SIMULATIONS);
            for (int from = 0; from < SIMULATIONS; from += TOGETHER) {
                for (SimulationResult result :
                        SimulationBlock.run(rules, NOISE, simulations.subList(from, from + TOGETHER))) {
                    losses += mean(result.losses()) / SIMULATIONS;
                    centreLosses += mean(result.centreLosses()) / SIMULATIONS;
                    spreads += mean(result.spreads()) / SIMULATIONS;
                }
            }
            quorum = 2 / CURVATURE * losses;
            centre = 2 / CURVATURE * centreLosses;
            spread = spreads;
            samples = (double) SIMULATIONS * (rules.measurements() - BURN_IN / EVERY);
        }

        private static double mean(double[] curve) {
            return IntStream.range(BURN_IN / EVERY, curve.length)
                    .mapToDouble(i -> curve[i])
                    .average()
                    .orElseThrow();
        }

        /**
         * Of the average of a sum of squares of independent processes of one kind.
         *
         * @param expected the expectation of the sum
         */
        double error(double expected, Process process, int processes) {
            return expected * Math.sqrt(2 / (samples * processes) * process.sumOfSquaredCorrelations());
        }

        void agree(String what, double measured, double expected, double standardError) {
            System.out.printf(
                    "%s %.7f, expected %.7f: relative error %.1e, %.2f standard errors of %.1e%n",
                    what,
                    measured,
                    expected,
                    measured / expected - 1,
                    (measured - expected) / standardError,
                    standardError / expected);
            assertThat(measured).as(what).isCloseTo(expected, within(STANDARD_ERRORS * standardError));
            if (AT_SCALE) {
                assertThat(measured / expected).as(what).isCloseTo(1, within(1e-3));
            }
        }
    }

    /** A component of z' = A z + noise in the last component, z of length 2. */
    private record Process(double[][] matrix, int component) {
        static Process autoregression(double first) {
            return autoregression(first, 0);
        }

        /** x'' = a x' + b x + noise, with z = (x, x'). */
        static Process autoregression(double first, double second) {
            return new Process(new double[][] {{0, 1}, {second, first}}, 1);
        }

        /** Over all distances of two samples, which are multiples of 10 steps. */
        double sumOfSquaredCorrelations() {
            double[][] covariance = stationaryCovariance();
            double variance = covariance[component][component];
            double sum = 1;
            double[][] lagged = covariance;
            for (int lag = 1; lag < BURN_IN; lag++) {
                lagged = times(matrix, lagged);
                if (lag % EVERY == 0) {
                    double correlation = lagged[component][component] / variance;
                    sum += 2 * correlation * correlation;
                }
            }
            return sum;
        }

        /** The limit of G = A G A^T + noise. */
        private double[][] stationaryCovariance() {
            double[][] covariance = new double[2][2];
            for (int i = 0; i < BURN_IN; i++) {
                covariance = times(matrix, transposed(times(matrix, covariance)));
                covariance[1][1] += 1;
            }
            return covariance;
        }

        private static double[][] times(double[][] a, double[][] b) {
            double[][] product = new double[2][2];
            for (int i = 0; i < 2; i++) {
                for (int j = 0; j < 2; j++) {
                    product[i][j] = a[i][0] * b[0][j] + a[i][1] * b[1][j];
                }
            }
            return product;
        }

        private static double[][] transposed(double[][] a) {
            return new double[][] {{a[0][0], a[1][0]}, {a[0][1], a[1][1]}};
        }
    }
}
