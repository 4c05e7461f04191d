package org.quorumsgd.benchmarks;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.infra.Blackhole;
import org.quorumsgd.algorithm.SynchronousRule;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.quorum.QuorumState;
import org.quorumsgd.rule.Round;
import org.quorumsgd.rule.Slice;
import org.quorumsgd.rule.Tensor;
import org.quorumsgd.rule.Update;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Piecewise;
import org.quorumsgd.vector.Vector;

/** The filter of the algorithm spectral on one of 32 executors' share of 110 million parameters, all in matrices of one width. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Fork(jvmArgsAppend = "--add-modules=jdk.incubator.vector")
@SuppressWarnings("NullAway.Init") // JMH sets the fields
public class SpectralFilter {
    private static final int AGENTS = 32;
    private static final int SHARE = 110_000_000 / AGENTS;

    @Param({"128", "768", "3072"})
    public int columns;

    private Update update;
    private List<Vector> agents;

    @Setup
    public void prepare() {
        int rows = 2 * SHARE / columns;
        List<Tensor> tensors = List.of(new Tensor("weight", List.of(rows, columns), 0, rows * columns, false));
        Round onlyTensors = (Round) Proxy.newProxyInstance(
                Round.class.getClassLoader(),
                new Class<?>[] {Round.class},
                (any, method, arguments) -> method.getName().equals("tensors") ? tensors : 1.0);
        update = SynchronousRule.of(ConfigurationLoader.fromText("algorithm = spectral", "", List.of()))
                .update(onlyTensors);
        SplittableRandom random = new SplittableRandom(1);
        agents = new ArrayList<>();
        for (int agent = 0; agent < AGENTS; agent++) {
            float[] values = new float[Piecewise.LENGTH];
            for (int i = 0; i < values.length; i++) {
                values[i] = (float) random.nextGaussian();
            }
            agents.add(HeapVector.owning(values));
        }
    }

    @Benchmark
    public void share(Blackhole results) {
        QuorumState state = new QuorumState(agents.get(1), agents.get(2));
        for (int begin = 0; begin < SHARE; begin += Piecewise.LENGTH) {
            results.consume(update.next(new Slice(begin, agents, agents.get(0), agents.get(0), state)));
        }
    }
}
