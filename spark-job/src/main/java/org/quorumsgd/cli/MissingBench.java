package org.quorumsgd.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.quorumsgd.config.InvalidInputException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Unmatched;

/** Takes the place of {@code quorum bench} when quorum-bench.jar is not on the class path, and says how to run it. */
@Command(name = "bench", description = "Benchmarks Quorum against other libraries on this machine.")
final class MissingBench implements Callable<Integer> {
    @Unmatched
    @SuppressWarnings("UnusedVariable")
    private List<String> ignored = new ArrayList<>();

    @Override
    public Integer call() {
        throw new InvalidInputException(
                List.of("Invalid command: bench, without quorum-bench.jar (expected bin/quorum bench,"
                        + " or spark-submit --jars lib/quorum-bench.jar)"));
    }
}
