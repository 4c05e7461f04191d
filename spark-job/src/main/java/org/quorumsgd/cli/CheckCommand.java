package org.quorumsgd.cli;

import java.io.IOException;
import java.io.PrintStream;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.quorumsgd.config.Batch;
import org.quorumsgd.config.ChosenSetting;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Notice;
import org.quorumsgd.config.Problems;
import org.quorumsgd.config.Secrets;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.platform.driver.OutputPlace;
import org.quorumsgd.platform.resources.GrantedCompute;
import org.quorumsgd.platform.resources.SparkSettings;
import org.quorumsgd.training.batch.BatchCheck;
import org.quorumsgd.training.batch.BatchNotification;
import org.quorumsgd.training.experiment.Experiment;
import org.quorumsgd.training.plan.PlannedRun;
import org.quorumsgd.training.plan.Planner;
import org.quorumsgd.training.preflight.ChosenPlacement;
import org.quorumsgd.training.preflight.GpuMemory;
import org.quorumsgd.training.session.RunConsole;
import org.quorumsgd.training.session.SparkApplication;
import org.quorumsgd.training.session.SparkContexts;
import org.quorumsgd.training.simulation.SimulatedModel;
import org.quorumsgd.training.workload.ByteSizes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code quorum check CONF...}: validates a run or a batch and prints its plan. It trains and writes nothing. */
@Command(
        name = "check",
        description =
                "Validates a configuration and prints its effective values and the resources that it needs, without training. For a batch, takes the options of batch and lists what it would train, but writes nothing and notifies nobody. Without --date, a batch that starts from last-night is planned as its next night.",
        mixinStandardHelpOptions = true)
final class CheckCommand implements Callable<Integer> {
    @Mixin
    private BatchOptions options = new BatchOptions();

    @Mixin
    private ExecutionOptions execution = new ExecutionOptions();

    @Option(names = "--brief", description = "Prints only the summary, without the value of every key.")
    private boolean brief;

    private final PrintStream console = System.out;

    @Override
    public Integer call() throws IOException {
        options.notification().ifPresent(BatchNotification::hideFromRecords);
        SparkContexts.checkHost();
        try (SparkApplication application = SparkApplication.ofReading("check")) {
            Planner planner = application.planner(RunConsole.talking(console));
            Optional<ConfigurationFile> single = options.singleRun().filter(file -> execution.areDefault());
            if (single.isPresent()) {
                Configuration run = single.get().load();
                if (options.out().isPresent()) {
                    requireUsable(options.out().get(), planner);
                }
                if (run.simulates()) {
                    describeSimulation(run);
                } else {
                    describe(planner.preview(run));
                }
            } else {
                checkBatch(planner);
            }
        }
        console.println("The configuration is valid.");
        return ExitCode.DONE.code;
    }

    private void describeSimulation(Configuration configuration) {
        Problems problems = new Problems();
        SimulatedModel.check(configuration, problems);
        problems.throwIfAny();
        if (!brief) {
            console.println(Secrets.masked(configuration.render()));
        }
        configuration.warnings().forEach(warning -> console.println(Notice.warning(warning)));
        SimulatedModel model = SimulatedModel.of(configuration);
        console.println(model.sentence());
        row("updates", String.format(Locale.ROOT, "%,d", model.updates()));
    }

    private void describe(PlannedRun run) {
        Experiment experiment = run.experiment();
        if (!brief) {
            console.println(Secrets.masked(experiment.configuration().render()));
        }
        run.announcements().forEach(console::println);
        console.println(experiment.sentence());
        experiment.workload().columnTreatments().forEach(console::println);
        preflight(run);
        console.println("Chosen for this run; give a key to override it:");
        console.print(ChosenSetting.render(run.choicesWithPlacement()).indent(2));
        Problems problems = new Problems();
        run.checkGranted(problems);
        problems.throwIfAny();
    }

    private void checkBatch(Planner planner) throws IOException {
        Batch batch = options.load();
        if (options.out().isPresent() || options.night().isPresent()) { // a bare check may run without the job's rights
            requireUsable(options.output(batch), planner);
        }
        Problems problems = execution.problems(options);
        options.assumeNextNight(batch, planner.hadoop());
        new BatchCheck(execution.request(options, batch, options.id(batch, Instant.now())), planner, console)
                .run(problems);
    }

    private static void requireUsable(String directory, Planner planner) throws IOException {
        OutputPlace output = OutputPlace.of("output directory", directory, planner.hadoop());
        output.requireUndeleted();
        output.requireWritable();
    }

    private void preflight(PlannedRun run) {
        Experiment experiment = run.experiment();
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
                            case FIXED, STEERED_FIXED -> "";
                            case QUADRATIC, SPREAD -> " on average";
                            case STEERED -> " at most, and more rounds if the run needs them";
                        }));
        ChosenPlacement placement = run.placement();
        String told = ByteSizes.text(experiment.bytesOfAnAgent() * agents);
        row(
                "bytes per round",
                placement.place() == ChosenPlacement.Place.SHARDS
                        ? ByteSizes.text(vector) + " to each agent, " + told + " from all of them to the slices"
                        : ByteSizes.text(vector) + " to each executor, " + told + " to the driver");
        experiment.workload().preflight().forEach(this::row);
        run.memory().rows().forEach(this::row);
        GrantedCompute.of(SparkSettings.current()).rows().forEach(this::row);
        row("agents", placement.text());
        row("device", experiment.workload().device());
        double agentBytes = experiment.workload().agentMemory().nativeBytes();
        GpuMemory.ofThisMachine().forEach(gpu -> row("GPU " + gpu.index() + " here", gpu.text(agentBytes)));
    }

    private void row(String name, String value) {
        console.printf(Locale.ROOT, "  %-18s %s%n", name, value);
    }
}
