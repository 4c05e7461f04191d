package org.quorumsgd.session;

import java.io.PrintStream;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Secrets;

/** What a run tells the person in front of it: everything, or nothing where it is one of many. */
public final class RunConsole {
    private final @Nullable Consumer<String> out;
    private final boolean here;
    private final boolean printsText;

    private RunConsole(@Nullable Consumer<String> out, boolean here) {
        this(out, here, true);
    }

    private RunConsole(@Nullable Consumer<String> out, boolean here, boolean printsText) {
        this.printsText = printsText;
        this.out = out;
        this.here = here;
    }

    public static RunConsole talking(PrintStream out) {
        return new RunConsole(out::println, true);
    }

    /** For a run in another process than its reader's console: lines, and no bar. */
    static RunConsole told(Consumer<String> reader) {
        return new RunConsole(reader, false);
    }

    public static RunConsole silent() {
        return new RunConsole(null, true);
    }

    RunConsole progressOnly() {
        return new RunConsole(out, here, false);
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
            return Progress.lines(line -> {}, rounds);
        }
        return here ? Progress.of(name, rounds) : Progress.lines(out, rounds);
    }

    /** How Spark's UI calls the run: one of many is told from the others by its id. */
    String runName(String name, String id) {
        return out == null ? id : name;
    }
}
