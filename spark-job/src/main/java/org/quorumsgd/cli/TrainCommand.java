package org.quorumsgd.cli;

import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Problems;
import org.quorumsgd.config.Setting;
import org.quorumsgd.data.ComposedText;
import org.quorumsgd.data.reading.SharedSurveys;
import org.quorumsgd.data.reading.TableFormats;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.store.RunDirectory;
import org.quorumsgd.training.plan.DataSource;
import org.quorumsgd.training.plan.Draft;
import org.quorumsgd.training.plan.PlannedRun;
import org.quorumsgd.training.plan.Planner;
import org.quorumsgd.training.plan.RecordedRun;
import org.quorumsgd.training.plan.Replay;
import org.quorumsgd.training.plan.Request;
import org.quorumsgd.training.session.EndedRuns;
import org.quorumsgd.training.session.RunConsole;
import org.quorumsgd.training.session.SparkApplication;
import org.quorumsgd.training.session.SparkContexts;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorum train CONF} or {@code quorum train DATA --label COLUMN}: one training run. */
@Command(
        name = "train",
        description =
                "Trains the model that a configuration describes, or with --label one on data, and writes a run directory.",
        customSynopsis = {"quorum train CONF [OPTION...]", "       quorum train DATA --label=COLUMN [OPTION...]"},
        mixinStandardHelpOptions = true)
final class TrainCommand implements Callable<Integer> {
    static final String LABEL = "--label";

    @Mixin
    private ConfigurationOptions configurationOptions = new ConfigurationOptions();

    @Mixin
    private RunOptions runOptions = new RunOptions();

    @Option(
            names = LABEL,
            paramLabel = "COLUMN",
            description =
                    "The column to predict. The argument is then DATA, as for init, and is trained on with the configuration that init would write.")
    private @Nullable String label;

    @Option(
            names = "--option",
            paramLabel = "NAME=VALUE",
            description =
                    "With --label, an option of Spark's reader, such as encoding=windows-1252; may be given several times.")
    private List<String> options = new ArrayList<>();

    @Option(
            names = Replay.OPTION,
            paramLabel = "RUN",
            description =
                    "Directory of a run with clock = real, whose recorded order of commits is replayed to reproduce its result.")
    private @Nullable String replay;

    private final PrintStream console = System.out;

    @Override
    public Integer call() throws IOException {
        Instant start = Instant.now();
        Optional<DataSource> data = data();
        Configuration given = data.map(this::overrides).orElseGet(this::file);
        org.apache.hadoop.conf.Configuration hadoop = SparkContexts.hadoop();
        String id = runOptions.id(given, start);
        String output = runOptions.output(given);
        if (data.isEmpty() && given.simulates()) {
            if (replay != null) {
                throw InvalidInputException.of(
                        "Invalid " + Replay.OPTION + ": " + replay + " (expected none in a simulation)");
            }
            return SimulateCommand.run(given, runOptions).code;
        }
        try (SparkApplication application = SparkApplication.ofTraining(id, hadoop, output);
                SharedSurveys surveys = new SharedSurveys()) {
            if (runOptions.resume()) {
                application.lock();
            }
            Planner planner = application.planner(RunConsole.talking(console));
            Problems problems = new Problems();
            runOptions.check(problems);
            Request request = (data.isPresent()
                            ? draft(data.get(), planner, output, id, problems).request(output, id)
                            : Request.of(given, output, id))
                    .replaying(Optional.ofNullable(replay));
            PlannedRun run = planner.plan(runOptions.resume() ? request.resuming() : request, problems);
            if (run.isDone()) {
                application.requireSameData(run);
            }
            if (run.isComplete()) {
                EndedRuns.finish(run);
                console.println("Run " + run.id() + " is done; nothing to resume");
                return ExitCode.DONE.code;
            }
            application.checkOutput(List.of(run));
            run.announcements().stream().distinct().forEach(console::println);
            return application.train(RunConsole.talking(console), launcher -> launcher.launch(run, start)).code;
        }
    }

    private Optional<DataSource> data() {
        String argument = configurationOptions.file().file();
        if (label == null && !options.isEmpty()) {
            throw InvalidInputException.of("Invalid --option: " + options.get(0)
                    + " (expected none without --label; a configuration has data.options)");
        }
        if (label != null && argument.endsWith(".conf") && new File(argument).isFile()) {
            throw InvalidInputException.of("Invalid --label: " + label + " (expected none with the configuration "
                    + argument + ", which has data.label-column)");
        }
        return Optional.ofNullable(label)
                .map(column -> new DataSource(argument, Optional.of(ComposedText.of(column)), readerOptions()));
    }

    private List<String> readerOptions() {
        Configuration set =
                ConfigurationLoader.fromOverrides(configurationOptions.file().overrides());
        return set.states(Keys.DATA_OPTIONS) ? set.value(Keys.DATA_OPTIONS) : options;
    }

    private Configuration file() {
        String argument = configurationOptions.file().file();
        try {
            return configurationOptions.file().load();
        } catch (InvalidInputException e) {
            boolean isData = new File(argument).isDirectory()
                    || (TableFormats.byName(argument).isPresent() && !argument.matches(".*\\.(json|txt)"));
            throw isData
                    ? InvalidInputException.of("Invalid configuration file: " + argument
                            + " (expected HOCON; to train on data, add --label COLUMN)")
                    : e;
        }
    }

    /** Returns what is known before the data are read, which includes the run's name and output directory. */
    private Configuration overrides(DataSource data) {
        return ConfigurationLoader.partial(
                Stream.concat(Stream.of(Setting.of(Keys.NAME, data.runName())), stated().stream())
                        .toList());
    }

    private List<Setting> stated() {
        return ConfigurationLoader.settings(configurationOptions.file().overrides());
    }

    /** Returns what {@code init} would write. A resumed run keeps what it began with, whatever the cluster is now. */
    private Draft draft(DataSource data, Planner planner, String output, String id, Problems problems)
            throws IOException {
        if (!runOptions.resume()) {
            RunDirectory.check(planner.hadoop(), output, id, problems);
        }
        problems.throwIfAny();
        if (runOptions.resume() && RunDirectory.exists(planner.hadoop(), output, id)) {
            List<Setting> recorded = Setting.allOf(RecordedRun.of(RunDirectory.open(planner.hadoop(), output, id))
                    .configuration());
            return new Draft(
                    Stream.concat(recorded.stream(), data.settings().stream()).toList(), List.of(), stated());
        }
        return planner.draft(data, stated());
    }
}
