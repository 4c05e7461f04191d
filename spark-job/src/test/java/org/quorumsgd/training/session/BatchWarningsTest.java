package org.quorumsgd.training.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.quorumsgd.config.Notice;

final class BatchWarningsTest {
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private final BatchWarnings warnings = new BatchWarnings(new PrintStream(printed, true, UTF_8), 3);
    private final RunConsole console = warnings.console();

    private List<String> lines() {
        warnings.printRepeats();
        return printed.toString(UTF_8).lines().toList();
    }

    @Test
    void aWarningOfAllRunsNamesNoneAndIsNotRepeatedInTraining() {
        Notice few = Notice.warning("few rows");
        Notice unstable = Notice.warning("unstable");
        warnings.announce(
                new TreeMap<>(Map.of("a", List.of(few, unstable), "b", List.of(few), "c", List.of(few, unstable))));
        console.warn("b", "few rows");

        assertThat(lines()).containsExactly("Warning: few rows", "Warning: a, c: unstable");
    }

    @Test
    void aWarningInTrainingIsPrintedOnceAndItsOtherRunsAreNamedAtTheEnd() {
        for (String run : List.of("a", "b", "c")) {
            console.warn(run, "few rows");
            console.note("Positive class: yes");
        }
        console.warn("a", "alone");
        console.warn("b", "unstable");
        console.warn("c", "unstable");

        assertThat(lines())
                .containsExactly(
                        "Warning: a: few rows",
                        "Positive class: yes",
                        "Warning: a: alone",
                        "Warning: b: unstable",
                        "Warning 1 of a also applies to all other runs",
                        "The warning of b also applies to c");
    }
}
