package org.quorumsgd.suite;

import java.util.ArrayList;
import java.util.List;
import java.util.function.DoubleSupplier;
import java.util.stream.DoubleStream;
import org.quorumsgd.agent.CommonSignal;
import org.quorumsgd.agent.RoundPlan;
import org.quorumsgd.ensemble.Ensemble;
import org.quorumsgd.measure.CentreAndSpread;
import org.quorumsgd.measure.Synchronization;
import org.quorumsgd.vector.ExactSum;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.SliceFunction;
import org.quorumsgd.vector.Slices;
import org.quorumsgd.vector.Vector;

/** Times what a sharded round does with vectors, one thing at a time, at a size for which nothing is predicted. */
final class RoundParts implements AutoCloseable {
    static final int PARAMETERS = 16 * Slices.LENGTH;
    static final int AGENTS = 12;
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

    /** Of a core for a coordinate of one vector, less the same call without that work. */
    double nanos(RoundCost.Part part) {
        Vector signal = centre;
        DoubleSupplier call = timed(() -> ensemble.ask("nothing", (state, objective) -> 0));
        return switch (part) {
            case MOVE -> beyond(call, this::roundWithoutSignal) / AGENTS;
            case FETCH ->
                beyond(
                                call,
                                timed(() -> ensemble.ask(
                                        "fetch",
                                        (state, objective) -> signal.copy().length())))
                        / AGENTS;
            case SUM -> beyond(summing(positions.subList(0, 2)), summing(positions)) / (AGENTS - 2);
            case CENTRE -> beyond(timed(() -> ensemble.store().whole("nothing", () -> 0)), timed(this::newCentre));
            case CALLS, AGENT, BARE -> throw new IllegalArgumentException(part.text);
        };
    }

    private DoubleSupplier summing(List<Vector> some) {
        return timed(() -> ensemble.store().map("sum", some, RoundParts::sums));
    }

    /** As in a round: of the old one, with two norms and two distances. */
    private void newCentre() {
        ensemble.store().map("centre", List.of(centre), (begin, old) -> {
            CentreAndSpread spread = CentreAndSpread.of(old);
            Vector next = spread.centre();
            List<ExactSum> sums = new ArrayList<>(Synchronization.squares(spread, next));
            sums.add(Slices.squaredNorm(next));
            return new SliceFunction.Result(List.of(next), sums);
        });
        ensemble.store().keepOnly(List.of(centre));
    }

    /** Nanoseconds beyond the steps. */
    private double roundWithoutSignal() {
        RoundPlan plan = new RoundPlan(0, 1, 0, 0, List.of(), false, null, 0);
        CommonSignal unfelt = new CommonSignal(centre, HeapVector.zeros(0));
        return ExchangeContender.nanosBeyondSteps(() -> ensemble.round(plan, unfelt));
    }

    private static SliceFunction.Result sums(int begin, List<Vector> x) {
        return SliceFunction.Result.of(CentreAndSpread.of(x).squares());
    }

    private static Vector centreOf(List<Vector> x) {
        return CentreAndSpread.of(x).centre();
    }

    private static double beyond(DoubleSupplier without, DoubleSupplier work) {
        double median = DoubleStream.generate(() -> work.getAsDouble() - without.getAsDouble())
                .limit(TURNS)
                .sorted()
                .toArray()[TURNS / 2];
        return median * ExchangeComparison.EXECUTORS / PARAMETERS;
    }

    private static DoubleSupplier timed(Runnable work) {
        return () -> {
            long begin = System.nanoTime();
            work.run();
            return (double) (System.nanoTime() - begin);
        };
    }

    @Override
    public void close() {
        ensemble.close();
    }
}
