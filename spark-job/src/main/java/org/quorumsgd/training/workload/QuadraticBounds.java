package org.quorumsgd.training.workload;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import org.quorumsgd.agent.AgentReport;
import org.quorumsgd.config.ClockName;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.FilterName;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.ServiceTimeName;
import org.quorumsgd.config.StateGains;
import org.quorumsgd.ensemble.RoundRecord;
import org.quorumsgd.theory.AveragingOptimum;
import org.quorumsgd.theory.EasgdLimits;
import org.quorumsgd.theory.GradientNoise;
import org.quorumsgd.theory.HessianBounds;
import org.quorumsgd.theory.InTurnEdge;
import org.quorumsgd.theory.MomentumConvergence;
import org.quorumsgd.theory.MomentumSynchronization;
import org.quorumsgd.theory.NoiseSmoothing;
import org.quorumsgd.theory.QuadraticTheory;
import org.quorumsgd.theory.QuorumErrorBounds;
import org.quorumsgd.theory.SecondOrderFilter;
import org.quorumsgd.theory.StateDependentRate;
import org.quorumsgd.theory.SynchronizationBound;
import org.quorumsgd.vector.Vector;

/**
 * Bounds on norms, limits of averages and edges of stability for a run on the noisy quadratic, each where its assumptions hold, beside what
 * was measured. Numbers of formulas are those of Boffi &amp; Slotine. Their bounds are of continuous time: discrete SGD exceeds them by up to
 * 1 / sqrt(1 - eta a / 2). A quadratic has no third derivatives, so that its agents distort nothing (Q = 0).
 */
final class QuadraticBounds {
    private final Configuration configuration;
    private final QuadraticTheory theory;
    private final int dimension;
    private final GradientNoise noise;
    private final HessianBounds hessian;

    private final double[] centreSums;
    private double centreNorms;
    private double centreSquares;
    private double jointNorms;
    private double agentNorms;
    private double spreads;
    private long rounds;

    QuadraticBounds(Configuration configuration) {
        this.configuration = configuration;
        this.theory = QuadraticPrediction.theory(configuration);
        this.dimension = configuration.value(Keys.QUADRATIC_DIMENSION);
        this.noise = noise(theory.learningRate());
        this.hessian = HessianBounds.ofQuadratic(theory.curvature());
        this.centreSums = new double[dimension];
    }

    /** @param rate eta, or its root where time runs as the root of eta */
    private GradientNoise noise(double rate) {
        return GradientNoise.of(theory.agents(), rate, theory.batchSize(), dimension * theory.noiseVariance());
    }

    /** Takes in a round after the transients. */
    void completed(RoundRecord round, Vector quorum) {
        float[] centre = round.centre().hostValues();
        for (int j = 0; j < dimension; j++) {
            centreSums[j] += centre[j];
        }
        double norm = round.synchronization().centreNorm();
        centreNorms += norm;
        centreSquares += norm * norm;
        jointNorms += Math.hypot(norm, quorum.norm());
        agentNorms += round.reports().stream()
                .map(AgentReport::positionVector)
                .mapToDouble(Vector::norm)
                .average()
                .orElse(Double.NaN);
        spreads += round.synchronization().spread();
        rounds++;
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        if (QuadraticPrediction.of(configuration).obstacle().isEmpty()) {
            if (QuadraticPrediction.momentum(configuration) == 0) {
                distances(lines);
            } else {
                distanceWithMomentum(lines);
            }
            average(lines);
        } else if (QuadraticPrediction.change(configuration).isEmpty()
                && QuadraticPrediction.momentum(configuration) == 0) {
            if (configuration.value(Keys.CLOCK) == ClockName.NONE) {
                gainsOfSuccess(lines);
                secondOrderFilter(lines);
            } else {
                edgeInTurn(lines);
            }
        }
        return lines;
    }

    private void distances(List<String> lines) {
        QuorumErrorBounds bounds = new QuorumErrorBounds(noise, hessian, theory.gain(), dimension, 0);
        if (configuration.rule().lags()) {
            lines.add(line("distance of centre and quorum to the minimum", "bound (51)", bounds.easgd(), jointNorms));
            lines.add(line(
                    "variance of the centre over QSGD's",
                    "small steps",
                    EasgdLimits.centreVarianceRatio(theory.curvature(), theory.gain(), theory.agents()),
                    centreSquares / dimension / theory.qsgdCentreVariance()));
        } else {
            lines.add(line("distance of the centre to the minimum", "bound (47)", bounds.qsgd(), centreNorms));
        }
        if (!configuration.rule().isCoupled()) {
            lines.add(line("distance of an agent to the minimum", "bound (49)", bounds.sgd(), agentNorms));
        }
        lines.add(String.format(
                Locale.ROOT,
                "  One step's noise smooths the loss by %.3g per coordinate for an agent, by %.3g for the centre (39)",
                NoiseSmoothing.ofAgent(theory.learningRate(), theory.batchSize(), theory.noiseVariance()),
                NoiseSmoothing.ofCentre(
                        theory.learningRate(), theory.batchSize(), theory.noiseVariance(), theory.agents())));
    }

    /** The bound is on position and velocity together, and so on the position. */
    private void distanceWithMomentum(List<String> lines) {
        MomentumSynchronization synchronization = MomentumSynchronization.ofMomentum(
                hessian, theory.learningRate(), QuadraticPrediction.momentum(configuration), theory.gain());
        MomentumConvergence convergence = new MomentumConvergence(synchronization);
        if (convergence.holds()) {
            double bound = convergence.error(noise(Math.sqrt(theory.learningRate())), dimension, 0);
            lines.add(line("distance of the centre to the minimum", "bound (54)", bound, centreNorms));
        }
    }

    /** Whatever the coupling, the quorum variable and the momentum. */
    private void average(List<String> lines) {
        double squares = 0;
        for (double sum : centreSums) {
            squares += sum / rounds * sum / rounds;
        }
        double limit = AveragingOptimum.perStep(
                theory.curvature(), theory.noiseVariance(), theory.batchSize(), theory.agents());
        // line() divides by the number of rounds.
        lines.add(line(
                "rounds x variance of the centre's mean over them",
                "limit (59)",
                limit,
                squares / dimension * rounds * rounds));
    }

    private void gainsOfSuccess(List<String> lines) {
        if (configuration.rule().judgesAgents() && configuration.value(Keys.STATE_GAINS) == StateGains.SUCCESS) {
            List<Double> gains = Collections.nCopies(theory.agents(), theory.gain());
            SynchronizationBound bound = new SynchronizationBound(noise, StateDependentRate.of(hessian, gains));
            lines.add(line("spread of the agents", "bound (56)", bound.spread(), spreads));
        }
    }

    private void secondOrderFilter(List<String> lines) {
        double quorumStep = theory.learningRate() * theory.gain() * theory.agents();
        if (configuration.value(Keys.QUORUM_FILTER) == FilterName.SECOND_ORDER && quorumStep > 0) {
            double h = theory.learningRate() * theory.curvature();
            boolean stable = new SecondOrderFilter(quorumStep, configuration.value(Keys.QUORUM_DAMPING))
                    .stable(h, theory.agents());
            lines.add("  The second-order filter is " + (stable ? "stable" : "unstable") + " on this loss");
        }
    }

    /** Agents of one speed on the virtual clock commit in turn. */
    private void edgeInTurn(List<String> lines) {
        if (configuration.value(Keys.CLOCK) != ClockName.VIRTUAL
                || configuration.value(Keys.SERVICE_TIME_DISTRIBUTION) != ServiceTimeName.CONSTANT
                || !configuration.value(Keys.SERVICE_TIME_MULTIPLIERS).isEmpty()) {
            return;
        }
        InTurnEdge edge = new InTurnEdge(theory.agents());
        double h = theory.learningRate() * theory.curvature();
        switch (configuration.value(Keys.ALGORITHM)) {
            case DOWNPOUR, AGN -> lines.add(edge("learning rate x curvature", h, edge.downpour()));
            case DYNSGD, WORST_CASE -> lines.add(edge("learning rate x curvature", h, edge.dynSgd()));
            case STALENESS_AWARE -> lines.add(edge("learning rate x curvature", h, edge.stalenessAware()));
            case EASGD -> {
                if (h < 2) {
                    lines.add(edge("learning rate x gain", theory.learningRate() * theory.gain(), edge.easgd(h)));
                }
            }
            default -> {} // no edge is known
        }
    }

    private static String edge(String product, double value, double edge) {
        return String.format(
                Locale.ROOT, "  %s = %.4g; agents that commit in turn are stable below %.4g", product, value, edge);
    }

    /** @param sum of what was measured, over the rounds */
    private String line(String what, String source, double theory, double sum) {
        return String.format(Locale.ROOT, "  %-50s %s %.4e, measured %.4e", what, source, theory, sum / rounds);
    }
}
