package org.quorumsgd.backend.python;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.NamedMeans;
import org.quorumsgd.agent.Objective;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.agent.Residence;
import org.quorumsgd.agent.Split;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.data.arrow.ArrowPartitions;
import org.quorumsgd.data.arrow.RowForm;
import org.quorumsgd.model.learning.BatchSampler;
import org.quorumsgd.model.learning.DistinctRows;
import org.quorumsgd.random.Purpose;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.vector.Vector;

/** The loss of a PyTorch model on an agent's rows. Java chooses the minibatches and the random keys, and the worker computes. */
final class PythonObjective implements Objective {
    private static final String TRAINING = "training";
    private static final String ALL_VALIDATION = "all validation";
    /** The draws of random layers in a probe; those of the probe's rows are at 0. */
    private static final long PROBE_LAYERS = 1;

    private final PythonProblem problem;
    private final int agent;
    private final List<ParameterBlock> blocks;
    private final Worker worker;
    private final WorkerResidence residence;
    private final RandomStreams streams;
    private final AnnouncedSteps steps;
    private final int[] probeRows;

    private boolean hasAllValidationRows;

    PythonObjective(PythonProblem problem, int agent, Worker worker) {
        Configuration configuration = problem.configuration();
        ArrowPartitions rows = problem.rows();
        this.problem = problem;
        this.agent = agent;
        this.blocks = problem.blocks();
        this.worker = worker;
        this.residence = new WorkerResidence(
                worker, problem.usesOwnOptimiser(), problem.trial().findings(), configuration);
        this.streams = new RandomStreams(configuration.value(Keys.SEED));
        problem.trial().findings().allowIn(worker);
        problem.trial().model().open(worker);
        worker.send(
                "plan",
                problem.scheduler().steps(),
                problem.scheduler().epochSteps(),
                problem.hasScaledRates(),
                rows.agents());
        int size = worker.map(
                TRAINING, problem.partitionsOf(agent).mapToObj(rows::training).toList());
        for (Split split : Split.values()) {
            worker.map(split.label(), List.of(rows.heldOut(agent, split)));
        }
        List<Integer> batchSizes = configuration.value(Keys.BATCH_SIZES);
        RowForm form = problem.trial().model().layout().rowForm();
        BatchSampler sampler = new BatchSampler(
                size,
                form.groupsFor(batchSizes.isEmpty() ? configuration.value(Keys.BATCH_SIZE) : batchSizes.get(agent)),
                epoch -> streams.stream(Purpose.SAMPLING, agent, epoch),
                rows.agents(),
                configuration.value(Keys.SHUFFLE));
        this.steps = new AnnouncedSteps(
                worker,
                sampler,
                step -> streams.key(Purpose.LAYERS, agent, step),
                problem.trial().findings().prepares() ? problem.interpreter().preparers() + 1 : 0,
                problem.scheduler().steps());
        int probed = (int) Math.min(
                size,
                (form.groupsFor(configuration.value(Keys.PROBE_BATCH_SIZE)) + rows.agents() - 1L) / rows.agents());
        this.probeRows = DistinctRows.of(streams.stream(Purpose.PROBE, agent, 0), size, probed);
    }

    @Override
    public double gradient(long step, Vector parameters, Vector statistics, Vector gradient) {
        steps.prepareFor(step);
        return gradient("gradient", List.of(step), parameters, statistics, gradient);
    }

    @Override
    public double probe(Vector parameters, Vector statistics, Vector gradient) {
        Vector moved = statistics.copy();
        List<Object> minibatch = List.of(probeRows, streams.key(Purpose.PROBE, agent, PROBE_LAYERS));
        double loss = gradient("probe", minibatch, parameters, moved, gradient);
        moved.free();
        return loss;
    }

    private double gradient(
            String function, List<Object> minibatch, Vector parameters, Vector statistics, Vector gradient) {
        WorkerVector buffers = statistics instanceof WorkerVector here ? here : residence.copyOf(statistics);
        WorkerVector result = gradient instanceof WorkerVector here ? here : residence.zeros(gradient.length());
        Object[] arguments = Stream.concat(
                        minibatch.stream(), Stream.of(residence.operand(parameters), buffers.number(), result.number()))
                .toArray();
        double loss = 0;
        if (residence.isSumming()) {
            worker.send(function, arguments);
        } else {
            loss = worker.ask(Double.class, function, arguments);
        }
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
        return withRestored(model, rows -> rows.evaluate(split.label(), agent));
    }

    @Override
    public NamedMeans ownMetrics(Model model, long step) {
        if (agent > 0) {
            return NamedMeans.NONE;
        }
        return withRestored(model, rows -> {
            if (!hasAllValidationRows) {
                rows.mapAll(ALL_VALIDATION, Split.VALIDATION);
                hasAllValidationRows = true;
            }
            worker.send("at_step", step);
            return Messages.means(rows.ask(JsonNode.class, "early_metrics", ALL_VALIDATION, 0));
        });
    }

    private <T> T withRestored(Model model, Function<HeldOutRows, T> work) {
        HeldOutRows rows = new HeldOutRows(problem, worker);
        Object parameters = residence.operand(model.parameters());
        Object buffers = residence.operand(model.statistics());
        synchronized (worker) {
            worker.send("restore", parameters, problem.settles() ? rows.settled(parameters, buffers) : buffers);
            return work.apply(rows);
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
        return blocks;
    }

    @Override
    public void abort() {
        worker.close();
    }

    @Override
    public void close() {
        worker.close();
        residence.closeFilesExcept(List.of());
    }
}
