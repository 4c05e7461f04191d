package org.quorumsgd.data.table.fit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.data.table.select.TablePlan;
import org.quorumsgd.model.task.Classification;
import org.quorumsgd.model.task.Task;

final class PositiveClassTest {
    @ParameterizedTest
    @CsvSource({
        "fraud, ok, fraud, '', '', fraud",
        "ham, spam, spam, '', '', spam",
        "a, b, neither, '', '', b",
        "0, 1, 0, '', '', 1",
        "1, 2, 2, '', '', 2",
        "Yes, no, no, '', '', Yes",
        "fraud, ok, ok, fraud, '', fraud",
        "fraud, ok, fraud, gone, '', fraud",
        "fraud, ok, fraud, fraud, data.positive-class = ok, ok",
        "0, 1, 1, '', data.positive-class = false, 0",
        "1, 2, 2, '', data.positive-class = 1.0, 1",
        "fraud, ok, fraud, fraud, selection.threshold = 0.3, second"
    })
    void theFirstRuleThatAppliesDecides(
            String first, String second, String rare, String before, String setting, String expected) {
        List<String> classes = List.of(first, second);
        Optional<Task> earlier = before.isEmpty()
                ? Optional.empty()
                : Optional.of(new Classification("label", classes, "", List.of(), null, before));
        var configuration =
                ConfigurationLoader.fromText("data { format = table, table = rows }\n" + setting, "test", List.of());

        assertThat(PositiveClass.of(TablePlan.of(configuration), classes, name -> name.equals(rare) ? 1 : 9, earlier)
                        .orElse("second"))
                .isEqualTo(expected);
    }
}
