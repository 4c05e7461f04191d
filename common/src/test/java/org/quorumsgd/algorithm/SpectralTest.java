package org.quorumsgd.algorithm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.apache.commons.math3.linear.MatrixUtils;
import org.apache.commons.math3.linear.RealMatrix;
import org.apache.commons.math3.linear.SingularValueDecomposition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.quorum.QuorumState;
import org.quorumsgd.rule.Round;
import org.quorumsgd.rule.Slice;
import org.quorumsgd.rule.Tensor;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Vector;

final class SpectralTest {
    private final SplittableRandom random = new SplittableRandom(1);

    @ParameterizedTest
    @CsvSource({"5, 40", "40, 5", "16, 16", "128, 300"})
    void flatteningGivesTheSingularValuesOfItsFormulaAndKeepsTheNorm(int rows, int columns) {
        float[] values = noise(3 + rows * columns + 2);
        for (int i = 0; i < columns; i++) {
            values[3 + i] *= 20;
        }
        float[] before = values.clone();
        SingularValueDecomposition given = new SingularValueDecomposition(matrix(values, 3, rows, columns));
        double squares = DoubleStream.of(given.getSingularValues())
                .map(each -> each * each)
                .sum();
        double mean = squares / Math.min(rows, columns);
        RealMatrix expected = given.getU()
                .multiply(MatrixUtils.createRealDiagonalMatrix(DoubleStream.of(given.getSingularValues())
                        .map(each -> each * inverseRoot(each * each / mean))
                        .toArray()))
                .multiply(given.getVT());

        Flattening.apply(values, 3, rows, columns);

        assertThat(matrix(values, 3, rows, columns)
                        .subtract(expected.scalarMultiply(Math.sqrt(squares) / expected.getFrobeniusNorm()))
                        .getFrobeniusNorm())
                .isLessThan(1e-5 * Math.sqrt(squares));
        assertThat(values)
                .startsWith(Arrays.copyOf(before, 3))
                .endsWith(before[before.length - 2], before[before.length - 1]);
    }

    private static double inverseRoot(double eigenvalue) {
        return DoubleStream.of(0.08, 4, 200)
                .map(shift -> Math.sqrt(shift) / (eigenvalue + shift))
                .sum();
    }

    @ParameterizedTest
    @ValueSource(floats = {0, 1e-40f, 1, 1e30f})
    void aMatrixOfRankOneStaysAsItIsAtAnyScale(float value) {
        float[] values = new float[200 * 300];
        Arrays.fill(values, 300, 600, value);

        Flattening.apply(values, 0, 200, 300);

        assertThat(values[300]).isCloseTo(value, within(value / 1000));
        assertThat(values[0]).isZero();
    }

    @Test
    void aMaskedWeightStays() {
        float[] triangle = {1, 0, 2, 3};

        Flattening.apply(triangle, 0, 2, 2);

        assertThat(triangle[1]).isZero();
        assertThat(triangle[0]).isGreaterThan(1.5f);
    }

    @Test
    void aMaskedWeightThatDecaysGetsNothingOfItsNeighbours() {
        List<Tensor> matrix = List.of(new Tensor("weight", List.of(2, 2), 0, 4, false));

        QuorumState next = next(matrix, 0, new float[] {1, -1e-4f, 2, 3}, new float[] {1.01f, -1e-4f, 2.01f, 3.01f});

        assertThat(next.quorum().hostValues()[1]).isCloseTo(-1.6e-4f, within(1e-6f));
        assertThat(next.quorum().hostValues()[0]).isGreaterThan(1.5f * 1.6f);
    }

    @Test
    void aMoveIsStretchedToTheLengthOfAnAgentsOwnButAnEmbeddingIsNot() {
        List<Tensor> tensors = List.of(
                new Tensor("agreed", List.of(2), 0, 2, false),
                new Tensor("apart", List.of(2), 2, 4, false),
                new Tensor("embedding", List.of(1, 2), 4, 6, true));

        QuorumState next = next(tensors, 0, new float[] {1, 2, 1, 0.75f, 1, 0}, new float[] {1, 2, 1, -0.75f, 0, 0});

        assertThat(next.quorum().hostValues())
                .containsExactly(new float[] {1.6f, 3.2f, 1.25f * 1.6f, 0, 0.5f, 0}, within(1e-6f));
        assertThat(next.rate().hostValues()).containsExactly(1, 2, 1, 0, 0, 0);
    }

    @Test
    void theLongMoveOfOneAgentIsNeitherStretchedNorHurried() {
        float[][] agents = new float[8][100];
        Stream.of(agents).forEach(agent -> Arrays.fill(agent, -0.01f));
        Arrays.fill(agents[0], 8.07f);
        float[] velocity = new float[100];
        Arrays.fill(velocity, 1);

        QuorumState next =
                next(List.of(new Tensor("bias", List.of(100), 0, 100, false)), 0, HeapVector.owning(velocity), agents);

        assertThat(next.quorum().hostValues()[0]).isCloseTo(1.6f + 0.36f, within(1e-3f));
    }

    @ParameterizedTest
    @CsvSource({"10, 1, 1.6", "10, 4, 5", "10, 7, 7"})
    void aMoveIsAtMostHalfOfTheTensorOrAnAgentsOwn(float start, float move, float expected) {
        QuorumState state = new QuorumState(HeapVector.of(start), HeapVector.zeros(1));

        QuorumState next =
                next(List.of(new Tensor("bias", List.of(1), 0, 1, false)), 0, state, new float[] {start + move});

        assertThat(next.quorum().hostValues()[0]).isCloseTo(start + expected, within(1e-5f));
        assertThat(next.rate().hostValues()[0]).isCloseTo(expected / 1.6f, within(1e-5f));
    }

    @Test
    void theLastMatrixMayGrowFurther() {
        List<Tensor> tensors = List.of(
                new Tensor("hidden", List.of(1, 1), 0, 1, false),
                new Tensor("head", List.of(1, 1), 1, 2, false),
                new Tensor("bias", List.of(1), 2, 3, false));
        QuorumState start = new QuorumState(HeapVector.of(1, 1, 1), HeapVector.zeros(3));

        QuorumState next = next(tensors, 0, start, new float[] {7, 7, 7});

        assertThat(next.quorum().hostValues()).containsExactly(new float[] {7, 9, 7}, within(1e-5f));
    }

    /** The moves 1 and 3 have the evenness 0.36, so they settle over the whole run. */
    @ParameterizedTest
    @CsvSource({"1, 3.2", "0.5, 2.6", "0, 2"})
    void unevenMovesEndAtTheAgentsMeanButEvenOnesStayFiltered(double remaining, float uneven) {
        List<Tensor> tensors =
                List.of(new Tensor("uneven", List.of(1), 0, 1, false), new Tensor("even", List.of(1), 1, 2, false));
        QuorumState start = new QuorumState(HeapVector.zeros(2), HeapVector.zeros(2));

        QuorumState next = next(tensors, 0, start, remaining, new float[] {1, 2}, new float[] {3, 2});

        assertThat(next.quorum().hostValues()).containsExactly(new float[] {uneven, 3.2f}, within(1e-6f));
    }

    @Test
    void onlyTheWholeRowsInASliceAreFlattened() {
        float[] move = noise(2 + 3 * 4 + 1);
        float[] expected = move.clone();
        Flattening.apply(expected, 2, 3, 4);
        HeapVector.owning(expected).scale(1.6f);

        QuorumState next = next(List.of(new Tensor("weight", List.of(9, 4), 1, 37, false)), 7, move);

        assertThat(next.quorum().hostValues()).containsExactly(expected, within(1e-5f));
    }

    @ParameterizedTest
    @CsvSource({"100, 1, 1.6", "100, -1, 0", "1, 1, 0"})
    void aLongTensorThatKeepsItsDirectionIsHurried(int length, float velocity, double exponent) {
        float[] move = new float[length];
        Arrays.fill(move, 1);
        Vector rate = HeapVector.owning(move).copy();
        rate.scale(velocity);

        QuorumState next = next(List.of(new Tensor("bias", List.of(length), 0, length, false)), 0, rate, move);

        assertThat((double) next.quorum().hostValues()[0])
                .isCloseTo((1.6 + 0.36 * velocity) * Math.exp(exponent), within(1e-5));
    }

    @ParameterizedTest
    @CsvSource({"0.985, 0.16", "0.925, 0.8", "0.85, 1.6", "0.1, 1.6"})
    void theHurryWarmsUp(double remaining, double exponent) {
        float[] move = new float[100];
        Arrays.fill(move, 1);
        QuorumState start = new QuorumState(HeapVector.zeros(100), HeapVector.owning(move.clone()));

        QuorumState next = next(List.of(new Tensor("bias", List.of(100), 0, 100, false)), 0, start, remaining, move);

        assertThat((double) next.quorum().hostValues()[0]).isCloseTo(1.96 * Math.exp(exponent), within(1e-5));
    }

    @ParameterizedTest
    @CsvSource({"1, 1.4", "8, 1.4", "10, 1.2649111", "16, 1"})
    void theMoveOfFewMinibatchesIsLengthened(int period, float factor) {
        QuorumState start = new QuorumState(HeapVector.zeros(1), HeapVector.zeros(1));

        QuorumState next = next(
                period, List.of(new Tensor("bias", List.of(1), 0, 1, false)), 0, start, 1, new float[][] {{1}, {1}});

        assertThat(next.quorum().hostValues()[0]).isCloseTo(1.6f * factor, within(1e-5f));
    }

    @Test
    void theLongestMovesConvergeWhereAgentsReachTheMinimumInEachRound() {
        QuorumState state = new QuorumState(HeapVector.of(99), HeapVector.zeros(1));

        for (int round = 0; round < 100; round++) {
            state = next(1, List.of(new Tensor("bias", List.of(1), 0, 1, false)), 0, state, 1, new float[] {100});
        }

        assertThat(state.quorum().hostValues()[0]).isCloseTo(100, within(1e-3f));
    }

    private static QuorumState next(List<Tensor> tensors, int begin, float[]... positions) {
        return next(tensors, begin, HeapVector.zeros(positions[0].length), positions);
    }

    /** Returns the state after a round that began at the origin. */
    private static QuorumState next(List<Tensor> tensors, int begin, Vector velocity, float[]... positions) {
        return next(tensors, begin, new QuorumState(velocity.zeros(), velocity), positions);
    }

    private static QuorumState next(List<Tensor> tensors, int begin, QuorumState state, float[]... positions) {
        return next(tensors, begin, state, 1, positions);
    }

    private static QuorumState next(
            List<Tensor> tensors, int begin, QuorumState state, double remaining, float[]... positions) {
        return next(40, tensors, begin, state, remaining, positions);
    }

    private static QuorumState next(
            int period, List<Tensor> tensors, int begin, QuorumState state, double remaining, float[]... positions) {
        SynchronousRule rule = SynchronousRule.of(
                ConfigurationLoader.fromText("algorithm = spectral, coupling.period = " + period, "test", List.of()));
        List<Vector> agents =
                Stream.of(positions).<Vector>map(HeapVector::owning).toList();
        Vector centre = agents.get(0).zeros();
        agents.forEach(agent -> centre.axpy(1f / agents.size(), agent));
        Round round = (Round) Proxy.newProxyInstance(
                Round.class.getClassLoader(),
                new Class<?>[] {Round.class},
                (any, method, arguments) -> method.getName().equals("tensors") ? tensors : remaining);
        return rule.update(round).next(new Slice(begin, agents, centre, centre.zeros(), state));
    }

    private float[] noise(int length) {
        float[] values = new float[length];
        for (int i = 0; i < length; i++) {
            values[i] = (float) random.nextGaussian();
        }
        return values;
    }

    private static RealMatrix matrix(float[] values, int begin, int rows, int columns) {
        RealMatrix matrix = MatrixUtils.createRealMatrix(rows, columns);
        for (int i = 0; i < rows * columns; i++) {
            matrix.setEntry(i / columns, i % columns, values[begin + i]);
        }
        return matrix;
    }
}
