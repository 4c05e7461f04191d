package org.quorumsgd.training.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.Problems;
import org.quorumsgd.training.experiment.Experiment;

final class FreeSpaceTest {
    @Test
    void checkpointsThatDoNotFitAreAWarningAndAModelThatDoesNotIsAProblem(@TempDir Path directory) {
        var hadoop = new org.apache.hadoop.conf.Configuration();
        String text = "problem = quadratic, agents = 2, quadratic.dimension = 1000000, rounds = 1";
        Experiment experiment = Experiment.prepare(ConfigurationLoader.fromText(text, "test", List.of()), hadoop);

        FreeSpace found =
                FreeSpace.of(experiment, hadoop, directory.resolve("not/yet").toString());
        Problems problems = new Problems();
        new FreeSpace("runs", found.modelBytes(), found.checkpointBytes(), 1 << 20).check(problems);

        assertThat(found.checkpointBytes()).isEqualTo(4e6 * (2 * 2 + 3));
        assertThat(found.freeBytes()).isBetween(1L, directory.toFile().getTotalSpace());
        assertThat(new FreeSpace("runs", found.modelBytes(), found.checkpointBytes(), 50 << 20).warning())
                .hasValueSatisfying(
                        warning -> assertThat(warning).startsWith("runs has 50").contains("3 checkpoints"));
        assertThatThrownBy(problems::throwIfAny).hasMessageStartingWith("Invalid free space in runs: 1");
    }
}
