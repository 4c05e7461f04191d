package org.quorumsgd.cli;

import java.io.IOException;
import java.io.PrintStream;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Notice;
import org.quorumsgd.config.ProblemName;
import org.quorumsgd.config.Problems;
import org.quorumsgd.config.Secrets;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.run.RunStatus;
import org.quorumsgd.training.plan.Request;
import org.quorumsgd.training.session.RunConsole;
import org.quorumsgd.training.session.SparkApplication;
import org.quorumsgd.training.session.SparkContexts;
import org.quorumsgd.training.simulation.PlannedSimulation;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code quorum simulate CONF}: many simulations of coupled agents on a loss given by a formula. */
@Command(
        name = "simulate",
        description =
                "Simulates coupled agents on a loss given by a formula, many times for each coupling gain, and writes a run"
                        + " directory.",
        mixinStandardHelpOptions = true)
final class SimulateCommand implements Callable<Integer> {
    @Mixin
    private ConfigurationOptions configurationOptions = new ConfigurationOptions();

    @Mixin
    private RunOptions runOptions = new RunOptions();

    @Override
    public Integer call() throws IOException {
        Configuration given = configurationOptions.file().load();
        if (!given.simulates() && given.states(Keys.PROBLEM) && !given.stated().hasMostKeys()) {
            System.out.println(Notice.warning("problem = " + given.text(Keys.PROBLEM) + " has no effect in simulate"));
        }
        return run(
                        given.simulates()
                                ? given
                                : given.stated()
                                        .with(Keys.PROBLEM, ProblemName.SIMULATION)
                                        .beforeData(),
                        runOptions)
                .code;
    }

    static ExitCode run(Configuration configuration, RunOptions options) throws IOException {
        Instant start = Instant.now();
        PrintStream console = System.out;
        Request request = Request.of(configuration, options.output(configuration), options.id(configuration, start));
        Problems problems = new Problems();
        options.check(problems);
        org.apache.hadoop.conf.Configuration hadoop = SparkContexts.hadoop();
        try (SparkApplication application = SparkApplication.ofTraining(request.id(), hadoop, request.output())) {
            if (options.resume()) {
                application.lock();
            }
            PlannedSimulation plan =
                    PlannedSimulation.of(options.resume() ? request.resuming() : request, hadoop, problems);
            if (plan.is(RunStatus.DONE)) {
                console.println("Run " + request.id() + " is done; nothing to resume");
                return ExitCode.DONE;
            }
            application.checkOutput(List.of());
            plan.announcements().forEach(console::println);
            return application.train(
                    RunConsole.talking(console),
                    launcher -> plan.launch(launcher, start, line -> console.println(Secrets.masked(line))));
        }
    }
}
