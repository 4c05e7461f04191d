package org.quorumsgd.cli;

import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.concurrent.Callable;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Problems;
import org.quorumsgd.platform.driver.ExitCode;
import org.quorumsgd.platform.driver.OutputPlace;
import org.quorumsgd.report.Directory;
import org.quorumsgd.report.export.Export;
import org.quorumsgd.store.HadoopDirectory;
import org.quorumsgd.training.session.SparkApplication;
import org.quorumsgd.training.session.SparkContexts;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorum export RUN... --to DIR}: runs as files for other programs. */
@Command(
        name = "export",
        description = "Writes tables (CSV, Parquet), vectors (.npy), curves (SVG, PNG) and notebooks of runs to DIR.",
        mixinStandardHelpOptions = true)
final class ExportCommand implements Callable<Integer> {
    @Parameters(
            arity = "1..*",
            paramLabel = "RUN",
            description = "Directories that runs or batches have written, on any Hadoop file system.")
    private List<String> runs = List.of();

    @Option(
            names = "--to",
            required = true,
            paramLabel = "DIR",
            description = "Output directory; created if it does not exist.")
    private String to = "";

    private final PrintStream console = System.out;
    private final Configuration hadoop = SparkContexts.hadoop();

    @Override
    public Integer call() throws IOException {
        System.setProperty("java.awt.headless", "true");
        Problems problems = new Problems();
        NamedDirectories given = new NamedDirectories(hadoop, problems);
        List<Directory> directories = given.ofRuns(runs);
        HadoopDirectory target = target(given, problems);
        Export export = null;
        try {
            export = Export.of(directories);
            if (target != null) {
                export.check(target, problems);
            }
        } catch (InvalidInputException e) {
            problems.addAll(e);
        }
        problems.throwIfAny();
        if (export == null || target == null) {
            throw new IllegalStateException("nothing to write and no problem");
        }
        try (SparkApplication application = SparkApplication.ofReading("export")) {
            application.requireLasting(OutputPlace.of("--to", to, hadoop));
        }
        Path path = new Path(target.path());
        List<String> kept = Export.changedNotebooks(target);
        export.writeTo(target.destination(), local(path), kept);
        kept.forEach(notebook -> console.println(
                "Kept " + target.path() + "/" + notebook + ", which has been changed; move it away for a new one"));
        console.println((export.names().size() == 1 ? "1 run" : export.names().size() + " runs") + " in "
                + target.path() + "; start with " + Export.NOTEBOOK);
        return ExitCode.DONE.code;
    }

    /** As Python's own files name it where that is possible. */
    private static String local(Path path) {
        return "file".equals(path.toUri().getScheme()) ? path.toUri().getPath() : path.toString();
    }

    private @Nullable HadoopDirectory target(NamedDirectories given, Problems problems) throws IOException {
        HadoopDirectory target = given.named("--to", to).orElse(null);
        if (target != null) {
            Path path = new Path(target.path());
            Path parent = path.getParent();
            if (parent != null && HadoopDirectory.of(hadoop, parent.toString()).has(path.getName())) {
                problems.invalid("--to", to, "a directory, not a file");
                return null;
            }
        }
        return target;
    }
}
