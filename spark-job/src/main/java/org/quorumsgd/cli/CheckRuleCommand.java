package org.quorumsgd.cli;

import java.io.IOException;
import java.io.PrintStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.AgentPlacement;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.data.reading.SharedSurveys;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.run.RoundsTable;
import org.quorumsgd.run.RunIds;
import org.quorumsgd.run.Summary;
import org.quorumsgd.run.TableReader;
import org.quorumsgd.store.RunDirectory;
import org.quorumsgd.training.plan.PlannedRun;
import org.quorumsgd.training.plan.Planner;
import org.quorumsgd.training.plan.Request;
import org.quorumsgd.training.session.RunConsole;
import org.quorumsgd.training.session.RunLauncher;
import org.quorumsgd.training.session.SparkApplication;
import org.quorumsgd.training.session.SparkContexts;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorum check-rule CONF}: trains the first rounds in several ways, which must give the same bits. */
@Command(
        name = "check-rule",
        description =
                "Checks that a configuration's coupling rule gives the same bits in each placement and after a resume. It trains the first rounds four times, and keeps the runs only if the check fails.",
        mixinStandardHelpOptions = true)
final class CheckRuleCommand implements Callable<Integer> {
    @Mixin
    private ConfigurationOptions options = new ConfigurationOptions();

    @Option(names = "--out", paramLabel = "DIR", description = "Directory in which that of the runs is created.")
    private @Nullable String out;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "How many rounds are compared; default: ${DEFAULT-VALUE}.")
    private int rounds = 12;

    private final PrintStream console = System.out;

    /** The training loss of each round shows where two runs part. */
    private record Result(String way, String sha256, List<Double> losses) {}

    @Override
    public Integer call() throws IOException {
        if (rounds < 2) {
            throw InvalidInputException.of("Invalid --rounds: " + rounds + " (expected at least 2)");
        }
        Configuration given = load();
        String id = RunIds.of("check-rule", Instant.now());
        Path output = new Path(out != null ? out : given.value(Keys.OUTPUT_DIR), id);
        org.apache.hadoop.conf.Configuration hadoop = SparkContexts.hadoop();
        List<Result> results = new ArrayList<>();
        String algorithm;
        try (SparkApplication application = SparkApplication.ofTraining(id, hadoop, output.toString());
                SharedSurveys surveys = new SharedSurveys()) {
            Planner planner = application.planner(RunConsole.silent());
            List<PlannedRun> runs = plan(planner, Request.of(given, output.toString(), "resumed"));
            algorithm = runs.get(0).experiment().configuration().algorithm();
            application.checkOutput(runs);
            ExitCode end = application.train(RunConsole.silent(), launcher -> train(launcher, planner, runs, results));
            if (end != ExitCode.DONE) {
                return end.code;
            }
        }
        Result first = results.get(0);
        for (Result other : results) {
            int equal = Arrays.mismatch(first.losses.toArray(), other.losses.toArray());
            if (equal >= 0 || !first.sha256.equals(other.sha256)) {
                throw InvalidInputException.of(
                        "Invalid algorithm: " + algorithm + " (expected the same bits, but the runs "
                                + first.way + " and " + other.way + " differ after round "
                                + (equal < 0 ? other.losses.size() : equal) + "; they are in " + output + ")");
            }
        }
        output.getFileSystem(hadoop).delete(output, true);
        console.println(algorithm + " gives the same bits in these " + results.size() + " runs.");
        return ExitCode.DONE.code;
    }

    private Configuration load(String... more) {
        List<String> overrides = new ArrayList<>(options.file().overrides());
        overrides.addAll(List.of(Keys.LOG_EVERY_ROUNDS.name() + "=1", Keys.OUTPUT_MLFLOW.name() + "=false"));
        overrides.addAll(List.of(more));
        return new ConfigurationFile(options.file().file(), overrides).load();
    }

    /** Returns the run that will be resumed, and then one for each placement that is possible. */
    private List<PlannedRun> plan(Planner planner, Request first) throws IOException {
        List<PlannedRun> runs = new ArrayList<>(List.of(planner.plan(first)));
        for (AgentPlacement placement : List.of(AgentPlacement.PACKED, AgentPlacement.SPREAD, AgentPlacement.SHARDED)) {
            Configuration placed = load(Keys.PLACEMENT.name() + "=" + placement.label());
            try {
                runs.add(planner.plan(Request.of(placed, first.output(), placement.label())));
            } catch (InvalidInputException e) {
                row(placement.label(), "left out. " + e.problems().get(0));
            }
        }
        if (runs.size() == 1) {
            throw InvalidInputException.of("Invalid placements: none (expected at least one to compare with)");
        }
        return runs;
    }

    private ExitCode train(RunLauncher launcher, Planner planner, List<PlannedRun> runs, List<Result> results)
            throws IOException {
        PlannedRun paused = runs.get(0);
        ExitCode end = launch(
                launcher,
                paused.upTo(Math.max(1, Math.min(rounds, paused.experiment().plannedRounds()) / 2)));
        if (end != ExitCode.DONE) {
            return end;
        }
        // As with --resume, the rule is a new object.
        runs.set(
                0, planner.plan(Request.of(load(), paused.output(), paused.id()).resuming()));
        for (PlannedRun run : runs) {
            end = launch(launcher, run.upTo(rounds));
            if (end != ExitCode.DONE) {
                return end;
            }
            results.add(read(run));
        }
        return ExitCode.DONE;
    }

    /** A run that pauses as planned counts as done. */
    private ExitCode launch(RunLauncher launcher, PlannedRun run) throws IOException {
        ExitCode end = launcher.launch(run, Instant.now());
        if (end == ExitCode.DONE
                || (end == ExitCode.INTERRUPTED && !launcher.interruption().requested())) {
            return ExitCode.DONE;
        }
        row(
                run.id(),
                end == ExitCode.INTERRUPTED
                        ? "interrupted"
                        : String.valueOf(run.existingDirectory().manifest().failure()));
        return end;
    }

    private Result read(PlannedRun run) throws IOException {
        RunDirectory directory = run.existingDirectory();
        String table = RoundsTable.SCHEMA.name() + ".csv";
        List<Double> losses = TableReader.readAll(table, directory.files().open(table), RoundsTable.SCHEMA).stream()
                .map(round -> round.number(RoundsTable.TRAIN_LOSS))
                .toList();
        String sha256 = directory.summary().map(Summary::quorumSha256).orElseThrow();
        row(run.id(), sha256 + " after " + losses.size() + " rounds");
        return new Result(run.id(), sha256, losses);
    }

    private void row(String way, String text) {
        console.printf(Locale.ROOT, "  %-8s %s%n", way, text);
    }
}
