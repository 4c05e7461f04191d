package org.quorumsgd.training.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorumsgd.config.Backend;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.Keys;
import org.quorumsgd.platform.resources.Processor;
import org.quorumsgd.training.preflight.GpuRequest;
import org.quorumsgd.training.workload.CpuFallback;

final class GpuCheckTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        model.preset = lenet | 1 | TORCH | TORCH | GPU |
        model.preset = lenet | 1 | DL4J  | DL4J  | GPU |
        model.preset = lenet | 1 | none  | DL4J  | CPU | TORCH
        model.preset = lenet | 0 | TORCH | DL4J  | CPU |
        model.backend = dl4j | 1 | TORCH | DL4J  | CPU | DL4J
        model.file = a.json  | 1 | TORCH | DL4J  | CPU | DL4J
        model.preset = table | 1 | TORCH | JAVA  | CPU | JAVA
        """)
    void anOpenBackendIsTheOneThatUsesTheGpusAndAResumedRunKeepsIt(
            String setting, int gpus, String able, Backend expected, Processor processor, String blamed) {
        List<String> shown = new ArrayList<>();
        GpuCheck check = new GpuCheck(
                new GpuRequest(gpus, false),
                asked -> Optional.of(asked.value(Keys.MODEL_BACKEND).name())
                        .filter(backend -> !backend.equals(able))
                        .map(backend -> new CpuFallback(List.of(), backend)),
                new org.apache.hadoop.conf.Configuration(false),
                shown::add);
        Configuration given = ConfigurationLoader.fromText(setting, "test", List.of("data.path=rows"));

        Configuration chosen = check.forNewRun(given);

        assertThat(chosen.value(Keys.MODEL_BACKEND)).isEqualTo(expected);
        assertThat(check.processor(given)).isEqualTo(processor);
        assertThat(shown).hasSize(blamed == null ? 0 : 1).allMatch(line -> line.endsWith("(" + blamed + ")"));
        assertThat(given.stated().resuming(chosen, false)).isEqualTo(chosen);
    }
}
