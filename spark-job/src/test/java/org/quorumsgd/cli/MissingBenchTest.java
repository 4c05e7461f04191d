package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class MissingBenchTest {
    @Test
    void withoutItsJarBenchSaysInOneLineWhatToUse() {
        InProcess bench = InProcess.run("bench", "--quick", "--only", "training");
        assertThat(bench.exitCode()).isEqualTo(2);
        assertThat(bench.err()).singleElement().asString().contains("bin/quorum bench", "quorum-bench.jar");
    }
}
