package org.quorumsgd.data.table.scan;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.DoubleBinaryOperator;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.quorumsgd.data.table.column.Feature;
import org.quorumsgd.data.table.column.NumberKind;
import org.quorumsgd.data.table.select.Roles;
import org.quorumsgd.data.table.select.SelectedColumns;
import org.quorumsgd.model.features.Cell;

/** The label depends on the first two of three numbers, and has noise. */
final class DetailDetectionTest {
    private static final int ROWS = 12_000;
    private final Random random = new Random(1);
    private final double[][][] values = new double[3][1][];
    private final double[] times =
            DoubleStream.generate(() -> Double.NaN).limit(ROWS).toArray();
    private final double[] entities = times.clone();

    private String entity = "";

    DetailDetectionTest() {
        Stream.of(values).forEach(column -> column[0] = random.doubles(ROWS).toArray());
    }

    private CodeDetection detection(long rows, DoubleBinaryOperator label) {
        List<Feature> features = Stream.of("a", "b", "c")
                .map(name -> new Feature(name, NumberKind.FLOAT))
                .toList();
        Roles roles = new Roles(List.of("y"), "", "", "", "", entity, false, false, false, false);
        double[] y = new double[ROWS];
        Arrays.setAll(
                y, row -> label.applyAsDouble(values[0][0][row], values[1][0][row]) + 0.3 * random.nextGaussian());
        return new CodeDetection(
                new SelectedColumns(roles, false, features, true, Map.of()),
                new SampleColumns(new double[ROWS], times, entities, new double[ROWS][], values, new int[3][ROWS]),
                new double[][] {y},
                rows);
    }

    private DetailDetection.Detail detail(DoubleBinaryOperator label) {
        return new DetailDetection(detection(ROWS, label)).find(List.of());
    }

    private List<List<Integer>> grids(DoubleBinaryOperator label) {
        return detail(label).cells().stream()
                .map(level -> level.stream().map(Cell::source).toList())
                .distinct()
                .toList();
    }

    private List<Slot> codes(long rows, DoubleBinaryOperator label) {
        CodeDetection detection = detection(rows, label);
        return detection.codes(new DetailDetection(detection));
    }

    @Test
    void onlyFineStructureGetsAGrid() {
        assertThat(grids((a, b) -> Math.sin(70 * a) * Math.sin(70 * b))).containsExactly(List.of(0, 1));
        assertThat(grids((a, b) -> a + Math.sin(900 * b))).containsExactly(List.of(1));
        assertThat(grids((a, b) -> 5 * a * b + Math.sin(9 * a))).isEmpty();
        assertThat(grids((a, b) -> 0)).isEmpty();
    }

    @Test
    void detailThatAnotherColumnDrownsInTheMeanLabelsGetsNoGrid() {
        assertThat(grids((a, b) -> Math.sin(14_000 * b))).containsExactly(List.of(1));
        assertThat(grids((a, b) -> 15 * (a - 0.5) + Math.sin(14_000 * b))).isEmpty();
        assertThat(detail((a, b) -> 15 * (a - 0.5) + Math.sin(14_000 * b)).isDrowned())
                .isTrue();
        assertThat(detail((a, b) -> Math.sin(14_000 * b)).isDrowned()).isFalse();
        assertThat(detail((a, b) -> a).isDrowned()).isFalse();
    }

    @Test
    void neitherAnEntitysOwnRowsNorLaterOnesCount() {
        Arrays.setAll(values[0][0], row -> row % 500 + 0.5);
        DoubleBinaryOperator erratic = (a, b) -> Math.sin(a * a);
        assertThat(grids(erratic)).contains(List.of(0));
        entity = "customer";
        assertThat(grids(erratic)).isEmpty();
        Arrays.setAll(entities, row -> row % 500);
        assertThat(grids(erratic)).isEmpty();
        assertThat(grids((a, b) -> Math.sin(900 * b))).containsExactly(List.of(1));
        Arrays.fill(entities, Double.NaN);
        Arrays.setAll(times, row -> row % 500);
        assertThat(grids(erratic)).isEmpty();
    }

    @Test
    void anAmountIsNoCodeForItsRoundValuesNorForWhatAnotherColumnSays() {
        Arrays.setAll(values[0][0], row -> row % 2 == 0 ? 50 * random.nextInt(40) : random.nextInt(2000));
        assertThat(codes(1_000_000, (a, b) -> b)).isEmpty();
        Arrays.setAll(values[0][0], row -> row % 2 == 0 ? 51 * random.nextInt(40) : random.nextInt(2000));
        assertThat(codes(1_000_000, (a, b) -> b)).containsExactly(new Slot(0, 0));
        assertThat(codes(ROWS, (a, b) -> Math.sin(a * a))).containsExactly(new Slot(0, 0));
        Arrays.setAll(values[1][0], row -> Math.sin(values[0][0][row] * values[0][0][row]));
        assertThat(codes(ROWS, (a, b) -> b)).isEmpty();
    }
}
