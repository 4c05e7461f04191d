package org.quorumsgd.experiment;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.algorithm.PublishedRule;
import org.quorumsgd.algorithm.SynchronousRule;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.CouplingStrength;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.OptimiserName;
import org.quorumsgd.coupling.Judgement;
import org.quorumsgd.ensemble.CurvatureEstimate;
import org.quorumsgd.quorum.OuterMomentum;
import org.quorumsgd.run.Forecast;
import org.quorumsgd.theory.GradientNoise;
import org.quorumsgd.theory.HessianBounds;
import org.quorumsgd.theory.OuterTheory;
import org.quorumsgd.theory.StabilityEdge;
import org.quorumsgd.theory.SynchronizationBound;
import org.quorumsgd.theory.SynchronizationRate;

/** Theory beside a run's configuration, from the curvature where the agents start. */
public final class Forecasts {
    private Forecasts() {}

    public static Forecast of(Experiment experiment, CurvatureEstimate estimate) {
        Configuration configuration = experiment.configuration();
        int agents = configuration.value(Keys.AGENTS);
        double fastest = configuration.value(Keys.LEARNING_RATE_INITIAL)
                * configuration.value(Keys.LEARNING_RATE_MULTIPLIERS).stream()
                        .mapToDouble(Double::doubleValue)
                        .max()
                        .orElse(1);
        double gain = experiment.quorumRules().gains().at(0, agents, Judgement.NONE)[0];
        HessianBounds hessian = new HessianBounds(
                estimate.hessian().smallest(), estimate.hessian().largest());
        SynchronizationBound spread = SynchronizationBound.of(
                GradientNoise.of(agents, fastest, 1, estimate.noise().agent()), hessian, gain);
        double h = fastest * hessian.largest();
        SynchronousRule algorithm = SynchronousRule.of(configuration);
        StabilityEdge edge = edge(configuration, h);
        return new Forecast(
                estimate.hessian().smallest(),
                estimate.hessian().smallestResidual(),
                estimate.hessian().largest(),
                estimate.hessian().largestResidual(),
                estimate.hessian().steps(),
                estimate.noise().agent(),
                SynchronizationRate.gainThreshold(hessian),
                gain,
                agents > 1
                                && !algorithm.beginsAtQuorum()
                                && !algorithm.isCustom()
                                && !configuration.steersGain()
                                && spread.holds()
                        ? (Double) spread.spread()
                        : null,
                fastest,
                learningRateLimit(configuration, hessian.largest()),
                CouplingStrength.largest(configuration),
                edge == null || !edge.holds() ? null : algorithm.couplingLimit(edge),
                algorithm.hasOuterStep() ? configuration.value(Keys.OUTER_LEARNING_RATE) : null,
                algorithm.hasOuterStep() ? outerLimit(experiment, h) : null);
    }

    /** eta at which h' of the optimiser reaches 2; infinite where the loss is nowhere convex. */
    private static double learningRateLimit(Configuration configuration, double largest) {
        double momentum = configuration.value(Keys.OPTIMISER_MOMENTUM);
        double limit = switch (configuration.value(Keys.OPTIMISER_NAME)) {
            case SGD -> 2;
            case HEAVY_BALL -> 2 * (1 + momentum);
            case NESTEROV -> 2 * (1 + momentum) / (1 + 2 * momentum);
            case ADAM, ADAMW, PYTHON -> Double.NaN;
        };
        return largest > 0 ? limit / largest : Double.POSITIVE_INFINITY;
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

    private static @Nullable StabilityEdge edge(Configuration configuration, double h) {
        double step = Math.max(0, h);
        OptimiserName name = configuration.value(Keys.OPTIMISER_NAME);
        double momentum = configuration.value(Keys.OPTIMISER_MOMENTUM);
        return switch (name) {
            case SGD -> StabilityEdge.sgd(step);
            case HEAVY_BALL -> StabilityEdge.heavyBall(step, momentum);
            case NESTEROV -> StabilityEdge.nesterov(step, momentum);
            case ADAM, ADAMW, PYTHON -> null;
        };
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
