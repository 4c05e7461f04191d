package org.quorumsgd.training.session;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.quorumsgd.report.Report;
import org.quorumsgd.report.nights.Nights;
import org.quorumsgd.store.HadoopDirectory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes report.html where a run or a batch has ended. What goes wrong there is a warning: the results stand without it. */
public final class ReportWriter {
    private static final Logger LOG = LoggerFactory.getLogger(ReportWriter.class);

    private ReportWriter() {}

    /** Returns the report of a run or a batch, if it could be written. */
    public static Optional<Report> tryWrite(HadoopDirectory directory) {
        try {
            Report report = Nights.report(List.of(directory));
            write(report, directory, Report.FILE);
            return Optional.of(report);
        } catch (IOException | RuntimeException e) {
            LOG.warn("No {} in {}: {}", Report.FILE, directory, e.toString());
            return Optional.empty();
        }
    }

    public static void write(Report report, HadoopDirectory directory, String file) throws IOException {
        byte[] html = report.html(directory).getBytes(StandardCharsets.UTF_8);
        directory.write(file, out -> out.write(html));
    }
}
