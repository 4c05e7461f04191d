package org.quorumsgd.bench;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A command of {@code bin/quorum} as a user types it, in a JVM of its own. */
record WholeCommand(Launcher launcher, String command, Path configuration, List<String> options) {
    private static final String ID = "run";

    WholeCommand(Launcher launcher, String command, Path configuration) {
        this(launcher, command, configuration, List.of());
    }

    /**
     * Runs it to its end.
     *
     * @param settings each {@code key=value}
     * @param lines is told of each line that it prints, as it comes
     * @return the run's directory
     * @throws IllegalStateException where it ends with another code than 0
     */
    Path run(List<String> settings, Consumer<String> lines) {
        try {
            Path out = Files.createTempDirectory(launcher.scratch(), command);
            List<String> words = new ArrayList<>(List.of("--out", out.toString(), "--run-id", ID));
            settings.forEach(setting -> words.addAll(List.of("--set", setting)));
            words.addAll(options);
            new WholeCommand(launcher, command, configuration, words).run(lines);
            return out.resolve(ID);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a command that makes no run directory. */
    void run(Consumer<String> lines) {
        List<String> words = new ArrayList<>(List.of(launcher.quorum(), command, configuration.toString()));
        words.addAll(options);
        ProcessBuilder typed = new ProcessBuilder(words);
        // What bin/quorum has told this process, it would take for the user's own.
        typed.environment().keySet().removeAll(List.of("LOG4J_CONFIGURATION_FILE", "QUORUM_JAR", "SPARK_SUBMIT_OPTS"));
        if (launcher.sparkHome().endsWith("target/spark-home")) {
            typed.environment().keySet().removeAll(List.of("SPARK_HOME", "SPARK_CONF_DIR"));
            if (launcher.sparkHome().endsWith("spark-4/target/spark-home")) {
                typed.environment().put("QUORUM_SPARK", "4");
            }
        }
        run(typed, launcher.logs().resolve(command + "-" + configuration.getFileName() + ".log"), lines);
    }

    /** Runs any program to its end, and appends its standard error to a file. */
    static void run(ProcessBuilder program, Path errors, Consumer<String> lines) {
        try {
            Process process = program.redirectError(ProcessBuilder.Redirect.appendTo(errors.toFile()))
                    .start();
            try (BufferedReader printed =
                    new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
                printed.lines().forEach(lines);
            }
            int code = process.waitFor();
            if (code != 0) {
                throw new IllegalStateException(Path.of(program.command().get(0))
                                .getFileName() + " ended with code " + code + "; see " + errors);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
