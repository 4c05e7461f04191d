package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.run.OrderTable;
import org.quorumsgd.run.RoundsTable;
import org.quorumsgd.run.Row;
import org.quorumsgd.run.Summary;

/**
 * One of four agents is ten times slower than the others: what that costs agents that wait for nobody, and agents that go round together.
 * Tasks wait ({@link SlowTasks}) far longer than they compute, and what is compared goes on side by side, so that whatever else the machine
 * does adds little to either and about the same to both. Needs Fashion-MNIST ({@code bin/install-data}).
 */
@Tag("long")
final class StragglerIT {
    private static final int AGENTS = 4;
    private static final int STRAGGLER = 3;
    private static final int TIMES_SLOWER = 10;
    private static final int BATCH_SIZE = 32;

    private static final String COMMON = """
            name = straggler, agents = %d, batch-size = %d, coupling.gain = 4
            optimiser { name = nesterov, momentum = 0.9 }
            learning-rate.initial = 0.05
            model { preset = mlp, hidden = [64] }
            data { format = idx, path = /usr/share/datasets/fashion-mnist, train-limit = 5000, assignment = replicate }
            probe.every-epochs = 0, theory.lanczos-steps = 0, log.every-rounds = 1
            """.formatted(AGENTS, BATCH_SIZE);

    private static final String WAITING_FOR_NOBODY = "algorithm = easgd, clock = real\n";
    private static final String TOGETHER = "algorithm = qsgd\n";

    /** Until classes are loaded and compiled, of each agent. */
    private static final int COMMITS_TO_WARM_UP = 5;

    private static final double TEST_ERROR = 0.25;

    @TempDir
    private Path directory;

    /** Of the works, left out on both sides: what the machine held up. A tenth of them meet a commit of the straggler. */
    private static final double SLOWEST = 0.05;

    /** Times between two commits of the agents that are no stragglers, in seconds, ascending. */
    private record Cycles(List<Double> sorted) {
        static Cycles of(List<Row> order) {
            List<Double> cycles = new ArrayList<>();
            for (int agent = 0; agent < STRAGGLER; agent++) {
                int of = agent;
                List<Double> times = order.stream()
                        .filter(row -> row.whole(OrderTable.AGENT) == of)
                        .map(row -> row.number(OrderTable.SECONDS))
                        .toList();
                for (int i = COMMITS_TO_WARM_UP; i < times.size(); i++) {
                    cycles.add(times.get(i) - times.get(i - 1));
                }
            }
            return new Cycles(cycles.stream().sorted().toList());
        }

        Cycles withoutSlowest() {
            return new Cycles(sorted.subList(0, (int) Math.ceil((1 - SLOWEST) * sorted.size())));
        }

        double mean() {
            return sorted.stream().mapToDouble(seconds -> seconds).average().orElse(Double.NaN);
        }

        /** Of the mean, as a fraction of it. */
        double standardError() {
            double mean = mean();
            double squares = sorted.stream()
                    .mapToDouble(seconds -> (seconds - mean) * (seconds - mean))
                    .sum();
            return Math.sqrt(squares) / (sorted.size() * mean);
        }

        String text() {
            return String.format(
                    Locale.ROOT,
                    "%.1f images/s each (%d works of %.0f ms)",
                    BATCH_SIZE / mean(),
                    sorted.size(),
                    1000 * mean());
        }
    }

    /**
     * A work waits 800 ms. A ratio beyond 10 % takes 80 ms that the machine adds to the works of one of two jobs side by side and not to the
     * other's, in the mean over about 75 works; the standard error, printed, was 0.4 % on two cores with a load of 5 to 10, and 2.9 %
     * with a load of 40.
     */
    @Test
    void theOthersKeepTheirSpeed() throws IOException {
        Path file = write("speed", WAITING_FOR_NOBODY + "evaluation.every-epochs = 1000");
        try (JobProcess even = submit("even", file, waits(800, 1), "rounds=30");
                JobProcess uneven = submit("uneven", file, waits(800, TIMES_SLOWER), "rounds=24")) {
            even.endsWith(ExitCode.DONE);
            uneven.endsWith(ExitCode.DONE);
        }
        List<Row> order = run("uneven").rows(OrderTable.SCHEMA);
        assertThat(order.stream().filter(row -> row.whole(OrderTable.AGENT) == STRAGGLER))
                .as("the straggler's commits")
                .hasSizeBetween(1, order.size() / (2 * TIMES_SLOWER));
        Cycles without = Cycles.of(run("even").rows(OrderTable.SCHEMA));
        Cycles with = Cycles.of(order);
        double ratio = ratio(with.withoutSlowest(), without.withoutSlowest());
        System.out.printf(
                Locale.ROOT,
                "straggler: the others %s, without it %s, ratio %.3f; without the slowest works %.3f ± %.3f%n",
                with.text(),
                without.text(),
                ratio(with, without),
                ratio,
                ratio
                        * Math.hypot(
                                with.withoutSlowest().standardError(),
                                without.withoutSlowest().standardError()));
        assertThat(ratio).isBetween(0.9, 1.1);
    }

    /** Of speeds. */
    private static double ratio(Cycles with, Cycles without) {
        return without.mean() / with.mean();
    }

    /**
     * A round together takes what the straggler takes, 1.5 s; agents that wait for nobody make as many commits in 0.3 s. Their evaluations,
     * which wait for the works in hand and for tasks of the straggler, leave a factor of more than 2 (78 s against 21 s; 75 against 32 with 30
     * processes waiting for two cores): a machine would have to hold up one of two jobs side by side for 40 s to hide it. The synchronous run is a
     * function of its seed; that it reaches the error within its 40 rounds is not needed for the claim.
     */
    @Test
    void agentsThatWaitForNobodyReachTheSameTestErrorSooner() throws IOException {
        String often = "evaluation.every-epochs = 0.64\n";
        Path together = write("together", TOGETHER + often);
        Path asynchronous = write("asynchronous", WAITING_FOR_NOBODY + often);
        String waits = waits(150, TIMES_SLOWER);
        try (JobProcess qsgd = submit("qsgd", together, waits, "rounds=40");
                JobProcess easgd = submit("easgd", asynchronous, waits, "rounds=100")) {
            easgd.endsWith(ExitCode.DONE);
            qsgd.endsWith(ExitCode.DONE);
        }
        double synchronous = report("qsgd");
        double sooner = report("easgd");
        assertThat(sooner).as("seconds to the test error").isNotNaN();
        assertThat(sooner).isLessThan(Double.isNaN(synchronous) ? wallSeconds("qsgd") : synchronous);
    }

    /** Seconds from when the agents began to the first evaluation with this test error; NaN where there is none. */
    private double report(String id) {
        List<Row> judged = run(id).rows(RoundsTable.SCHEMA).stream()
                .filter(row -> row.isMeasured(RoundsTable.TEST_ERROR))
                .toList();
        Summary summary = run(id).summary();
        double evaluation = Objects.requireNonNull(summary.evaluationFraction()) * wallSeconds(id) / judged.size();
        String errors = judged.stream()
                .map(row -> String.format(
                        Locale.ROOT, "%d: %.4f", row.whole(RoundsTable.ROUND), row.number(RoundsTable.TEST_ERROR)))
                .collect(Collectors.joining(", "));
        Predicate<Row> good = row -> row.number(RoundsTable.TEST_ERROR) <= TEST_ERROR;
        double reached = judged.stream()
                .filter(good)
                .mapToDouble(row -> row.number(RoundsTable.WALL_SECONDS))
                .findFirst()
                .orElse(Double.NaN);
        long evaluations = judged.stream().takeWhile(good.negate()).count() + 1;
        System.out.printf(
                Locale.ROOT,
                "straggler: %s reaches a test error of %.2f after %.1f s, %.1f s without its evaluations of %.1f s each (errors by round %s)%n",
                id,
                TEST_ERROR,
                reached,
                reached - evaluations * evaluation,
                evaluation,
                errors);
        return reached;
    }

    private double wallSeconds(String id) {
        return run(id).summary().seconds();
    }

    private static String waits(int millis, int timesSlower) {
        int[] each = new int[AGENTS];
        Arrays.fill(each, millis);
        each[STRAGGLER] = timesSlower * millis;
        return Arrays.stream(each).mapToObj(Integer::toString).collect(Collectors.joining(","));
    }

    private JobProcess submit(String id, Path file, String waits, String override) {
        List<String> options = new ArrayList<>(
                JobProcess.localOptions(Path.of("target/test-classes").toAbsolutePath()));
        for (String setting : List.of(
                "spark.plugins=" + SlowTasks.class.getName(),
                SlowTasks.MILLIS + "=" + waits,
                "spark.executorEnv.OMP_NUM_THREADS=1")) {
            options.addAll(List.of("--conf", setting));
        }
        List<String> command = JobProcess.submission(directory, "local-cluster[2,2,1024]", options);
        command.addAll(List.of("train", file.toString(), "--out", directory.toString(), "--run-id", id));
        command.addAll(List.of("--set", override));
        return JobProcess.start(directory, command.toArray(String[]::new));
    }

    private Path write(String name, String more) throws IOException {
        return Files.writeString(directory.resolve(name + ".conf"), COMMON + more);
    }

    private RunFiles run(String id) {
        return new RunFiles(directory.resolve(id));
    }
}
