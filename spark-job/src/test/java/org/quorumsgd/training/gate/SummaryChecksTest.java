package org.quorumsgd.training.gate;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.quorumsgd.run.Summary;

final class SummaryChecksTest {
    private static Summary withTest(String error, String loss) throws IOException {
        String json = Files.readString(Path.of("src/test/resources/org/quorumsgd/cli/run-0.1/summary.json"))
                .replaceFirst("(\"test_error\" : )[^,]*", "$1" + error)
                .replaceFirst("(\"test_loss\" : )[^,]*", "$1" + loss);
        return Summary.fromJson("summary.json", json.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void aRefusalSaysWhatHasRisen() throws IOException {
        assertThat(SummaryChecks.muchWorse(withTest("0.25", "1"), withTest("0.2", "1")))
                .isEmpty();
        assertThat(SummaryChecks.muchWorse(withTest("0.5", "1"), withTest("0.2", "1")))
                .contains(Finding.refusal("the held-out error rose from 0.200 to 0.500"));
        assertThat(SummaryChecks.notFinite(withTest("0.5", "\"NaN\"")))
                .contains(Finding.refusal("the held-out loss is not finite"));
    }
}
