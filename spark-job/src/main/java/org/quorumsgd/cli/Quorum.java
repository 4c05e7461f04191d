package org.quorumsgd.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import org.apache.hadoop.util.ShutdownHookManager;
import org.apache.spark.SparkUserAppException;
import org.quorumsgd.backend.python.PythonException;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Secrets;
import org.quorumsgd.data.reading.TaskErrors;
import org.quorumsgd.platform.compat.SparkLine;
import org.quorumsgd.platform.driver.AsciiOutput;
import org.quorumsgd.platform.driver.CommandLogging;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.platform.driver.Platform;
import org.quorumsgd.platform.driver.Versions;
import org.quorumsgd.platform.driver.YarnDriver;
import org.quorumsgd.store.SupersededException;
import org.quorumsgd.store.UnwrittenException;
import org.quorumsgd.training.session.SparkApplication;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The command {@code quorum}, and the main class that spark-submit runs. */
@Command(
        name = "quorum",
        description = "Trains coupled replicas of a model on Apache Spark.",
        subcommands = {
            TrainCommand.class,
            ScoreCommand.class,
            SimulateCommand.class,
            BatchCommand.class,
            CheckCommand.class,
            CheckRuleCommand.class,
            HistoryCommand.class,
            ExportCommand.class,
            ReportCommand.class,
            ShipCommand.class,
            InitCommand.class,
            WithdrawCommand.class,
            CleanCommand.class
        },
        mixinStandardHelpOptions = true,
        versionProvider = Quorum.Version.class,
        footer = {
            "",
            "bin/quorum also takes:",
            "  --master URL     Spark's master; by default this machine",
            "  --spark 3.5|4    the embedded Spark to use if SPARK_HOME is not set",
            "  -- OPTION...     options for spark-submit"
        },
        synopsisSubcommandLabel = "COMMAND")
public final class Quorum {
    /** The version of this build. */
    static final class Version implements CommandLine.IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {"quorum " + Versions.quorum()};
        }
    }

    /** Set where this is a Java program of its own, without spark-submit around it. */
    private static final String PLAIN_JAVA = "quorum.plain-java";

    /** To be had on any Java and with any Spark. */
    private static final Set<String> HELP = Set.of("-h", "--help", "-V", "--version");

    /** What Hadoop says of any file to somebody whom Kerberos does not know. */
    private static final String NO_CREDENTIALS = "Client cannot authenticate via";

    private Quorum() {}

    /**
     * Runs one command.
     *
     * @throws SparkUserAppException with the exit code when it is not 0: spark-submit in client mode ends with that code
     */
    public static void main(String[] args) throws IOException, SparkUserAppException {
        AsciiOutput.whereNeeded();
        if (Collections.disjoint(HELP, List.of(args))) {
            List<String> problems = Platform.prepare();
            if (!problems.isEmpty()) {
                problems.forEach(System.err::println);
                System.exit(ExitCode.INVALID_INPUT.code); // another Spark has another SparkUserAppException
            }
            CommandLogging.install();
        }
        TaskErrorFilter.install();
        List<String> reasons = new ArrayList<>();
        int code = execute(reasons, args);
        if (YarnDriver.isThisProcess()) {
            YarnDriver.end(code, reasons);
        }
        if (Boolean.getBoolean(PLAIN_JAVA)) {
            System.exit(code);
        }
        if (code != ExitCode.DONE.code) {
            throw SparkLine.exit(code);
        }
    }

    static int execute(String... args) {
        return execute(new ArrayList<>(), args);
    }

    /** @param reasons for another end than a good one are added, as they are printed */
    private static int execute(List<String> reasons, String... args) {
        return commandLine()
                .setExitCodeExceptionMapper(Quorum::exitCode)
                .setExecutionExceptionHandler((thrown, command, parsed) -> {
                    Exception exception =
                            TaskErrors.cause(thrown).map(Exception.class::cast).orElse(thrown);
                    // After a signal Spark stops beneath the command, and whatever fails then is not the cause.
                    List<String> lines = ShutdownHookManager.get().isShutdownInProgress()
                            ? List.of("Interrupted before the command had finished.")
                            : explanation(exception);
                    lines.forEach(command.getErr()::println);
                    command.getErr().flush();
                    reasons.addAll(lines);
                    return exitCodeOf(exception).code;
                })
                .execute(args);
    }

    static CommandLine commandLine() {
        CommandLine quorum = new CommandLine(new Quorum());
        ServiceLoader.load(AddedCommand.class, Quorum.class.getClassLoader()).forEach(quorum::addSubcommand);
        if (!quorum.getSubcommands().containsKey("bench")) {
            quorum.addSubcommand(new MissingBench());
        }
        return quorum.setCaseInsensitiveEnumValuesAllowed(true);
    }

    private static int exitCode(Throwable exception) {
        return exception instanceof CommandLine.ParameterException ? ExitCode.INVALID_INPUT.code : ExitCode.FAILED.code;
    }

    /** What a command ends with that throws. */
    static ExitCode exitCodeOf(Exception exception) {
        return exception instanceof InvalidInputException ? ExitCode.INVALID_INPUT : ExitCode.FAILED;
    }

    /** What is printed of it, credentials masked. */
    static List<String> explanation(Exception exception) {
        if (exception instanceof InvalidInputException invalid) {
            return invalid.problems().stream()
                    .map(line -> line.contains(NO_CREDENTIALS)
                            ? line + "; get a ticket with kinit, or add -- --principal NAME --keytab FILE"
                            : line)
                    .toList();
        }
        if (exception instanceof UnwrittenException || exception instanceof SupersededException) {
            return List.of(Secrets.masked(String.valueOf(exception.getMessage())));
        }
        Optional<Throwable> python = PythonException.behind(exception);
        if (python.isPresent()) {
            return Secrets.masked(String.valueOf(python.get().getMessage()))
                    .lines()
                    .toList();
        }
        if (String.valueOf(exception.getMessage()).contains(SparkApplication.EXECUTOR_TIMEOUT)) {
            return List.of(String.valueOf(exception.getMessage()));
        }
        StringWriter trace = new StringWriter();
        exception.printStackTrace(new PrintWriter(trace, true));
        return Secrets.masked(trace.toString()).lines().toList();
    }
}
