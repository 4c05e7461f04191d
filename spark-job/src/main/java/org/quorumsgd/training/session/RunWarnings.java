package org.quorumsgd.training.session;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.quorumsgd.config.PlainLine;
import org.quorumsgd.config.Secrets;
import org.quorumsgd.report.WarningsFile;
import org.quorumsgd.store.RunDirectory;
import org.quorumsgd.training.plan.PlannedRun;
import org.slf4j.LoggerFactory;

/**
 * Shows a run's warnings and keeps them in {@code warnings.txt}, one a line, where batches and remote clients find them. A run that is nested in
 * another, as its final training is, adds to the file of that one.
 */
final class RunWarnings {

    private final String id;
    private final RunEvents events;
    private final RunConsole console;
    private final boolean nested;
    private final RunDirectory directory;
    private final List<String> earlier = new ArrayList<>();
    private final Set<String> warnings = new LinkedHashSet<>();

    RunWarnings(PlannedRun plan, RunDirectory own, RunConsole console, RunEvents events) throws IOException {
        Path outer = own.path().getParent();
        this.console = console;
        this.events = events;
        this.nested = FinalTraining.isInner(own);
        this.directory =
                nested ? RunDirectory.open(plan.hadoop(), outer.getParent().toString(), outer.getName()) : own;
        this.id = directory.path().getName();
    }

    /** Returns whether the run is part of another, whose settings and data have been warned of already. */
    boolean isNested() {
        return nested;
    }

    /** Takes in the warnings from before a resume. */
    void resume() throws IOException {
        earlier.addAll(WarningsFile.read(directory.files()));
        earlier.forEach(events::warned);
    }

    synchronized boolean has(String beginning) {
        return Stream.concat(earlier.stream(), warnings.stream()).anyMatch(warning -> warning.startsWith(beginning));
    }

    /** Shows advice, which is no warning and is not kept. */
    void advise(String text) {
        if (!nested) {
            console.note(text);
        }
    }

    /** Shows and keeps a warning, on any thread. It is written at once, since the run may restart or fail. */
    synchronized void add(String warning) {
        if (register(warning)) {
            console.warn(id, line(warning));
            try {
                write();
            } catch (IOException e) {
                LoggerFactory.getLogger(RunWarnings.class).debug("The warnings are written again at the end", e);
            }
        }
    }

    /** Keeps the warnings about the data, of a nested run too, because only that sees the newest rows. It shows the further ones that are new. */
    synchronized void addOfData(List<String> shown, List<String> further) throws IOException {
        if (nested) {
            warnings.addAll(WarningsFile.read(directory.files()));
        }
        shown.forEach(this::register);
        further.forEach(this::add);
    }

    void addUnlessNested(String warning) {
        if (!nested) {
            add(warning);
        }
    }

    /** Keeps a warning about the settings, data or figures of the outermost run, which others show. */
    void keep(String warning) {
        if (!nested) {
            register(warning);
        }
    }

    /** Keeps a warning, and posts it to the tab if it is new. */
    private synchronized boolean register(String warning) {
        boolean isNew = warnings.add(line(warning));
        if (isNew) {
            events.warned(line(warning));
        }
        return isNew;
    }

    private static String line(String warning) {
        return PlainLine.of(Secrets.masked(warning));
    }

    /** Adds the warnings to the file, which may have those from before a resume. */
    synchronized void write() throws IOException {
        if (warnings.isEmpty()) {
            return;
        }
        Set<String> all = new LinkedHashSet<>(WarningsFile.read(directory.files()));
        if (all.addAll(warnings)) {
            directory.write(
                    WarningsFile.NAME,
                    out -> out.write((String.join("\n", all) + "\n").getBytes(StandardCharsets.UTF_8)));
        }
    }
}
