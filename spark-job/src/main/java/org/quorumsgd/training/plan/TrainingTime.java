package org.quorumsgd.training.plan;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.Arrays;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.Objective;
import org.quorumsgd.agent.Problem;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Notice;
import org.quorumsgd.data.image.Normalisation;
import org.quorumsgd.training.workload.ImageWorkload;

/** Predicts how long a run on images takes, from a few gradients that are timed here. */
final class TrainingTime {
    private static final int TIMED_STEPS = 3;

    /** Starting Spark, reading the images and saving the model. */
    private static final double FIXED_SECONDS = 20;

    /** Agents on all cores compete for caches and wait for each other. */
    private static final double CONTENTION = 1.1;

    private TrainingTime() {}

    /** Returns a sentence with the time, or with the reason why the network cannot be trained here. */
    static String of(ImageRecipe recipe) {
        try {
            int cores = Math.min(recipe.agents(), Runtime.getRuntime().availableProcessors());
            double seconds = FIXED_SECONDS + CONTENTION * secondsPerImage(recipe.trial()) * recipe.work() / cores;
            return "Training will take " + rounded(seconds) + " on " + cores + (cores == 1 ? " core" : " cores")
                    + " of this machine.";
        } catch (InvalidInputException e) {
            return Notice.warning("this machine cannot train the network. "
                            + e.problems().get(0))
                    .toString();
        }
    }

    /** Returns the least time of a step per image, after a first step that prepares the kernels. Other processes do not count. */
    private static double secondsPerImage(ImageWorkload trial) {
        float[] scale = new float[trial.images().dataSet().shape().channels()];
        Arrays.fill(scale, 128);
        Problem problem = trial.problem(new Normalisation(scale, scale));
        AgentState start = problem.start(0);
        ThreadMXBean clock = ManagementFactory.getThreadMXBean();
        long least = Long.MAX_VALUE;
        try (Objective objective = problem.open(0)) {
            for (int step = 0; step <= TIMED_STEPS; step++) {
                long begin = clock.getCurrentThreadCpuTime();
                objective.gradient(
                        step,
                        start.position(),
                        start.statistics().copy(),
                        start.position().zeros());
                least = Math.min(least, clock.getCurrentThreadCpuTime() - begin);
            }
        }
        return least * 1e-9 / trial.images().batchSize(0);
    }

    private static String rounded(double seconds) {
        long minutes = Math.round(seconds / 60);
        if (minutes < 2) {
            return "about a minute";
        }
        return minutes < 120 ? "about " + minutes + " minutes" : "about " + Math.round(minutes / 60.0) + " hours";
    }
}
