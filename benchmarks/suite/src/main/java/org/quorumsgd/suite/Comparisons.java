package org.quorumsgd.suite;

import static org.quorumsgd.bench.Target.atMost;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.bench.Comparison;
import org.quorumsgd.bench.Entrant;
import org.quorumsgd.bench.EvaluationShare;
import org.quorumsgd.bench.Launcher;
import org.quorumsgd.bench.StartToFirstRound;
import org.quorumsgd.bench.TablePeers;
import org.quorumsgd.config.AgentPlacement;
import org.quorumsgd.contender.Contender;

/**
 * Everything that {@code bench} compares, and what each is to reach.
 *
 * @param repetitions 0 for each comparison's own number
 * @param overrides of the network and the agents in the comparison {@code training}
 * @param against the other of the comparison {@code checkout}
 */
public record Comparisons(
        Launcher launcher, boolean quick, int repetitions, List<String> overrides, Optional<Path> against) {
    /** The parameters of the network that the targets were set for. */
    private static final int PARAMETERS = 361_610;

    private static final int SMALL_PARAMETERS = 10_000;
    private static final int ROUNDS = 50;
    private static final String CLUSTER = "local-cluster[2,2,1024]";
    private static final Path FASHION_MNIST = Path.of("/usr/share/datasets/fashion-mnist");

    public static final List<String> NAMES = List.of(
            "training",
            "convolutions",
            "long-rounds",
            "round",
            "small-round",
            "driver",
            "memory",
            "start",
            "evaluation",
            "machine",
            "simulation",
            "score",
            "tables",
            "time-to-model",
            "million-rows",
            "ten-million-rows",
            "exchange",
            "small-runs",
            "checkout");

    private static final List<String> LEFT_OUT_WHEN_QUICK = List.of(
            "convolutions",
            "long-rounds",
            "memory",
            "evaluation",
            "machine",
            "simulation",
            "score",
            "tables",
            "time-to-model",
            "million-rows",
            "ten-million-rows",
            "exchange",
            "small-runs");

    /** What is compared when the user does not choose. */
    public List<String> names() {
        return NAMES.stream()
                .filter(name -> !quick || !LEFT_OUT_WHEN_QUICK.contains(name))
                .filter(name -> against.isPresent() || !name.equals("checkout"))
                .toList();
    }

    public Comparison named(String name) {
        return switch (name) {
            case "training" -> new TrainingComparison(launcher, quick, overrides).of(repetitions(3, 5));
            case "convolutions" -> new ConvolutionComparison(launcher).of(repetitions(3, 7));
            case "long-rounds" -> TrainingComparison.ofLongRounds(launcher, repetitions(1, 7));
            case "round" -> round();
            case "small-round" -> smallRound();
            case "driver" -> driver();
            case "memory" -> memory();
            case "start" -> start();
            case "evaluation" -> evaluation();
            case "machine" -> machine();
            case "simulation" -> new SimulationComparison(launcher, quick).of(repetitions(3, 7));
            case "score" -> new ScoringComparison(launcher, quick).of(repetitions(3, 7));
            case "tables" -> new TableComparison(launcher).of(repetitions(1, 3));
            case "time-to-model" -> new LargeTableComparison(launcher).toModel(overrides, repetitions(1, 3));
            case "million-rows" -> new LargeTableComparison(launcher).withPeers(repetitions(1, 3));
            case "ten-million-rows" -> new LargeTableComparison(launcher).ofSizes(repetitions(1, 1));
            case "exchange" -> new ExchangeComparison(launcher).of(repetitions(1, 3));
            case "small-runs" -> new SmallRunComparison(launcher).of(repetitions(1, 5));
            case "checkout" -> new CheckoutComparison(launcher, against.orElseThrow()).of(repetitions(1, 1), quick);
            default -> throw new IllegalArgumentException(name);
        };
    }

    private Comparison round() {
        List<String> arguments = ContenderKind.OVERHEAD.arguments(quadratic(4, PARAMETERS));
        Supplier<Contender> local = () -> launcher.job("round, local", "local[4]", arguments);
        Supplier<Contender> executors = () -> launcher.jobOnExecutors("round, executors", CLUSTER, arguments);
        int rounds = quick ? 10 : ROUNDS;
        Lineup lineup = new Lineup();
        lineup.enter(
                new Entrant("round beyond compute, local[4]", "ms", quick ? 40 : 6 * ROUNDS, rounds, local),
                atMost(25));
        lineup.enter(
                new Entrant(
                        "round beyond compute, two executor JVMs", "ms", quick ? 30 : 8 * ROUNDS, rounds, executors),
                atMost(60));
        String title = "a round beyond the slowest agent's compute, 4 agents, %,d parameters, simple objective";
        return lineup.as("round", String.format(Locale.ROOT, title, PARAMETERS), repetitions(3, 7));
    }

    private Comparison smallRound() {
        Lineup lineup = new Lineup();
        Entrant round = lineup.enter(small("round beyond compute", "small round", ContenderKind.OVERHEAD), null);
        Entrant empty = lineup.enter(small("empty Spark job", "empty job", ContenderKind.EMPTY_JOB), null);
        lineup.ratio("round / empty job", round, empty, atMost(1.5));
        String title = "a round of 4 agents, %,d parameters, and a job of 4 empty tasks";
        return lineup.as("small-round", String.format(Locale.ROOT, title, SMALL_PARAMETERS), repetitions(3, 11));
    }

    private Entrant small(String name, String log, ContenderKind kind) {
        Supplier<Contender> job = () -> launcher.job(log, "local[4]", kind.arguments(quadratic(4, SMALL_PARAMETERS)));
        return new Entrant(name, "ms", quick ? ROUNDS : 8 * ROUNDS, quick ? ROUNDS / 2 : ROUNDS, job);
    }

    private Comparison driver() {
        Lineup lineup = new Lineup();
        for (int agents : quick ? List.of(4, 64) : List.of(4, 8, 16, 32, 64)) {
            Entrant entrant = driver("driver's work in a logged round", ContenderKind.LOGGED_DRIVER, agents);
            lineup.enter(entrant, agents == 64 ? atMost(400) : null);
        }
        // Sixteen times the agents may cost sixteen times the time.
        List<Entrant> logged = lineup.entrants();
        lineup.ratio("that of p = 64 / p = 4", logged.get(logged.size() - 1), logged.get(0), atMost(16));
        List<Integer> further = quick ? List.of() : List.of(4, 64);
        further.forEach(p -> lineup.enter(driver("driver's work in another round", ContenderKind.DRIVER, p), null));
        further.forEach(p -> lineup.enter(driver("whole round through Spark", ContenderKind.ROUND, p), null));
        String title =
                "the driver's work in a round, %,d parameters; every round is logged unless log.every-rounds says so";
        return lineup.as("driver", String.format(Locale.ROOT, title, PARAMETERS), repetitions(3, 7));
    }

    private Entrant driver(String what, ContenderKind kind, int agents) {
        String name = what + ", p = " + agents;
        List<String> arguments = kind.arguments(quadratic(agents, PARAMETERS));
        int rounds = quick ? 5 : 10;
        return new Entrant(name, "ms", rounds, rounds, () -> launcher.job(name, "local[2]", arguments));
    }

    private Comparison memory() {
        Lineup lineup = new Lineup();
        for (int agents : quick ? List.of(16) : List.of(16, 64)) {
            lineup.enter(memory("driver heap beyond Spark's", ContenderKind.HEAP, agents), atMost(6 + 1.2 * agents));
            if (!quick) {
                lineup.enter(memory("blocks in Spark's storage", ContenderKind.STORAGE, agents), null);
            }
        }
        String title = "the driver's live heap between rounds, in vectors of %,d floats, two executor JVMs";
        return lineup.as("memory", String.format(Locale.ROOT, title, PARAMETERS), repetitions(1, 3));
    }

    private Entrant memory(String what, ContenderKind kind, int agents) {
        String name = what + ", p = " + agents;
        String log = kind == ContenderKind.STORAGE ? "storage, p = " + agents : name;
        List<String> arguments = kind.arguments(quadratic(agents, PARAMETERS));
        return new Entrant(
                name, "vectors", 0, quick ? 5 : ROUNDS / 2, () -> launcher.jobOnExecutors(log, CLUSTER, arguments));
    }

    private Comparison start() {
        Supplier<Contender> digits = () -> new StartToFirstRound(launcher, launcher.configuration("digits.conf"));
        Lineup lineup = new Lineup();
        lineup.enter(new Entrant("start to first round, digits", "s", 0, 3, digits), atMost(5));
        return lineup.as("start", "from the command to the end of the first round, embedded Spark", repetitions(1, 5));
    }

    private Comparison evaluation() {
        Lineup lineup = new Lineup();
        lineup.enter(evaluation("digits", "digits.conf", quick ? 3 : 30), atMost(0.1));
        if (!quick && Files.isDirectory(FASHION_MNIST)) {
            lineup.enter(evaluation("Fashion-MNIST", "fashion-mnist.conf", 2), atMost(0.1));
        }
        String title = "share of a run's wall time spent evaluating models and probing gradients";
        return lineup.as("evaluation", title, repetitions(1, 3));
    }

    private Entrant evaluation(String data, String file, int epochs) {
        Supplier<Contender> run = () -> new EvaluationShare(launcher, launcher.configuration(file));
        return new Entrant("share of evaluation, " + data, "of wall time", 0, epochs, run);
    }

    private Comparison machine() {
        Lineup lineup = new Lineup();
        List<Integer> threads = quick ? List.of(2) : List.of(1, 2);
        threads.forEach(n -> lineup.enter(peak("matrix product", "GFLOP/s", ContenderKind.MATRIX_PRODUCT, n, 4), null));
        threads.forEach(n -> lineup.enter(peak("stream copy", "GB/s", ContenderKind.STREAM_COPY, n, 16), null));
        return lineup.as("machine", "what this machine can do at most", repetitions(3, 7));
    }

    private Entrant peak(String what, String unit, ContenderKind kind, int threads, int amount) {
        String name = what + ", " + threads + (threads == 1 ? " thread" : " threads");
        List<String> arguments = kind.arguments(List.of(), "--threads", Integer.toString(threads));
        return new Entrant(name, unit, 2, amount, () -> launcher.job(name, "local[1]", arguments));
    }

    private int repetitions(int whenQuick, int otherwise) {
        return repetitions > 0 ? repetitions : quick ? whenQuick : otherwise;
    }

    private static List<String> quadratic(int agents, int parameters) {
        return quadratic(agents, parameters, AgentPlacement.SPREAD);
    }

    static List<String> quadratic(int agents, int parameters, AgentPlacement placement) {
        return List.of(
                "name=bench",
                "problem=quadratic",
                "placement=" + placement.label(),
                "agents=" + agents,
                "quadratic.dimension=" + parameters,
                "learning-rate.initial=0.01");
    }

    /** Why a comparison cannot be made here, or null when it can. */
    @Nullable
    public String obstacle(String name) {
        if (name.equals("simulation") && !launcher.hasNumpy()) {
            return "no NumPy for /usr/bin/python3 or no sources; bin/install-tools numpy installs it";
        }
        if (name.equals("convolutions") && !launcher.hasPytorch()) {
            return "no PyTorch for python3 or for the Python in PYSPARK_PYTHON, or no sources";
        }
        if (name.endsWith("million-rows") || name.equals("time-to-model")) {
            return new TablePeers(launcher).obstacle();
        }
        boolean types = List.of("start", "evaluation", "simulation", "small-runs", "checkout")
                .contains(name);
        return types && !Files.isExecutable(launcher.root().resolve("bin/quorum"))
                ? "no bin/quorum in " + launcher.root()
                : null;
    }
}
