package org.quorumsgd.python;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.spark.SparkEnv;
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
import org.quorumsgd.data.io.DataFile;
import org.quorumsgd.random.Purpose;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.vector.Vector;

/** The loss of a PyTorch model on an agent's rows. Java chooses the minibatches and the random keys, and the worker computes. */
final class PythonObjective implements Objective {
    private static final String TRAINING = "training";
    /** The draws of random layers in a probe and an evaluation; those of the probe's rows are at 0. */
    private static final long PROBE_LAYERS = 1;

    private static final long EVALUATION_LAYERS = 2;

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
        this.residence = new WorkerResidence(worker, problem.usesOwnOptimiser());
        this.streams = new RandomStreams(configuration.value(Keys.SEED));
        problem.trial().model().open(worker);
        int size = map(
                TRAINING, problem.partitionsOf(agent).mapToObj(rows::training).toList());
        for (Split split : Split.values()) {
            map(split.label(), List.of(rows.heldOut(agent, split)));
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

    /** Copies files to Spark's local disk, lets the worker map them, and removes their names at once. Returns the rows in them. */
    private int map(String name, List<DataFile> files) {
        int rows = 0;
        for (DataFile file : files) {
            Path copy = SparkEnv.get()
                    .blockManager()
                    .diskBlockManager()
                    .createTempLocalBlock()
                    ._2()
                    .toPath();
            try (InputStream in = file.open()) {
                try {
                    Files.copy(in, copy);
                    rows = worker.ask(Integer.class, "map_rows", name, copy.toString());
                } finally {
                    Files.deleteIfExists(copy);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return rows;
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
        double[] sums = worker.ask(
                double[].class,
                "evaluate",
                split.label(),
                problem.configuration().value(Keys.EVALUATION_BATCH_SIZE),
                streams.key(Purpose.PROBE, agent, EVALUATION_LAYERS),
                residence.operand(model.parameters()),
                residence.operand(model.statistics()));
        return new EvaluationSums(sums[0], (long) sums[1], (long) sums[2]);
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
