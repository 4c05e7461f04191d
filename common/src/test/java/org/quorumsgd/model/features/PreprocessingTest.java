package org.quorumsgd.model.features;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.TrainingLoss;
import org.quorumsgd.model.task.Classification;
import org.quorumsgd.model.task.Label;
import org.quorumsgd.model.task.Regression;
import org.quorumsgd.model.task.Squared;

final class PreprocessingTest {
    private static final float NAN = Float.NaN;
    private static final float[] NONE = {};

    private static final Preprocessing TABLE = new Preprocessing(
            TrainingLoss.SQUARED,
            Regression.of(new Squared(), List.of(new Label("y", 10, 2))),
            List.of(
                    new Column("words", Column.Kind.TEXT, 0, List.of(), 0, NONE, NONE, new Transform.Entries(8, 1)),
                    new Column(
                            "x",
                            Column.Kind.NUMBER,
                            1,
                            List.of(),
                            0,
                            new float[] {0},
                            new float[] {40},
                            new Transform.Bins(List.of(new BinnedNumber(
                                    0,
                                    CalendarPart.NONE,
                                    20,
                                    5,
                                    new float[] {0, 10, 20, 40},
                                    2,
                                    new float[] {5},
                                    true)))),
                    new Column(
                            "city",
                            Column.Kind.CATEGORY,
                            1,
                            List.of("Graz", "Lyon"),
                            0.1,
                            NONE,
                            NONE,
                            new Transform.Lookup(2, true, false, false))));

    private static InputBatch batch(Preprocessing preprocessing, float... record) {
        InputBatch batch = InputBatch.empty(preprocessing.inputs(), 1);
        preprocessing.layout().writer(batch).write(record, 0);
        return batch;
    }

    /** Returns three bins, a point and the gap of x, then other, missing, Graz and Lyon. */
    private static float[] lookups(float x, float city) {
        SparseRows rows = batch(TABLE, x, city, 0).sparse(Preprocessing.LOOKUPS).unchained();
        float[] features = new float[9];
        for (int entry = 0; entry < rows.begin(1); entry++) {
            features[rows.indices()[entry]] += rows.values()[entry];
        }
        return features;
    }

    @Test
    void binsAreRampsThatAreZeroAtTheOrigin() {
        assertThat(lookups(20, 0)).containsExactly(0, 0, 0, 0, 0, 0, 0, 1, 0);
        assertThat(lookups(25, 1)).containsExactly(0, 0, 0.25f, 0, 0, 0, 0, 0, 1);
        assertThat(lookups(5, Column.UNSEEN)).containsExactly(-0.5f, -1, 0, 1, 0, 1, 0, 0, 0);
        assertThat(lookups(Float.NEGATIVE_INFINITY, NAN)).containsExactly(0, 0, 0, 0, 1, 0, 0, 0, 0);
    }

    @Test
    void anOutlierIsClipped() {
        assertThat(batch(TABLE, 40, 0, 0).dense()).containsExactly(2.4f); // 4 / sqrt(1 + 16 / 9)
        assertThat(batch(TABLE, Float.MAX_VALUE, 0, 0).dense()).containsExactly(3);
        assertThat(lookups(Float.MAX_VALUE, 0)).isEqualTo(lookups(40, 0));
    }

    @Test
    void aRecordTellsHowItDiffersFromTraining() {
        RecordLayout layout = TABLE.layout();
        float[] record = {41, Column.UNSEEN, 0};
        assertThat(IntStream.range(0, 3).mapToObj(column -> layout.status(column, record, 0)))
                .containsExactly(Column.Status.MISSING, Column.Status.OUT_OF_RANGE, Column.Status.UNSEEN);
    }

    @Test
    void aColumnOfAnyLengthCanComeFromAnotherRecord() {
        float[] record = {-7, 1, 0, 1, 3, 1};
        float[] other = {-8, 2, 1, 2, 4, 0.5f, 5, 0.5f};
        assertThat(TABLE.layout().mixed(record, other, 0, 1)).containsExactly(-7, 1, 0, 2, 4, 0.5f, 5, 0.5f);
        assertThat(TABLE.layout().mixed(record, other, 2, 1)).containsExactly(-7, 1, 1, 1, 3, 1);
    }

    @Test
    void itsFileHoldsAllOfIt() {
        assertThat(Preprocessing.fromJson(TABLE.toJson(), "file"))
                .usingRecursiveComparison()
                .isEqualTo(TABLE);
    }

    @Test
    void version1OfTheFileOpens() {
        Preprocessing read = Preprocessing.fromJson("""
                {"format": 1, "loss": "cross-entropy", "label": "y", "classes": ["a", "b"], "targetMean": 0.0, "targetDeviation": 1.0,
                 "columns": [{"name": "c", "numbers": 1, "categories": ["p", "q"], "mean": [], "deviation": []},
                             {"name": "v", "numbers": 2, "categories": [], "mean": [1.0, 2.0], "deviation": [2.0, 4.0]}]}""", "file");
        assertThat(read.classes()).containsExactly("a", "b");
        assertThat(batch(read, 1, 5, NAN).dense()).containsExactly(0, 1, 2, 0);
    }

    @Test
    void formatThreeKeepsTheSecondClassPositiveAndItsOffsetInTheNetwork() {
        String json = """
                {"format": 3, "loss": "LOSS", "label": "y", "classes": ["fraud", "ok"], "threshold": 0.2, "targetMean": 0, "targetDeviation": 1,
                 "columns": [{"name": "o", "kind": "number", "numbers": 1, "transform": "offset", "logarithm": false, "center": 1, "scale": 2}]}""";
        var classes = (Classification) Preprocessing.fromJson(json.replace("LOSS", "cross-entropy"), "file")
                .task();
        assertThat(classes.predict(new float[] {0.7f, 0.3f})).isEqualTo(1);
        Preprocessing numbers = Preprocessing.fromJson(json.replace("LOSS", "squared"), "file");
        assertThat(ExactOffset.of(numbers)).isEmpty();
        assertThat(numbers.layout().offset(new float[] {5}, 0)).isEqualTo(2);
    }

    @Test
    void aLaterOrDamagedFileIsRejectedInOneLine() {
        assertThatThrownBy(() -> Preprocessing.fromJson("{\"format\": 6}", "file"))
                .hasMessage("Invalid format of file: 6 (expected at most 5; this file needs a newer Quorum)");
        assertThatThrownBy(() -> Preprocessing.fromJson(TABLE.toJson().replace("edges", "other"), "file"))
                .isInstanceOf(InvalidInputException.class)
                .hasMessageContaining("edges")
                .hasMessageNotContaining("\n");
    }

    @Test
    void aDateHasItsCalendarParts() {
        float days = 19_782.75f; // Thursday, 2024-02-29, at 18:00
        assertThat(Stream.of(CalendarPart.values()).map(part -> part.of(days)))
                .containsExactly(days, 2f, 29f, 3f, 18f, 365f);
        assertThat(CalendarPart.WEEKDAY.of(-0.5f)).isEqualTo(2);
    }

    @Test
    void wordsAreHashedWhateverTheirCaseAndPunctuation() {
        assertThat(HashedWords.indices("a", 1 << 24)).containsExactly(0xe40c292c >>> 8); // FNV-1a's own test value
        assertThat(HashedWords.indices("Très bien, très!", 1 << 18))
                .hasSize(3)
                .isEqualTo(HashedWords.indices("très BIEN très", 1 << 18));
        assertThat(HashedWords.indices("東京", 1 << 18)).hasSize(2);
    }
}
