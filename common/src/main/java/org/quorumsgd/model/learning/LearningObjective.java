package org.quorumsgd.model.learning;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.Objective;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.agent.Predictor;
import org.quorumsgd.agent.Residence;
import org.quorumsgd.agent.SparseGradient;
import org.quorumsgd.agent.Split;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.task.Targets;
import org.quorumsgd.model.task.Task;
import org.quorumsgd.random.Purpose;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Vector;

/** The loss of a network on an agent's examples. */
final class LearningObjective implements Objective {
    /** Beside the draw of the probe's examples, which is at 0. */
    private static final long PROBE_LAYERS = 1;

    private final LearningProblem problem;
    private final int agent;
    private final AgentExamples examples;
    private final NetworkComputation computation;
    private final RandomStreams streams;
    private final List<Input> inputs;
    private @Nullable List<ParameterBlock> blocks;

    LearningObjective(LearningProblem problem, int agent, AgentExamples examples, NetworkComputation computation) {
        this.problem = problem;
        this.agent = agent;
        this.examples = examples;
        this.computation = computation;
        this.streams = problem.examples().streams();
        this.inputs = problem.examples().inputs();
    }

    @Override
    public double gradient(long step, Vector parameters, Vector statistics, Vector gradient) {
        return computation.gradient(
                minibatch(step), streams.key(Purpose.LAYERS, agent, step), parameters, statistics, gradient);
    }

    @Override
    public SparseGradient sparseGradient(long step, Vector parameters, Vector statistics, Vector gradient) {
        return computation.sparseGradient(
                minibatch(step), streams.key(Purpose.LAYERS, agent, step), parameters, statistics, gradient);
    }

    private ExampleBatch minibatch(long step) {
        ExampleBatch batch = training(examples.training(), examples.sampler().batch(step));
        problem.examples().augment(agent, batch.inputs(), streams.stream(Purpose.AUGMENTATION, agent, step));
        return batch;
    }

    @Override
    public double probe(Vector parameters, Vector statistics, Vector gradient) {
        ExampleBatch batch = training(
                examples.probe(), IntStream.range(0, examples.probe().size()).toArray());
        return computation.gradient(
                batch, streams.key(Purpose.PROBE, agent, PROBE_LAYERS), parameters, statistics.copy(), gradient);
    }

    @Override
    public EvaluationSums evaluate(Split split, Model model) {
        Examples shard = shard(split);
        computation.load(model);
        Task.Evaluator evaluator = problem.task().evaluator();
        problem.forEachEvaluationBatch(
                shard,
                (batch, begin) -> evaluator.add(
                        computation.outputs(batch, begin),
                        new Targets(batch.targets(), batch.weights(), batch.bases())));
        computation.unload();
        return evaluator.result();
    }

    @Override
    public <R> Optional<R> predicting(Split split, Model model, Function<Predictor, R> work) {
        computation.load(model);
        R result = work.apply(new ExamplesPredictor(problem, computation, shard(split)));
        computation.unload();
        return Optional.of(result);
    }

    @Override
    public void predictTraining(Model model, Consumer<Predictor.Batch> consumer) {
        computation.load(model);
        new ExamplesPredictor(problem, computation, examples.trainingShare()).predictAll(consumer);
        computation.unload();
    }

    private Examples shard(Split split) {
        return switch (split) {
            case VALIDATION -> examples.validation();
            case TEST -> examples.test();
        };
    }

    /** Examples are cut, in their order, into as few minibatches of at most the agent's size as will do, equal in size up to one example. */
    @Override
    public Vector recalibratedStatistics(Model model) {
        if (model.statistics().length() == 0) {
            return HeapVector.zeros(0);
        }
        Examples share = examples.trainingShare();
        int largest = examples.sampler().batchSize();
        long minibatches = (share.size() + largest - 1L) / largest;
        computation.load(model);
        float[] statistics = computation.recalibratedStatistics(() -> IntStream.range(0, (int) minibatches)
                .mapToObj(i -> range(share, (int) (i * (long) share.size() / minibatches), (int)
                        ((i + 1L) * share.size() / minibatches)))
                .iterator());
        computation.unload();
        return HeapVector.owning(statistics);
    }

    private ExampleBatch training(Examples held, int[] positions) {
        ExampleBatch batch = ExampleBatch.of(held, inputs, positions);
        return problem.examples().weighted() ? batch.weighted(held, positions) : batch;
    }

    private ExampleBatch range(Examples held, int begin, int end) {
        return ExampleBatch.of(held, inputs, IntStream.range(begin, end).toArray());
    }

    @Override
    public Residence residence() {
        return computation.residence();
    }

    @Override
    public List<ParameterBlock> blocks() {
        List<ParameterBlock> known = blocks;
        if (known == null) {
            known = problem.blocks(); // may build a network to know them
            blocks = known;
        }
        return known;
    }

    @Override
    public void close() {
        computation.close();
    }
}
