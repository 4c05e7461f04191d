package org.quorumsgd.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AlternationTest {
    /** Writes its name so many times, with a short sleep after each. */
    private static final String CONTENDER = """
        echo '#contender ready 0 sleeper'
        while read -r _ amount; do
          for _ in $(seq "$amount"); do printf %s "$0" >>"$1"; sleep 0.01; done
          echo '#contender measured 1'
        done
        """;

    @TempDir
    private Path directory;

    @Test
    void oneWorksAtATimeAndNoneStaysStopped() throws IOException {
        try (Alternation both = new Alternation(contender("a"), contender("b"), 2)) {
            assertThat(both.description()).isEqualTo("sleeper / sleeper");
            long begin = System.nanoTime();
            assertThat(both.run(60)).isPositive().isFinite();
            int slices = (int) ((System.nanoTime() - begin) / 250_000_000) + 2;

            String written = Files.readString(directory.resolve("written"));
            assertThat(written).hasSize(180);
            assertThat(written.replaceAll("(.)\\1+", "$1")).as(written).hasSizeBetween(3, 2 * slices);
            assertThat(both.first().run(1) + both.second().run(1)).isEqualTo(2);
        }
    }

    private ContenderProcess contender(String name) {
        return new ContenderProcess(
                name,
                List.of(
                        "sh",
                        "-c",
                        CONTENDER,
                        name,
                        directory.resolve("written").toString()),
                Map.of(),
                directory.resolve(name + ".log"));
    }
}
