package org.quorumsgd.training.batch;

import java.io.IOException;
import java.io.PrintStream;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.NavigableMap;
import org.apache.hadoop.conf.Configuration;
import org.quorumsgd.config.PlainLine;
import org.quorumsgd.report.Directory;
import org.quorumsgd.report.OwnFiles;
import org.quorumsgd.report.nights.Nights;
import org.quorumsgd.run.RunIds;
import org.quorumsgd.store.HadoopDirectory;
import org.quorumsgd.training.session.ReportWriter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compares a night with those before it, on the console and as {@code <out>/<batch>.html}. A warning where that goes wrong. */
public final class NightsWriter {
    private static final Logger LOG = LoggerFactory.getLogger(NightsWriter.class);

    private NightsWriter() {}

    /** Answers with what changed, a line each. */
    public static List<String> tryWrite(
            Configuration hadoop, String output, String batch, LocalDate night, PrintStream console) {
        try {
            HadoopDirectory directory = HadoopDirectory.of(hadoop, output);
            Nights nights = Nights.read(directory, batch, night);
            console.println();
            nights.text().forEach(line -> console.println(PlainLine.of(line)));
            console.println("The newest night: " + writePage(directory, batch, night));
            return nights.text();
        } catch (IOException | RuntimeException e) {
            LOG.warn("No comparison of the nights of {}: {}", batch, e.toString());
            return List.of();
        }
    }

    /** Writes only the page, of the newest night whose date has come. */
    static void tryWritePage(Configuration hadoop, String output, String batch) {
        try {
            HadoopDirectory directory = HadoopDirectory.of(hadoop, output);
            NavigableMap<LocalDate, Directory> all = Nights.find(directory, batch);
            writePage(
                    directory,
                    batch,
                    all.descendingKeySet().stream()
                            .filter(date -> !LastNight.isAhead(date, Instant.now()))
                            .findFirst()
                            .orElseGet(all::lastKey));
        } catch (IOException | RuntimeException e) {
            LOG.warn("The page of the newest night of {} is outdated: {}", batch, e.toString());
        }
    }

    private static String writePage(HadoopDirectory output, String batch, LocalDate night) throws IOException {
        String page = batch + ".html";
        if (!OwnFiles.mayWritePage(output, page)) {
            throw new IOException(output.path() + "/" + page + " was not written by Quorum");
        }
        ReportWriter.write(Nights.report(List.of(output.subdirectory(RunIds.ofNight(batch, night)))), output, page);
        return output.path() + "/" + page;
    }
}
