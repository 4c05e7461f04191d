package org.quorumsgd.training.experiment;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.algorithm.PublishedRule;
import org.quorumsgd.algorithm.Stability;
import org.quorumsgd.algorithm.SynchronousRule;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.CouplingStrength;
import org.quorumsgd.config.GainScheduleName;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.OptimiserName;
import org.quorumsgd.config.ScheduleName;
import org.quorumsgd.coupling.Judgement;
import org.quorumsgd.ensemble.CurvatureEstimate;
import org.quorumsgd.quorum.OuterMomentum;
import org.quorumsgd.run.Forecast;
import org.quorumsgd.theory.GradientNoise;
import org.quorumsgd.theory.HessianBounds;
import org.quorumsgd.theory.OuterTheory;
import org.quorumsgd.theory.SynchronizationBound;
import org.quorumsgd.theory.SynchronizationRate;

/** Theory beside a run's configuration, from the curvature where the agents start. */
public final class Forecasts {
    private Forecasts() {}

    public static Forecast of(Experiment experiment, CurvatureEstimate estimate) {
        Configuration configuration = experiment.configuration();
        int agents = configuration.value(Keys.AGENTS);
        Stability stability = new Stability(configuration, estimate.hessian().largest());
        double fastest = stability.learningRate();
        double gain = experiment.quorumRules().gains().at(0, agents, Judgement.NONE)[0];
        HessianBounds hessian = new HessianBounds(
                estimate.hessian().smallest(), estimate.hessian().largest());
        SynchronizationBound spread = SynchronizationBound.of(
                GradientNoise.of(agents, fastest, 1, estimate.noise().agent()), hessian, gain);
        double h = fastest * hessian.largest();
        SynchronousRule algorithm = SynchronousRule.of(configuration);
        return new Forecast(
                estimate.hessian().smallest(),
                estimate.hessian().smallestResidual(),
                estimate.hessian().largest(),
                estimate.hessian().largestResidual(),
                estimate.hessian().steps(),
                estimate.noise().agent(),
                SynchronizationRate.gainThreshold(hessian),
                gain,
                hasSpreadBound(configuration, gain) && spread.holds() ? (Double) spread.spread() : null,
                fastest,
                stability.learningRateLimit(),
                CouplingStrength.largest(configuration),
                stability.couplingLimit(),
                algorithm.hasOuterStep() ? configuration.value(Keys.OUTER_LEARNING_RATE) : null,
                algorithm.hasOuterStep() ? outerLimit(experiment, h) : null);
    }

    /** The bound (22) is for agents that are alike, and that are pulled at every step with at least their first gain. */
    private static boolean hasSpreadBound(Configuration configuration, double gain) {
        SynchronousRule algorithm = SynchronousRule.of(configuration);
        int agents = configuration.value(Keys.AGENTS);
        double beta = CouplingStrength.slowestLearningRate(configuration) * gain * agents;
        return agents > 1
                && !algorithm.beginsAtQuorum()
                && !algorithm.isCustom()
                && !configuration.steersGain()
                && Stream.of(Keys.LEARNING_RATE_MULTIPLIERS, Keys.BATCH_SIZES, Keys.DATA_AUGMENTATION_MULTIPLIERS)
                        .allMatch(key -> Set.copyOf(configuration.value(key)).size() <= 1)
                && !configuration.value(Keys.MODEL_VARIED)
                && configuration.value(Keys.LEARNING_RATE_SCHEDULE) != ScheduleName.PLATEAU
                && configuration.value(Keys.COUPLING_PERIOD) == 1
                && configuration.value(Keys.COUPLING_EVERY_ROUNDS) == 1
                && configuration.value(Keys.COUPLING_BETA_LIMIT).orElse(beta) >= beta
                && (configuration.value(Keys.COUPLING_SCHEDULE) == GainScheduleName.CONSTANT
                        || configuration.value(Keys.COUPLING_FINAL_GAIN).orElse(gain) >= gain);
    }

    /**
     * nu at the edge for the eigenvalue up to the largest that a round takes farthest; where agents move otherwise than by SGD, for one at
     * whose minimum they come to rest within a round. None is known with top-k, which delays moves.
     */
    private static @Nullable Double outerLimit(Experiment experiment, double h) {
        if (!(experiment.configuration().rule() instanceof PublishedRule rule
                        && rule.dynamics() instanceof OuterMomentum outer)
                || experiment.quorumRules().pacing() != null
                || experiment.delays()
                || experiment.configuration().value(Keys.EXCHANGE_TOP_K) < 1) {
            return null;
        }
        double share = 1;
        if (experiment.configuration().value(Keys.OPTIMISER_NAME) == OptimiserName.SGD) {
            long localSteps = experiment.length().period().stepsPerExchange();
            share = Math.max(OuterTheory.share(Math.min(h, 1), localSteps), OuterTheory.share(h, localSteps));
        }
        double edge = new OuterTheory(outer.momentum(), outer.ofMove(), outer.ofVelocity()).edge();
        return h < 2 && share > 0 ? (Double) (outer.learningRate() * edge / share) : null;
    }

    /** For a reader, before the first round. */
    public static String text(Configuration configuration, Forecast forecast) {
        List<String> lines = new ArrayList<>();
        lines.add(String.format(
                Locale.ROOT,
                "At the start: Hessian eigenvalues %.3g ± %.1g to %.3g ± %.1g (%d Lanczos steps), gradient noise %.3g",
                forecast.smallestEigenvalue(),
                forecast.smallestResidual(),
                forecast.largestEigenvalue(),
                forecast.largestResidual(),
                forecast.lanczosSteps(),
                forecast.agentNoise()));
        lines.add(String.format(
                Locale.ROOT,
                "  learning rate      %.3g%s",
                forecast.learningRate(),
                there(forecast.learningRate(), forecast.learningRateLimit())));
        if (forecast.outerLearningRate() != null) {
            Double limit = forecast.outerLearningRateLimit();
            lines.add(String.format(
                    Locale.ROOT,
                    "  outer rate         %.3g%s",
                    forecast.outerLearningRate(),
                    there(forecast.outerLearningRate(), limit == null ? Double.NaN : limit)));
        }
        if (configuration.rule().hasGain()) {
            lines.add(String.format(
                    Locale.ROOT,
                    "  coupling gain      %.3g, gradient agents synchronize above %.3g%s",
                    forecast.gain(),
                    forecast.gainThreshold(),
                    atThisGain(forecast)));
            Double limit = forecast.couplingLimit();
            String stable = limit == null
                    ? ""
                    : String.format(Locale.ROOT, ", stable below %.3g for exchanges at every step", limit);
            lines.add(String.format(Locale.ROOT, "  rate x gain        %.3g at most", forecast.couplingStrength())
                    + stable
                    + (limit == null || forecast.couplingStrength() < limit ? "" : ": TOO LARGE"));
        }
        return String.join(System.lineSeparator(), lines);
    }

    /** The threshold is sufficient, not necessary. */
    private static String atThisGain(Forecast forecast) {
        if (forecast.spreadBound() != null) {
            return String.format(Locale.ROOT, ", spread then below %.3g (22)", forecast.spreadBound());
        }
        return forecast.gain() >= forecast.gainThreshold() ? "" : "; below that, theory does not guarantee it";
    }

    /** @param limit NaN where none is known */
    private static String there(double value, double limit) {
        return Double.isNaN(limit)
                ? ""
                : String.format(Locale.ROOT, ", stable below %.3g there%s", limit, value < limit ? "" : ": TOO LARGE");
    }
}
