package org.quorumsgd.training.preflight;

import static org.quorumsgd.training.preflight.MemoryPreflight.LIBRARY_BYTES;
import static org.quorumsgd.training.preflight.MemoryPreflight.SPARK_BYTES;

import org.apache.spark.SparkConf;
import org.quorumsgd.config.Algorithm;
import org.quorumsgd.config.ClockName;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.DeadlineAction;
import org.quorumsgd.config.KeptModel;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.OptimiserName;
import org.quorumsgd.platform.resources.GrantedCompute;
import org.quorumsgd.platform.resources.GrantedMemory;
import org.quorumsgd.training.experiment.Experiment;
import org.quorumsgd.training.workload.MemoryEstimate;
import org.quorumsgd.training.workload.WorkerNeeds;

/** Estimates what a run needs in each placement. {@link MemoryPreflight} holds that against what is granted. */
public final class MemoryNeeds {
    /** The vectors that the driver holds for each group in synchronous training. */
    public static final int VECTORS_OF_A_GROUP = 6;

    /** Those that it holds for each agent. */
    public static final double VECTORS_OF_A_REPORT = 2.2;

    /** Spark reserves 1.5 times an agent's new state while it holds the old one. */
    private static final double CACHED_STATES = 2.5;

    private MemoryNeeds() {}

    static MemoryPreflight of(
            Experiment experiment, ChosenPlacement placement, SparkConf conf, double driverHeapBytes) {
        GrantedMemory granted = GrantedMemory.of(conf, driverHeapBytes, experiment.agents());
        return switch (placement.place()) {
            case DRIVER -> of(experiment, granted);
            case TASKS -> caching(of(experiment, granted), experiment, conf);
            case ONE_TASK -> of(experiment, granted.together(experiment.agents()));
            case SHARDS -> sharded(experiment, granted, GrantedCompute.tasksAtATime(conf));
        };
    }

    /** Agents that Spark cannot cache would repeat their rounds since the last cut of the lineage, in every round. */
    private static MemoryPreflight caching(MemoryPreflight run, Experiment experiment, SparkConf conf) {
        if (run.granted().local() || experiment.isAsynchronous()) {
            return run;
        }
        double states = (run.granted().agents() * 2 + CACHED_STATES - 2) * experiment.stateBytes();
        double heap = SPARK_BYTES + states / conf.getDouble("spark.memory.fraction", 0.6);
        return new MemoryPreflight(
                run.agents(),
                run.vectorBytes(),
                run.driverVectors(),
                run.vocabularyBytes(),
                run.agent(),
                run.granted(),
                heap,
                run.workers(),
                false);
    }

    /** Returns whether Spark can cache the agents of a run that is spread. */
    static boolean cachesAgents(Experiment experiment, SparkConf conf) {
        MemoryPreflight spread =
                caching(of(experiment, GrantedMemory.of(conf, 0, experiment.agents())), experiment, conf);
        return spread.cacheBytes() <= spread.granted().heapBytes();
    }

    /** The driver holds no vector, and only agents that are at work have theirs on the heap. */
    private static MemoryPreflight sharded(Experiment experiment, GrantedMemory granted, int atWork) {

        double resting = Math.max(0, 1 - (double) atWork / granted.agents());
        WorkerNeeds workers = experiment.workload().workers().orElse(null);
        // The buffers of a PyTorch model come with each report, and go out with each order.
        double buffers = workers == null ? 0 : workers.statisticsBytes();
        return new MemoryPreflight(
                experiment.agents(),
                buffers,
                buffers == 0 ? 0 : VECTORS_OF_A_GROUP * (experiment.agents() + 1L),
                experiment.workload().vocabularyBytes(),
                ofAShardedAgent(experiment, granted).resting(resting),
                granted,
                0,
                workers,
                true);
    }

    /** Returns the needs of an agent of a sharded run. */
    public static MemoryEstimate ofAShardedAgent(Experiment experiment, GrantedMemory granted) {
        Configuration configuration = experiment.configuration();
        boolean readsWholeVectors = experiment.compresses()
                || configuration.value(Keys.PROBE_EVERY_EPOCHS) > 0
                || configuration.value(Keys.THEORY_LANCZOS_STEPS) > 0;
        return experiment
                .workload()
                .workers()
                .map(workers -> workers.inFiles(granted, readsWholeVectors))
                .orElseGet(() -> ofAnAgent(experiment));
    }

    private static MemoryPreflight of(Experiment experiment, GrantedMemory granted) {
        Configuration configuration = experiment.configuration();
        return new MemoryPreflight(
                experiment.agents(),
                (double) experiment.workload().parameters() * Float.BYTES,
                driverVectors(configuration) + deliveredVectors(configuration),
                experiment.workload().vocabularyBytes(),
                ofAnAgent(experiment),
                granted,
                0,
                experiment.workload().workers().orElse(null),
                false);
    }

    /** At work an agent also has on the heap Adam's old and new squares; one that compresses or delays, its two estimates and a message. */
    public static MemoryEstimate ofAnAgent(Experiment experiment) {
        MemoryEstimate agent = experiment.workload().agentMemory();
        double oldAndNew = 2.0 * Float.BYTES * experiment.workload().parameters();
        double more = (experiment.keepsSquares() ? oldAndNew : 0)
                + (experiment.compresses()
                        ? oldAndNew + experiment.bytesOfAnAgent()
                        : experiment.delays() ? oldAndNew : 0);
        return new MemoryEstimate(
                agent.heapBytes() + more,
                agent.restingBytes(),
                agent.nativeBytes(),
                agent.mappedBytes(),
                agent.workerBytes());
    }

    /**
     * 6 of its own, 1.2 an agent, and the results of a round as they come in; twice as many where velocities are coupled. Where rounds may end
     * without late agents, everybody's last report beside. On a clock there are for each agent its newest position and the one in the last round, what it pulled, its work on the way out and its
     * report on the way back; where it feels a gain the signal beside, for momentum three velocities, and for gem what the server remembers of it, now and in the last round. Without a server there are for each agent its
     * model now and in the last round, its work on the way out, its gradient on the way back, the sum of a period, what is under way
     * on the links at the least, and for momentum its velocity and the point ahead. Lanczos'
     * basis, in double precision, is gone before the first round.
     */
    private static long driverVectors(Configuration configuration) {
        long agents = configuration.value(Keys.AGENTS);
        if (configuration.value(Keys.ALGORITHM).isDecentralized()) {
            long period = configuration.value(Keys.COUPLING_PERIOD) == 1 ? 0 : 1;
            long underWay = 1 + (long) Math.ceil(configuration.value(Keys.LINK_DELAY_MEAN));
            long velocities = configuration.value(Keys.OPTIMISER_NAME) == OptimiserName.SGD ? 0 : 2;
            return 6 + agents * (4 + period + underWay + velocities);
        }
        if (configuration.value(Keys.CLOCK) != ClockName.NONE) {
            long signal = configuration.rule().hasGain() ? 1 : 0;
            long velocities = configuration.value(Keys.OPTIMISER_NAME) == OptimiserName.SGD ? 0 : 3;
            long remembered = configuration.value(Keys.ALGORITHM) == Algorithm.GEM ? 4 : 0;
            return 6 + agents * (5 + signal + velocities + remembered);
        }
        double kept = configuration.value(Keys.DEADLINE_ACTION) == DeadlineAction.QUORUM_FRACTION ? 1 : 0;
        double each = (VECTORS_OF_A_REPORT + kept) * (configuration.value(Keys.COUPLING_VELOCITY_GAIN) > 0 ? 2 : 1);
        int lanczosSteps = configuration.value(Keys.THEORY_LANCZOS_STEPS);
        long forecast = lanczosSteps == 0 ? 0 : agents + 2L * (lanczosSteps + 2);
        return VECTORS_OF_A_GROUP + Math.max((long) Math.ceil(each * agents), forecast);
    }

    /** Each group after the first has 6 vectors of its own, and each of the best models has one for each group. */
    private static long deliveredVectors(Configuration configuration) {
        long groups = configuration.value(Keys.GROUPS);
        long kept = configuration.value(Keys.SELECTION_KEEP) == KeptModel.BEST
                ? configuration.value(Keys.SELECTION_MODELS)
                : 0;
        return VECTORS_OF_A_GROUP * (groups - 1) + kept * groups;
    }

    /** Whether this JVM, as the driver, has room for the whole vectors of all agents, by the same estimates as the warnings. */
    public static boolean driverHoldsAllAgents(Experiment experiment) {
        return wholeVectorBytes(experiment) + SPARK_BYTES
                <= Runtime.getRuntime().maxMemory();
    }

    /** What a driver holds of a run that is not sharded. */
    static double wholeVectorBytes(Experiment experiment) {
        return (double) Float.BYTES
                * experiment.workload().parameters()
                * (driverVectors(experiment.configuration()) + deliveredVectors(experiment.configuration()));
    }

    /** Whether an executor has room for a whole run like this on each of its cores, by the same estimates as the warnings. */
    static boolean fitsEveryCore(Experiment experiment, SparkConf conf) {
        GrantedMemory executor = GrantedMemory.of(conf, 0, experiment.agents()).together(experiment.agents());
        MemoryPreflight run = of(experiment, executor);
        int cores = GrantedCompute.tasksAtATime(conf);
        return cores * run.heapBytes() + SPARK_BYTES <= executor.heapBytes()
                && cores * run.nativeBytes() + LIBRARY_BYTES <= executor.nativeBytes();
    }
}
