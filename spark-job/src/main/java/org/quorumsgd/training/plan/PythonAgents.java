package org.quorumsgd.training.plan;

import java.io.IOException;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.LongRounds;
import org.quorumsgd.config.Problems;
import org.quorumsgd.platform.resources.ClusterSize;
import org.quorumsgd.schedule.Schedule;
import org.quorumsgd.training.experiment.Experiment;

/** Chooses the agents of a PyTorch model's fit. docs/algorithms.md summarises the rules. */
public final class PythonAgents {
    /** With fewer steps for each agent, a model ends clearly worse than on one device. */
    public static final int STEPS_OF_AN_AGENT = 200;

    private static final int MOST = 64;

    /** Plans the run with so many agents. All plans share one trial of the model. */
    interface Plans {
        PlannedRun with(int agents) throws IOException;
    }

    private PythonAgents() {}

    /** A gain, a list of rates and a coupling that is not completed are meant for one number of agents. */
    static boolean areOpen(Configuration given) {
        return Stream.of(Keys.AGENTS, Keys.COUPLING_GAIN, Keys.LEARNING_RATE_MULTIPLIERS)
                        .noneMatch(given::states)
                && LongRounds.applies(given);
    }

    /** @param gpus those that Spark grants an executor */
    static ChosenAgents choose(Plans plans, ClusterSize cluster, int gpus) throws IOException {
        PlannedRun two = plans.with(2);
        Experiment small = two.experiment();
        ChosenAgents agents = bySize(
                cluster,
                small.workload().device().equals("cpu") ? 0 : Math.max(1, gpus),
                2.0 * steps(small),
                2 / small.length().epochs(1));
        while (agents.count() > 2) {
            Optional<String> obstacle = obstacle(plans.with(agents.count()), two);
            if (obstacle.isEmpty()) {
                break;
            }
            agents = new ChosenAgents(Math.max(2, agents.count() / 2), obstacle.get());
        }
        return agents;
    }

    /** @param minibatches those of the whole run */
    static ChosenAgents bySize(ClusterSize cluster, int gpusOfAnExecutor, double minibatches, double ofAnEpoch) {
        int gpus = Math.min(cluster.slots(), cluster.executors() * gpusOfAnExecutor);
        return Stream.of(
                        gpus > 0 ? new ChosenAgents(gpus, "one for each GPU") : ChosenAgents.forSlots(cluster),
                        new ChosenAgents(
                                (int) Math.max(2, minibatches / STEPS_OF_AN_AGENT), because("the run", minibatches)),
                        new ChosenAgents((int) Math.max(2, ofAnEpoch), because("an epoch", ofAnEpoch)),
                        new ChosenAgents(MOST, "because more would need more epochs"))
                .min(Comparator.comparingInt(ChosenAgents::count))
                .orElseThrow();
    }

    private static String because(String part, double minibatches) {
        return String.format(Locale.ROOT, "because %s has only %,.0f minibatches", part, minibatches);
    }

    /** Returns what goes wrong with many agents, but not with two. */
    private static Optional<String> obstacle(PlannedRun many, PlannedRun two) {
        Problems problems = new Problems();
        many.checkGranted(problems);
        if (!problems.isEmpty()
                || many.memory().warnings().size() > two.memory().warnings().size()) {
            return Optional.of("because no more fit into memory");
        }
        if (steps(many.experiment()) >= steps(two.experiment())) {
            return Optional.of("because each takes the stated number of steps");
        }
        return isWarmingUp(many.experiment()) && !isWarmingUp(two.experiment())
                ? Optional.of("because more would spend the run on its warm-up")
                : Optional.empty();
    }

    private static boolean isWarmingUp(Experiment experiment) {
        Schedule rate = experiment.agentRules().learningRate();
        return rate.at(steps(experiment) / 2) > rate.at(steps(experiment) / 3);
    }

    private static long steps(Experiment experiment) {
        return experiment.length().plannedSteps(experiment.configuration());
    }
}
