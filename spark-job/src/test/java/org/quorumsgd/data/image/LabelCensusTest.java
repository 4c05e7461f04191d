package org.quorumsgd.data.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.quorumsgd.config.Decoding;
import org.quorumsgd.platform.io.DataProblems;

final class LabelCensusTest {
    private static Classes classesOf(Decoding decoding, String... labels) {
        LabelCensus census = new LabelCensus();
        for (int row = 0; row < 2 * labels.length; row++) {
            census.add("train", row, labels[row % labels.length]);
        }
        DataProblems problems = new DataProblems();
        Classes classes = census.classes(Optional.empty(), decoding, problems);
        problems.throwIfAny();
        return classes;
    }

    @Test
    void numbersKeepTheirSpellingAndAreFoundByTheirValue() {
        Classes classes = classesOf(Decoding.VIEWER, "100", "09", "20");
        assertThat(classes.all()).containsExactly("09", "20", "100");
        assertThat(List.of("09", "9", "20.0", "100", "7", "cat"))
                .map(classes::of)
                .containsExactly(0, 0, 1, 2, -1, -1);
    }

    @Test
    void basicDecodingNamesCountedClassesByPlainNumbers() {
        assertThat(classesOf(Decoding.BASIC, "02", "01").all()).containsExactly("1", "2");
        assertThat(classesOf(Decoding.VIEWER, "02", "01").all()).containsExactly("01", "02");
    }

    @Test
    void numbersAmongWordsAreTexts() {
        Classes classes = classesOf(Decoding.VIEWER, "cat", "9", "10");
        assertThat(List.of("10", "9", "cat", "09")).map(classes::of).containsExactly(0, 1, 2, -1);
    }
}
