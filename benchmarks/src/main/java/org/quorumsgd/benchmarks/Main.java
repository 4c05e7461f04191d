package org.quorumsgd.benchmarks;

import java.io.IOException;
import org.apache.spark.launcher.JavaModuleOptions;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.CommandLineOptionException;
import org.openjdk.jmh.runner.options.CommandLineOptions;
import org.openjdk.jmh.runner.options.Options;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;

/** JMH with its own command line, and defaults that suit these benchmarks. */
public final class Main {
    private Main() {}

    public static void main(String[] args) throws RunnerException, CommandLineOptionException, IOException {
        CommandLineOptions given = new CommandLineOptions(args);
        if (given.shouldHelp()) {
            given.showHelp();
            return;
        }
        new Runner(options(given)).run();
    }

    /** Short runs in one new JVM each, with what Spark's serializer needs open, unless the command line says otherwise. */
    private static Options options(CommandLineOptions given) {
        TimeValue second = TimeValue.seconds(1);
        return new OptionsBuilder()
                .parent(given)
                .exclude(
                        given.getParameter("run").hasValue()
                                ? "^$"
                                : OneRow.class.getSimpleName()) // it needs a trained model
                .forks(given.getForkCount().orElse(1))
                .warmupIterations(given.getWarmupIterations().orElse(3))
                .warmupTime(given.getWarmupTime().orElse(second))
                .measurementIterations(given.getMeasurementIterations().orElse(5))
                .measurementTime(given.getMeasurementTime().orElse(second))
                .jvmArgsPrepend(JavaModuleOptions.defaultModuleOptions().split(" "))
                .build();
    }
}
