package org.quorumsgd.benchmarks;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.commons.rng.UniformRandomProvider;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.quorumsgd.agent.AgentRound;
import org.quorumsgd.agent.AgentRules;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.CommonSignal;
import org.quorumsgd.agent.EvaluationSums;
import org.quorumsgd.agent.Model;
import org.quorumsgd.agent.Objective;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.agent.RoundPlan;
import org.quorumsgd.agent.RoundResult;
import org.quorumsgd.agent.SparseGradient;
import org.quorumsgd.agent.Split;
import org.quorumsgd.agent.WeightDecay;
import org.quorumsgd.backend.cpu.JavaBackend;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.features.InputBatch;
import org.quorumsgd.model.learning.ExampleBatch;
import org.quorumsgd.model.learning.NetworkComputation;
import org.quorumsgd.model.network.Architecture;
import org.quorumsgd.model.network.Presets;
import org.quorumsgd.model.task.Squared;
import org.quorumsgd.optimise.Adam;
import org.quorumsgd.optimise.GradientClip;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.schedule.ConstantSchedule;
import org.quorumsgd.vector.Vector;

/** A round of AdamW on the table preset with one id column. The minibatches use the same 40,000 ids, which are spread over all rows of the embedding. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Fork(jvmArgsAppend = {"--add-modules=jdk.incubator.vector", "-Xms4g"})
@SuppressWarnings("NullAway.Init") // JMH sets the fields
public class EmbeddingRounds implements Objective {
    private static final int IDS = 40_000;
    private static final int BATCH = 512;
    private static final AgentRules RULES = new AgentRules(
            new Adam(0.9, 0.999, 1e-6), new ConstantSchedule(0.001), GradientClip.NONE, new WeightDecay(0.1));

    @Param({"40000", "4000000"})
    public int rows;

    /** The difference between two lengths is the time of steps alone. */
    @Param({"1", "501"})
    public int steps;

    private List<Input> inputs;
    private List<ParameterBlock> blocks;
    private NetworkComputation computation;
    private AgentState state;

    @Setup
    public void prepare() {
        inputs = List.of(new Input.Floats(Input.DENSE, List.of(13)), new Input.Indices("id", rows));
        Architecture network = Presets.of(
                ConfigurationLoader.fromText("model.preset = table, data.table = rows", "", List.of()), inputs, 1);
        Model model = network.initialModel(1);
        blocks = network.blocks();
        computation = new JavaBackend(0).open(network, new Squared());
        state = new AgentState(
                0,
                0,
                model.parameters(),
                model.parameters().zeros(),
                model.parameters().zeros(),
                model.statistics());
    }

    @Benchmark
    public RoundResult round() {
        RoundResult result = AgentRound.run(
                state,
                new RoundPlan(0, steps, 0, 0, List.of(), true, null, 0),
                CommonSignal.of(state.position()),
                RULES,
                this);
        state = result.state();
        return result;
    }

    private ExampleBatch batch(long step) {
        UniformRandomProvider random = RandomStreams.ofKey(step);
        ExampleBatch batch = new ExampleBatch(InputBatch.empty(inputs, BATCH), new float[BATCH]);
        for (int row = 0; row < BATCH; row++) {
            batch.targets()[row] = random.nextFloat();
            batch.inputs().sparse("id").add(random.nextInt(IDS) * (rows / IDS), 1);
            batch.inputs().sparse("id").endRow();
        }
        return batch;
    }

    @Override
    public SparseGradient sparseGradient(long step, Vector parameters, Vector statistics, Vector gradient) {
        return computation.sparseGradient(batch(step), step, parameters, statistics, gradient);
    }

    @Override
    public double gradient(long step, Vector parameters, Vector statistics, Vector gradient) {
        return computation.gradient(batch(step), step, parameters, statistics, gradient);
    }

    @Override
    public double probe(Vector parameters, Vector statistics, Vector gradient) {
        return gradient(0, parameters, statistics, gradient);
    }

    @Override
    public EvaluationSums evaluate(Split split, Model model) {
        return EvaluationSums.ZERO;
    }

    @Override
    public Vector recalibratedStatistics(Model model) {
        return model.statistics();
    }

    @Override
    public List<ParameterBlock> blocks() {
        return blocks;
    }

    @Override
    public void close() {}
}
