package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.platform.driver.ExitCode;

/** A user's rule reaches two executors by {@code spark-submit --jars}. */
@Tag("cluster")
final class OwnRuleIT {
    private static final String FAILING = """
            package org.example;

            import org.quorumsgd.rule.*;

            public class Failing implements CouplingRule {
                public Update update(Round round) {
                    long step = round.step();
                    return slice -> slice.agents().get(step > 4 ? 99 : 0) == null ? null : slice.state();
                }
            }
            """;

    @TempDir
    private Path directory;

    @Test
    void theTrimmedMeanHasOneHashInAllPlacementsAndAfterAResume() throws IOException {
        try (JobProcess job = submit(
                ExampleRules.jar(directory),
                "check-rule",
                JobProcess.REPOSITORY + "/conf/algorithms/local-sgd.conf",
                "--set=algorithm=org.example.TrimmedMean",
                "--rounds=6")) {
            job.endsWith(ExitCode.DONE);
            assertThat(job.out()).endsWith("org.example.TrimmedMean gives the same bits in these 4 runs.");
        }
    }

    @Test
    void anExceptionOnAnExecutorIsOneLineAndKeepsTheCheckpoint() throws IOException {
        Path jar = ExampleRules.jar(directory, Files.writeString(directory.resolve("Failing.java"), FAILING));
        Path file = Files.writeString(
                directory.resolve("run.conf"),
                "problem = quadratic, agents = 2, rounds = 9, placement = sharded, checkpoint.every-rounds = 2, algorithm = org.example.Failing");

        try (JobProcess job = submit(jar, "train", file.toString(), "--run-id=run")) {
            job.endsWith(ExitCode.INVALID_INPUT);
            assertThat(job.err())
                    .as(job.logs())
                    .noneMatch(line -> line.contains("\tat "))
                    .filteredOn(line -> line.contains("Failing"))
                    .singleElement()
                    .asString()
                    .startsWith("The rule org.example.Failing has failed in update after step 5 at Failing.java:8: ");
        }
        assertThat(new RunFiles(directory.resolve("run")).names())
                .anyMatch(name -> name.matches("checkpoints/round-0*4/state.json"));
    }

    private JobProcess submit(Path jar, String... arguments) {
        List<String> options = new ArrayList<>(JobProcess.localOptions());
        options.addAll(List.of("--jars", jar.toString()));
        List<String> command = new ArrayList<>(JobProcess.submission(directory, "local-cluster[2,2,1024]", options));
        command.addAll(List.of(arguments));
        command.add("--out=" + directory);
        return JobProcess.start(directory, command.toArray(String[]::new));
    }
}
