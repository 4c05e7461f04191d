package org.quorumsgd.bench;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.function.Consumer;

/** A program that is timed as a whole. */
final class WholeCommand {
    private WholeCommand() {}

    /**
     * Runs a program to its end, and appends its standard error to a file.
     *
     * @param lines is told of each line that it prints, as it comes
     * @throws IllegalStateException if it ends with another code than 0
     */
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
