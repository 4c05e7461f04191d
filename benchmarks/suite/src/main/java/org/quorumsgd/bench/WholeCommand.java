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
        Path errors = launcher.logs().resolve(command + "-" + configuration.getFileName() + ".log");
        try {
            Path out = Files.createTempDirectory(launcher.scratch(), command);
            List<String> words = new ArrayList<>(List.of(launcher.quorum(), command, configuration.toString()));
            words.addAll(List.of("--out", out.toString(), "--run-id", ID));
            settings.forEach(setting -> words.addAll(List.of("--set", setting)));
            words.addAll(options);
            ProcessBuilder typed = new ProcessBuilder(words);
            // What bin/quorum has told this process, it would take for the user's own.
            typed.environment().remove("LOG4J_CONFIGURATION_FILE");
            typed.environment().remove("QUORUM_JAR"); // the checkout's own is meant
            if (launcher.sparkHome().endsWith("target/spark-home")) {
                typed.environment().remove("SPARK_HOME");
                if (launcher.sparkHome().endsWith("spark-4/target/spark-home")) {
                    typed.environment().put("QUORUM_SPARK", "4");
                }
            }
            Process process = typed.redirectError(ProcessBuilder.Redirect.appendTo(errors.toFile()))
                    .start();
            try (BufferedReader printed =
                    new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
                printed.lines().forEach(lines);
            }
            int code = process.waitFor();
            if (code != 0) {
                throw new IllegalStateException("quorum ended with code " + code + "; see " + errors);
            }
            return out.resolve(ID);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
