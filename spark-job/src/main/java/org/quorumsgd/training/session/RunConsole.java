package org.quorumsgd.training.session;

import java.io.PrintStream;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Notice;
import org.quorumsgd.config.Secrets;
import org.slf4j.LoggerFactory;

/** What a run tells the person in front of it: everything, or nothing where it is one of many. */
public final class RunConsole {
    private final @Nullable Consumer<String> out;
    private final @Nullable Consumer<String> notes;
    /** Takes a run's id and a warning in place of the notes, in a batch. */
    private final @Nullable BiConsumer<String, String> warnings;

    private final boolean here;
    private final boolean printsText;

    private RunConsole(@Nullable Consumer<String> out, @Nullable Consumer<String> notes, boolean here) {
        this(out, notes, null, here, true);
    }

    private RunConsole(
            @Nullable Consumer<String> out,
            @Nullable Consumer<String> notes,
            @Nullable BiConsumer<String, String> warnings,
            boolean here,
            boolean printsText) {
        this.warnings = warnings;
        this.printsText = printsText;
        this.notes = notes;
        this.out = out;
        this.here = here;
    }

    public static RunConsole talking(PrintStream out) {
        return new RunConsole(out::println, out::println, true);
    }

    /** For a run in another process than its reader's console: lines, and no bar. */
    static RunConsole told(Consumer<String> reader) {
        return new RunConsole(reader, reader, false);
    }

    public static RunConsole silent() {
        return new RunConsole(null, null, true);
    }

    /** For a run in a caller's program: only warnings and choices. */
    public static RunConsole brief(Consumer<String> notes) {
        return new RunConsole(null, notes, true);
    }

    /** For the runs of a batch: only choices, and warnings with the id of their run. */
    static RunConsole ofBatch(Consumer<String> notes, BiConsumer<String, String> warnings) {
        return new RunConsole(null, notes, warnings, true, true);
    }

    boolean isOfBatch() {
        return warnings != null;
    }

    /** Tells of a choice that the user should know. */
    void note(String text) {
        if (notes != null) {
            notes.accept(Secrets.masked(text));
        }
    }

    /** Shows a warning, or logs it if nobody reads this console. */
    void warn(String runId, String warning) {
        if (warnings != null) {
            warnings.accept(runId, warning);
        } else if (notes == null) {
            LoggerFactory.getLogger(RunConsole.class).warn("{}: {}", runId, warning);
        } else {
            note(Notice.warning(warning).toString());
        }
    }

    RunConsole progressOnly() {
        return new RunConsole(out, notes, warnings, here, false);
    }

    boolean isSilent() {
        return out == null;
    }

    void println(String text) {
        if (out != null && printsText) {
            out.accept(Secrets.masked(text));
        }
    }

    Progress progress(String name, long rounds) {
        if (out == null) {
            return Progress.lines(line -> {});
        }
        return here ? Progress.of(name, rounds) : Progress.lines(out);
    }

    /** How Spark's UI calls the run: one of many is told from the others by its id. */
    String runName(String name, String id) {
        return out == null ? id : name;
    }
}
