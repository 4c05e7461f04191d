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
import org.quorumsgd.report.Figure;
import org.quorumsgd.report.OwnFiles;
import org.quorumsgd.report.Report;
import org.quorumsgd.report.nights.Nights;
import org.quorumsgd.store.HadoopDirectory;
import org.quorumsgd.training.session.ReportWriter;
import org.quorumsgd.training.session.SparkApplication;
import org.quorumsgd.training.session.SparkContexts;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorum report RUN...}: one HTML file about a run, or about how several compare. */
@Command(
        name = "report",
        description =
                "Writes an HTML file that opens without a network: charts and tables of a run, or a comparison of several.",
        mixinStandardHelpOptions = true)
final class ReportCommand implements Callable<Integer> {
    @Parameters(
            arity = "1..*",
            paramLabel = "RUN",
            description = "Directories that runs or batches have written, on any Hadoop file system.")
    private List<String> runs = List.of();

    @Option(
            names = "--to",
            paramLabel = "FILE",
            description = "The HTML file to write. Default: report.html in RUN; required for several runs.")
    private @Nullable String to;

    @Option(names = "--figures", paramLabel = "DIR", description = "Writes each figure as SVG and PNG to DIR as well.")
    private @Nullable String figures;

    private final PrintStream console = System.out;
    private final Configuration hadoop = SparkContexts.hadoop();

    @Override
    public Integer call() throws IOException {
        Problems problems = new Problems();
        NamedDirectories given = new NamedDirectories(hadoop, problems);
        List<Directory> directories = given.ofRuns(runs);
        Target target = target(given, problems);
        HadoopDirectory pictures =
                figures == null ? null : given.named("--figures", figures).orElse(null);
        if (target != null && !OwnFiles.mayWritePage(target.directory(), target.file())) {
            problems.invalid(
                    "--to",
                    new Path(target.directory().path(), target.file()),
                    "a new file, or a report that Quorum wrote, to replace it");
        }
        Report report = null;
        try {
            report = Nights.report(directories);
        } catch (InvalidInputException e) {
            problems.addAll(e);
        }
        problems.throwIfAny();
        if (report == null || target == null) {
            throw new IllegalStateException("nothing to write and no problem");
        }
        if (pictures != null) {
            for (Figure figure : report.figures()) {
                if (!OwnFiles.mayWriteFigure(pictures, figure.name())) {
                    problems.invalid(
                            "--figures",
                            pictures.path() + "/" + figure.name(),
                            "new figure files, or those of an earlier report");
                }
            }
            problems.throwIfAny();
        }
        try (SparkApplication application = SparkApplication.ofReading("report")) {
            application.requireLasting(
                    OutputPlace.of("--to", new Path(target.directory().path(), target.file()).toString(), hadoop));
            if (pictures != null) {
                application.requireLasting(OutputPlace.of("--figures", pictures.path(), hadoop));
            }
        }
        ReportWriter.write(report, target.directory(), target.file());
        console.println("Report " + new Path(target.directory().path(), target.file()));
        if (pictures != null) {
            System.setProperty("java.awt.headless", "true");
            for (Figure figure : report.figures()) {
                pictures.write(figure.name() + ".svg", figure::writeSvg);
                pictures.write(figure.name() + ".png", figure::writePng);
            }
            console.println(report.figures().size() + " figures, SVG and PNG, in " + pictures.path());
        }
        return ExitCode.DONE.code;
    }

    private record Target(HadoopDirectory directory, String file) {}

    private @Nullable Target target(NamedDirectories given, Problems problems) throws IOException {
        if (to == null && runs.size() > 1) {
            problems.invalid("--to", "none", "a file for the report of several runs");
            return null;
        }
        if (to == null) {
            return given.ofRun(runs.get(0))
                    .map(directory -> new Target(directory, Report.FILE))
                    .orElse(null);
        }
        HadoopDirectory file = given.named("--to", to).orElse(null);
        if (file == null) {
            return null;
        }
        if (file.exists()) {
            problems.invalid("--to", to, "a file, not a directory");
            return null;
        }
        Path path = new Path(file.path());
        return new Target(HadoopDirectory.of(hadoop, String.valueOf(path.getParent())), path.getName());
    }
}
