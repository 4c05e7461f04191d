package org.quorumsgd.cli;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.data.reading.SharedSurveys;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.platform.driver.OutputPlace;
import org.quorumsgd.training.plan.DataSource;
import org.quorumsgd.training.plan.FirstConfiguration;
import org.quorumsgd.training.plan.Planner;
import org.quorumsgd.training.session.SparkApplication;
import org.quorumsgd.training.session.SparkContexts;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorum init TABLE}: a first configuration, made from a look at the data. */
@Command(
        name = "init",
        description = "Inspects a table or images and writes a commented configuration that trains on them.",
        mixinStandardHelpOptions = true)
final class InitCommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "DATA",
            description =
                    "A file or directory that Spark reads, such as customers.csv, a table of Spark's catalog, such as"
                            + " shop.customers, an SQL query, or images, such as one folder per class.")
    private String data = "";

    @Option(names = "--label", paramLabel = "COLUMN", description = "The label column; inferred if it is not given.")
    private @Nullable String label;

    @Option(
            names = "--option",
            paramLabel = "NAME=VALUE",
            description = "An option of Spark's reader, such as encoding=windows-1252; may be given several times.")
    private List<String> options = new ArrayList<>();

    @Option(
            names = "--to",
            paramLabel = "FILE",
            description = "The file to write; default: the table's name with .conf.")
    private @Nullable Path file;

    @Override
    public Integer call() throws IOException {
        try (SparkApplication application = SparkApplication.ofReading("init");
                SharedSurveys surveys = new SharedSurveys()) {
            return write(application);
        }
    }

    private int write(SparkApplication application) throws IOException {
        DataSource source = new DataSource(data, Optional.ofNullable(label), options);
        Path to = file != null ? file : Path.of(source.name() + ".conf");
        application.requireLasting(OutputPlace.of("--to", to));
        if (Files.exists(to)) {
            throw existing(to);
        }
        Path directory = to.toAbsolutePath().getParent();
        if (directory == null || !Files.isDirectory(directory)) {
            throw InvalidInputException.of("Invalid --to: " + to + " (expected a file in an existing directory)");
        }
        Planner planner = Planner.withoutGpuCheck(SparkContexts.hadoop());
        FirstConfiguration first = planner.propose(source);
        try {
            Files.writeString(to, first.text(), StandardCharsets.UTF_8, StandardOpenOption.CREATE_NEW);
        } catch (FileAlreadyExistsException e) {
            throw existing(to);
        }
        first.remarks().forEach(System.out::println);
        first.forecast(planner).forEach(System.out::println);
        System.out.println("Wrote " + to + "; next: bin/quorum train " + to);
        return ExitCode.DONE.code;
    }

    private static InvalidInputException existing(Path file) {
        return InvalidInputException.of(
                "Invalid --to: " + file + " exists (expected a new file; nothing has been overwritten)");
    }
}
