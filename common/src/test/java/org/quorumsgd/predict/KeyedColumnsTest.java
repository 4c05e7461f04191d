package org.quorumsgd.predict;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.time.ZoneId;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.quorumsgd.config.TrainingLoss;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.ElementDropout;
import org.quorumsgd.model.features.FeatureSources;
import org.quorumsgd.model.features.InputBatch;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.features.RecordWriter;
import org.quorumsgd.model.features.SparseRows;
import org.quorumsgd.model.features.Transform;
import org.quorumsgd.model.task.Classification;
import org.quorumsgd.model.task.Task;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.values.ColumnReading;
import org.quorumsgd.values.ColumnType;
import org.quorumsgd.values.WrittenForm;

/** What the values of lists and maps mean. A record has their number of entries, and then each index with its value. */
final class KeyedColumnsTest {
    private static Preprocessing model(Column.Kind kind, double pooled, String... keys) {
        Column column = new Column(
                "a.b",
                kind,
                0,
                List.of(keys),
                pooled,
                new float[0],
                new float[0],
                new Transform.Entries(keys.length + 1, 1, false, true));
        Task task = new Classification("y", List.of("no", "yes"), "", List.of(), null, null);
        return Preprocessing.fromJson(
                new Preprocessing(TrainingLoss.CROSS_ENTROPY, task, List.of(column)).toJson(), "test");
    }

    private static final Preprocessing TAGS = model(Column.Kind.LIST, 0.1, "red", "12", "\u00e9");

    private static float[] record(Preprocessing model, @Nullable Object value) {
        return ofRow(model, Collections.singletonMap("a.b", value));
    }

    private static float[] ofRow(Preprocessing model, Map<String, ?> row) {
        JavaColumn column = new JavaColumn(
                model.columns().get(0),
                false,
                ColumnReading.of("a.b", ColumnType.OTHER, WrittenForm.NONE),
                ZoneId.of("UTC"));
        return new RecordWriter(model).record(new JavaRow(List.of(column), row), 0);
    }

    @Test
    void orderTypesAndNullElementsDoNotCount() {
        assertThat(record(TAGS, Arrays.asList(12.0, null, "new", "e\u0301", "12")))
                .containsExactly(4, 0, 0.5f, 2, 0.5f, 2, 0.5f, 3, 0.5f);
        assertThat(record(TAGS, new long[] {12}))
                .isEqualTo(record(TAGS, Set.of("12")))
                .containsExactly(1, 2, 1);
        assertThat(record(TAGS, null)).isEqualTo(record(TAGS, List.of())).containsExactly(0);
    }

    @Test
    void anUnseenIdHasNoValueIfTrainingHadNoRareOne() {
        Preprocessing complete = model(Column.Kind.LIST, 0, "red");
        assertThat(record(complete, List.of("new"))).containsExactly(1, 0, 0);
        assertThat(complete.layout().status(0, record(complete, List.of("x", "red", "y")), 0))
                .isEqualTo(Column.Status.UNSEEN);
        assertThat(complete.layout().status(0, record(complete, List.of("x", "red")), 0))
                .isEqualTo(Column.Status.KNOWN);
    }

    @Test
    void aLongListOrASingleValueIsRejected() {
        assertThat(record(TAGS, new int[10_000])).hasSize(20_001);
        assertThatThrownBy(() -> record(TAGS, new int[10_001]))
                .hasMessageContainingAll("10001 elements", "slice(a.b, 1, 10000)");
        assertThatThrownBy(() -> record(TAGS, "red")).hasMessageContainingAll("column a.b", "list of ids");
    }

    @Test
    void aWarmStartFollowsTheIdsByName() {
        Preprocessing later = model(Column.Kind.LIST, 0.1, "12", "new", "red");
        assertThat(FeatureSources.of(later, Preprocessing.LOOKUPS, TAGS)).containsExactly(0, 2, 0, 1);
        assertThat(FeatureSources.of(later, Preprocessing.LOOKUPS, model(Column.Kind.LIST, 0, "red")))
                .containsExactly(-1, -1, -1, 1);
    }

    @Test
    void dropoutKeepsTheMeanAndOtherColumns() {
        InputBatch batch = InputBatch.empty(TAGS.inputs(), 1);
        SparseRows rows = batch.sparse(Preprocessing.LOOKUPS);
        IntStream.range(0, 20_000).forEach(entry -> rows.add(entry < 10_000 ? 3 : 4, 1));
        ElementDropout.of(TAGS, 40).forEach(dropout -> dropout.apply(batch, RandomStreams.ofKey(1)));
        double[] own = IntStream.range(0, 10_000)
                .mapToDouble(entry -> rows.values()[entry])
                .toArray();
        assertThat(DoubleStream.of(own).filter(x -> x == 0).count()).isBetween(2800L, 3200L);
        assertThat(DoubleStream.of(own).sum()).isCloseTo(10_000, within(300.0));
        assertThat(Arrays.copyOfRange(rows.values(), 10_000, 20_000)).containsOnly(1);
        assertThat(ElementDropout.of(TAGS, 41)).isEmpty();
    }

    @Test
    void aMapKeepsItsFiniteNumbersOtherThanZero() {
        Preprocessing amounts = model(Column.Kind.MAP, 0.1, "red", "12");
        Map<Object, @Nullable Object> map =
                new HashMap<>(Map.of(12, -2.5, "red", true, "new", 7, "zero", 0, "far", Double.NaN));
        map.put("none", null);
        assertThat(record(amounts, map)).containsExactly(3, 0, 7, 1, 1, 2, -2.5f);
        assertThatThrownBy(() -> record(amounts, List.of(1))).hasMessageContaining("a map to numbers");
        assertThat(FeatureSources.of(amounts, Preprocessing.LOOKUPS, TAGS)).containsOnly(FeatureSources.NONE);
    }

    @Test
    void aFieldMayComeInItsStruct() {
        assertThat(ofRow(TAGS, Map.of("a", Map.of("b", List.of("red"))))).containsExactly(1, 1, 1);
        assertThat(ofRow(TAGS, Map.of("a", Map.of())))
                .isEqualTo(ofRow(TAGS, Collections.singletonMap("a", null)))
                .containsExactly(0);
        assertThatThrownBy(() -> ofRow(TAGS, Map.of("a", 1))).hasMessageContaining("no column a.b");
    }
}
