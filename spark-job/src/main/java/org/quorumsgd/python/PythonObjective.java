package org.quorumsgd.python;

import java.util.List;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.Objective;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.agent.Residence;
import org.quorumsgd.agent.Split;
import org.quorumsgd.arrow.ArrowPartitions;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.data.BatchSampler;
import org.quorumsgd.data.DistinctRows;
import org.quorumsgd.random.Purpose;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.vector.Vector;

/** The loss of a PyTorch model on an agent's rows. Java chooses the minibatches and the random keys, and the worker computes. */
final class PythonObjective implements Objective {
    private static final String TRAINING = "training";
    /** The draws of random layers in a probe; those of the probe's rows are at 0. */
    private static final long PROBE_LAYERS = 1;

    private final PythonProblem problem;
    private final int agent;
    private final Worker worker;
    private final WorkerResidence residence;
    private final RandomStreams streams;
    private final BatchSampler sampler;
    private final int[] probeRows;

    PythonObjective(PythonProblem problem, int agent, Worker worker) {
        Configuration configuration = problem.configuration();
        ArrowPartitions rows = problem.rows();
        this.problem = problem;
        this.agent = agent;
        this.worker = worker;
        this.residence = new WorkerResidence(
                worker, problem.usesOwnOptimiser(), problem.trial().findings().traits(), configuration.behaviour());
        this.streams = new RandomStreams(configuration.value(Keys.SEED));
        problem.trial().model().open(worker);
        worker.send("plan", problem.scheduler().steps(), problem.scheduler().epochSteps());
        int size = worker.map(
                TRAINING, problem.partitionsOf(agent).mapToObj(rows::training).toList());
        for (Split split : Split.values()) {
            worker.map(split.label(), List.of(rows.heldOut(agent, split)));
        }
        List<Integer> batchSizes = configuration.value(Keys.BATCH_SIZES);
        this.sampler = new BatchSampler(
                size,
                batchSizes.isEmpty() ? configuration.value(Keys.BATCH_SIZE) : batchSizes.get(agent),
                epoch -> streams.stream(Purpose.SAMPLING, agent, epoch),
                rows.agents(),
                configuration.value(Keys.SHUFFLE));
        int probed =
                (int) Math.min(size, (configuration.value(Keys.PROBE_BATCH_SIZE) + rows.agents() - 1L) / rows.agents());
        this.probeRows = DistinctRows.of(streams.stream(Purpose.PROBE, agent, 0), size, probed);
    }

    @Override
    public double gradient(long step, Vector parameters, Vector statistics, Vector gradient) {
        return gradient(
                sampler.batch(step), step, streams.key(Purpose.LAYERS, agent, step), parameters, statistics, gradient);
    }

    @Override
    public double probe(Vector parameters, Vector statistics, Vector gradient) {
        Vector moved = statistics.copy();
        double loss =
                gradient(probeRows, 0, streams.key(Purpose.PROBE, agent, PROBE_LAYERS), parameters, moved, gradient);
        moved.free();
        return loss;
    }

    private double gradient(int[] rows, long step, long key, Vector parameters, Vector statistics, Vector gradient) {
        WorkerVector buffers = statistics instanceof WorkerVector here ? here : residence.copyOf(statistics);
        WorkerVector result = gradient instanceof WorkerVector here ? here : residence.zeros(gradient.length());
        double loss = worker.ask(
                Double.class,
                "gradient",
                rows,
                step,
                key,
                residence.operand(parameters),
                buffers.number(),
                result.number());
        bringBack(buffers, statistics);
        bringBack(result, gradient);
        return loss;
    }

    private static void bringBack(Vector resident, Vector wanted) {
        if (resident != wanted) {
            wanted.assign(resident.hostValues());
            resident.free();
        }
    }

    @Override
    public EvaluationSums evaluate(Split split, Model model) {
        HeldOutRows rows = new HeldOutRows(problem, worker);
        Object parameters = residence.operand(model.parameters());
        Object buffers = residence.operand(model.statistics());
        synchronized (worker) {
            worker.send("restore", parameters, problem.settles() ? rows.settled(parameters, buffers) : buffers);
            return rows.evaluate(split.label(), agent);
        }
    }

    @Override
    public Vector recalibratedStatistics(Model model) {
        throw new UnsupportedOperationException("recalibrated statistics of a PyTorch module");
    }

    @Override
    public Residence residence() {
        return residence;
    }

    @Override
    public List<ParameterBlock> blocks() {
        return problem.blocks();
    }

    @Override
    public void abort() {
        worker.close();
    }

    @Override
    public void close() {
        worker.close();
    }
}
