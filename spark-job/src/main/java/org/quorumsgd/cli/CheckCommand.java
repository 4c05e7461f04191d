package org.quorumsgd.cli;

import java.io.IOException;
import java.io.PrintStream;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.quorumsgd.batch.ContestExecution;
import org.quorumsgd.batch.TextTable;
import org.quorumsgd.config.Batch;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Notice;
import org.quorumsgd.config.Problems;
import org.quorumsgd.config.ProblemsByRun;
import org.quorumsgd.config.Secrets;
import org.quorumsgd.driver.ExitCode;
import org.quorumsgd.experiment.Experiment;
import org.quorumsgd.preflight.ChosenPlacement;
import org.quorumsgd.preflight.GpuMemory;
import org.quorumsgd.preflight.GrantedCompute;
import org.quorumsgd.preflight.MemoryPreflight;
import org.quorumsgd.preflight.SparkSettings;
import org.quorumsgd.session.PlannedRun;
import org.quorumsgd.session.RunLauncher;
import org.quorumsgd.session.SparkApplication;
import org.quorumsgd.workload.ByteSizes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorum check CONF}: validates and tells what a run would need; runs nothing, writes nothing. */
@Command(
        name = "check",
        description =
                "Validates a configuration and prints its effective values and the resources that it needs, without training. For a batch, validates and lists every run.",
        mixinStandardHelpOptions = true)
final class CheckCommand implements Callable<Integer> {
    @Mixin
    private ConfigurationOptions configurationOptions = new ConfigurationOptions();

    @Option(names = "--brief", description = "Prints only the summary, without the value of every key.")
    private boolean brief;

    private final PrintStream console = System.out;

    @Override
    public Integer call() throws IOException {
        RunLauncher.checkHost();
        try (SparkApplication application = SparkApplication.ofReading("check")) {
            if (configurationOptions.file().isBatch()) {
                checkBatch(configurationOptions.file().loadBatch());
            } else {
                checkOne(configurationOptions.file().load());
            }
        }
        console.println("The configuration is valid.");
        return ExitCode.DONE.code;
    }

    private void checkOne(Configuration given) {
        Experiment experiment = Experiment.prepare(given, RunLauncher.hadoop());
        Configuration configuration = experiment.configuration();
        verify(experiment);
        if (!brief) {
            console.println(Secrets.masked(configuration.render()));
        }
        RunLauncher.announcements(experiment).forEach(console::println);
        console.println(experiment.sentence());
        experiment.workload().columnTreatments().forEach(console::println);
        preflight(experiment);
        choices(configuration);
        Problems problems = new Problems();
        PlannedRun.checkGranted(experiment, problems);
        problems.throwIfAny();
    }

    private void checkBatch(Batch batch) {
        ProblemsByRun byRun = new ProblemsByRun(batch.runs().size());
        org.apache.hadoop.conf.Configuration hadoop = RunLauncher.hadoop();
        Set<Notice> announcements = new LinkedHashSet<>();
        TextTable table = new TextTable("run", "parameters", "rounds");
        for (Batch.Run run : batch.runs()) {
            try {
                Configuration given = run.configuration();
                Experiment experiment = Experiment.prepare(
                        given.startsFromLastNight() ? given.startingFrom(Optional.empty()) : given, hadoop);
                announcements.addAll(RunLauncher.announcements(experiment));
                verify(experiment);
                Problems late = new Problems();
                PlannedRun.checkGranted(experiment, late);
                for (Batch.Contest contest : batch.contests()) {
                    if (contest.runs().contains(run)) {
                        ContestExecution.check(contest, experiment, late);
                    }
                }
                late.throwIfAny();
                table.add(
                        run.label(),
                        String.format(Locale.ROOT, "%,d", experiment.workload().parameters()),
                        String.format(Locale.ROOT, "%,d", experiment.plannedRounds()));
            } catch (InvalidInputException e) {
                byRun.addAll(run.label(), e);
            }
        }
        Problems problems = new Problems();
        byRun.addTo(problems);
        problems.throwIfAny();
        announcements.forEach(console::println);
        batch.notes().forEach(console::println);
        console.println(batch.runs().size() + " runs");
        table.lines().forEach(console::println);
        batch.contests().forEach(contest -> console.println(ContestExecution.sentence(contest)));
    }

    /** As a new run would find the data. */
    private static void verify(Experiment experiment) {
        Problems problems = new Problems();
        experiment.workload().doubts().forEach(problems::add);
        problems.throwIfAny();
        experiment.workload().verify();
    }

    private void preflight(Experiment experiment) {
        Configuration configuration = experiment.configuration();
        int parameters = experiment.workload().parameters();
        long vector = (long) parameters * Float.BYTES;
        int agents = configuration.value(Keys.AGENTS);
        row("parameters", String.format(Locale.ROOT, "%,d (%s a vector)", parameters, ByteSizes.text(vector)));
        row(
                "rounds",
                String.format(
                        Locale.ROOT,
                        "%,d of %d local steps%s",
                        experiment.plannedRounds(),
                        experiment.length().localSteps(),
                        switch (experiment.configuration().value(Keys.COUPLING_PERIOD_RULE)) {
                            case FIXED -> "";
                            case QUADRATIC, SPREAD -> " on average";
                            case STEERED -> " at most, and more rounds after setbacks";
                        }));
        ChosenPlacement placement = ChosenPlacement.of(experiment, SparkSettings.current());
        String told = ByteSizes.text(experiment.bytesOfAnAgent() * agents);
        row(
                "bytes per round",
                placement.place() == ChosenPlacement.Place.SHARDS
                        ? ByteSizes.text(vector) + " to each agent, " + told + " from all of them to the slices"
                        : ByteSizes.text(vector) + " to each executor, " + told + " to the driver");
        experiment.workload().preflight().forEach(this::row);
        MemoryPreflight.of(experiment).rows().forEach(this::row);
        GrantedCompute.of(SparkSettings.current()).rows().forEach(this::row);
        row("agents", placement.text());
        row("device", experiment.workload().device());
        double agentBytes = experiment.workload().agentMemory().nativeBytes();
        GpuMemory.ofThisMachine().forEach(gpu -> row("GPU " + gpu.index() + " here", gpu.text(agentBytes)));
    }

    private void choices(Configuration configuration) {
        if (!configuration.chosenKeys().isEmpty()) {
            console.println("Chosen for this table and number of agents; give a key to override it:");
        }
        configuration.chosenKeys().forEach(key -> console.println("  " + key.name() + " = " + configuration.text(key)));
    }

    private void row(String name, String value) {
        console.printf(Locale.ROOT, "  %-18s %s%n", name, value);
    }
}
