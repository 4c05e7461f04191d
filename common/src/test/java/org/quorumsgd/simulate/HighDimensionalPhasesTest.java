package org.quorumsgd.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoublePredicate;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.quorumsgd.schedule.ConstantSchedule;

/**
 * What figures 4 to 6 of Boffi &amp; Slotine (2020) show, as statistics of 32 simulations in 100 dimensions with a fixed seed. Shares are
 * over 3,200 coordinates, which the loss couples weakly: a share has a standard error of about 0.5 / sqrt(3,200) = 0.009, and a mean loss, which deviates by
 * less than 1 within a gain, one of 0.2. Bounds leave 0.05 and 0.6 at the least to what was measured, and so fail by chance with less than
 * 1e-6 together.
 */
@Tag("slow")
final class HighDimensionalPhasesTest {
    private static final int SIMULATIONS = 32;
    private static final int DIMENSION = 100;
    private static final SimulationRules RULES = new SimulationRules(
            new CoupledDoubleWells(DIMENSION, 0.02, DoubleWell.DEFAULT, 240, 20),
            20,
            CommonVariable.CENTRE,
            new ConstantSchedule(0.001),
            0.9,
            6,
            3,
            4000,
            4000,
            false,
            Exchanges.PLAIN);
    private static final DoublePredicate IN_THE_MIDDLE = x -> Math.abs(x) < 0.6;
    /** Of the wells without waves. */
    private static final DoublePredicate IN_A_WELL = x -> Math.min(Math.abs(x + 1.4266), Math.abs(x - 1.4015)) < 0.4;

    private static final Map<Double, List<SimulationResult>> RUNS = new HashMap<>();

    @Test
    void lossFallsWithTheGainToAnOptimumAndRisesBeyond() {
        double best = loss(100);
        assertThat(best).isLessThan(loss(10) - 0.6);
        assertThat(loss(10)).isLessThan(loss(1) - 2);
        assertThat(loss(1)).isLessThan(loss(0) - 0.6);
        assertThat(best).isLessThan(loss(200) - 0.6);
        assertThat(loss(200)).isLessThan(loss(300) - 1.2);
        assertThat(loss(300)).isLessThan(loss(800) - 0.6);
    }

    @Test
    void uncoupledAgentsAreEverywhereAndTheirQuorumAtTheOrigin() {
        assertThat(share(agents(0), IN_A_WELL)).isBetween(0.5, 0.66);
        assertThat(share(agents(0), IN_THE_MIDDLE)).isBetween(0.1, 0.2);
        assertThat(share(quorums(0), IN_THE_MIDDLE)).isGreaterThan(0.9);
    }

    @Test
    void aLittleCouplingShiftsTheQuorumAndIsNotEnough() {
        assertThat(share(quorums(1), IN_THE_MIDDLE)).isBetween(0.43, 0.63);
        assertThat(share(quorums(1), IN_A_WELL)).isBetween(0.09, 0.19);
    }

    @Test
    void intermediateGainsClusterAgentsAndQuorumInTheWells() {
        assertThat(share(quorums(10), IN_A_WELL)).isGreaterThan(0.92);
        assertThat(share(quorums(100), IN_A_WELL)).isGreaterThan(0.92);
        // Stragglers between the clusters go with the gain.
        assertThat(share(agents(10), IN_A_WELL)).isBetween(0.84, 0.94);
        assertThat(share(agents(100), IN_A_WELL)).isGreaterThan(0.94);
    }

    @Test
    void thenTheClustersMergeAndQuorumsAreScatteredBetweenThem() {
        assertThat(share(quorums(200), IN_A_WELL)).isBetween(0.6, 0.8);
        assertThat(share(quorums(200), IN_THE_MIDDLE)).isBetween(0.12, 0.24);
    }

    @Test
    void aLargeGainLeavesAgentsAndQuorumNearTheOrigin() {
        assertThat(share(quorums(800), IN_THE_MIDDLE)).isGreaterThan(0.79);
        assertThat(share(agents(800), IN_THE_MIDDLE)).isGreaterThan(0.79);
        assertThat(share(quorums(800), IN_A_WELL)).isLessThan(0.07);
    }

    private List<SimulationResult> run(double gain) {
        return RUNS.computeIfAbsent(
                gain, k -> SimulationBlock.run(RULES, PaperModels.DRAWS, PaperModels.simulations(k, SIMULATIONS)));
    }

    private double loss(double gain) {
        return run(gain).stream()
                .mapToDouble(result -> result.losses()[1])
                .average()
                .orElseThrow();
    }

    private DoubleStream quorums(double gain) {
        return run(gain).stream().flatMapToDouble(result -> doubles(result.quorum()));
    }

    private DoubleStream agents(double gain) {
        return run(gain).stream().flatMapToDouble(result -> doubles(result.positions()));
    }

    private static DoubleStream doubles(float[] values) {
        return IntStream.range(0, values.length).mapToDouble(i -> values[i]);
    }

    private static double share(DoubleStream values, DoublePredicate where) {
        return values.map(value -> where.test(value) ? 1 : 0).average().orElseThrow();
    }
}
