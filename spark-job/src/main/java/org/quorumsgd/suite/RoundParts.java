package org.quorumsgd.suite;

import java.util.Arrays;
import java.util.List;
import java.util.stream.DoubleStream;
import org.quorumsgd.agent.GradientProbe;
import org.quorumsgd.ensemble.Ensemble;
import org.quorumsgd.measure.CentreOfMass;
import org.quorumsgd.measure.Synchronization;
import org.quorumsgd.vector.SliceFunction;
import org.quorumsgd.vector.Slices;
import org.quorumsgd.vector.Vector;

/** Times what a sharded round does with vectors, one thing at a time, at a size for which nothing is predicted. */
final class RoundParts implements AutoCloseable {
    static final int PARAMETERS = 16 * Slices.LENGTH;
    static final int AGENTS = 8;
    private static final int TURNS = 7;

    private final Ensemble ensemble;
    private final List<Vector> positions;
    private final Vector centre;

    RoundParts(Ensemble ensemble) {
        this.ensemble = ensemble;
        this.positions = ensemble.start().stream().map(ensemble::position).toList();
        this.centre = ensemble.store()
                .map("centre", positions, (begin, x) -> new SliceFunction.Result(List.of(centreOf(x)), List.of()))
                .vectors()
                .get(0);
    }

    /** Of a core for a coordinate of an agent, less the same job without that work. */
    double nanos(RoundCost.Part part) {
        Vector signal = centre;
        Runnable tasks = () -> ensemble.ask("nothing", (state, objective) -> 0);
        return switch (part) {
            case READ ->
                beyond(
                        tasks,
                        () -> ensemble.ask(
                                "read",
                                (state, objective) -> state.position().copy().length()));
            case FETCH ->
                beyond(
                        tasks,
                        () -> ensemble.ask(
                                "fetch", (state, objective) -> signal.copy().length()));
            case WRITE -> beyond(() -> ensemble.ask("ones", (state, objective) -> ones().length), this::write);
            case SUM ->
                beyond(
                        () -> ensemble.store().whole("nothing", () -> 0),
                        () -> ensemble.store().map("sum", positions, RoundParts::sums));
            case JOBS, TASK, BARE -> throw new IllegalArgumentException(part.text);
        };
    }

    private void write() {
        ensemble.store().keepOnly(List.of(centre));
        ensemble.probe("write", (state, objective) -> new GradientProbe.Answer(ones(), new double[0]));
    }

    /** Zeros are not written out. */
    private static float[] ones() {
        float[] ones = new float[PARAMETERS];
        Arrays.fill(ones, 1);
        return ones;
    }

    private static SliceFunction.Result sums(int begin, List<Vector> x) {
        Vector mean = centreOf(x);
        return SliceFunction.Result.of(Synchronization.squares(x, mean, mean));
    }

    private static Vector centreOf(List<Vector> x) {
        return CentreOfMass.of(x.stream().map(Vector::hostValues).toList());
    }

    private static double beyond(Runnable without, Runnable work) {
        double median = DoubleStream.generate(() -> timed(work) - timed(without))
                .limit(TURNS)
                .sorted()
                .toArray()[TURNS / 2];
        return median * ExchangeComparison.EXECUTORS / AGENTS / PARAMETERS;
    }

    private static double timed(Runnable work) {
        long begin = System.nanoTime();
        work.run();
        return (double) (System.nanoTime() - begin);
    }

    @Override
    public void close() {
        ensemble.close();
    }
}
