package org.quorumsgd.run;

import java.util.List;

/**
 * What a checkpoint of agents that go in their own time has beside that of any run: the numbers of {@code asynchronous.AsynchronousState},
 * under its names.
 *
 * @param largestStaleness of the commits so far
 * @param localSteps of a work
 */
public record AsynchronousNumbers(
        long commits,
        int largestStaleness,
        double time,
        int localSteps,
        List<Double> learningRateFactors,
        List<Agent> agents) {

    /** An agent's last commit, {@code last} and from {@code trainLoss} on, and the work that it has in hand. */
    public record Agent(
            long step,
            int round,
            double strength,
            double due,
            long commitsAtPull,
            int lastStaleness,
            double trainLoss,
            double gradientNorm,
            double updateNorm,
            double seconds)
            implements ReportNumbers {}

    public AsynchronousNumbers {
        learningRateFactors = List.copyOf(learningRateFactors);
        agents = List.copyOf(agents);
    }
}
