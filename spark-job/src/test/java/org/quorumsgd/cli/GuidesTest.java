package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the guides of the manual: saves each {@code hocon} block under the name in its first line, runs each {@code sh} block, and expects each {@code text} block in the output, apart from its numbers. */
final class GuidesTest {
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```(hocon|sh|text)\n(.*?)^```");
    private static final Pattern WORD = Pattern.compile("'([^']*)'|(\\S+)");

    /** Keeps the training short, whatever settings a preset would choose. */
    private static final String BRIEFLY = " --set epochs=8 --set theory.lanczos-steps=0";

    /** Takes the place of the guides' directory {@code work}. */
    @TempDir
    private Path work;

    @Tag("slow")
    @Test
    void comparingAlgorithmsEndsWithNineExportedRuns() throws IOException {
        follow("guide-comparing.md");
        assertThat(work.resolve("runs/compare/report.html")).isNotEmptyFile();
        assertThat(Files.readAllLines(work.resolve("exported/summary.csv"))).hasSize(1 + 9);
    }

    @Test
    void aTorchScriptIsTrainedAndScored() throws IOException {
        Files.copy(Path.of("src/test/resources/org/quorumsgd/backend/torch/mlp.pt"), work.resolve("net.pt"));
        follow("guide-torchscript.md");
        assertThat(new RunFiles(work.resolve("runs/torch")).summary().testError())
                .isLessThan(0.2);
        assertThat(work.resolve("runs/torch/model.pt")).isNotEmptyFile();
        assertThat(work.resolve("scores")).isNotEmptyDirectory();
    }

    @Test
    void aTableGoesFromAFileToANightOfScores() throws IOException {
        follow("guide-table.md");
        assertThat(new RunFiles(work.resolve("runs/v2")).summary().testError()).isLessThan(0.2);
        assertThat(work.resolve("scores/night=2026-12-18")).isDirectoryContaining("glob:**.parquet");
    }

    private void follow(String guide) throws IOException {
        String page = Files.readString(Path.of("../docs", guide))
                .replace("work/", work + "/")
                .replace(" examples/", " ../examples/");
        List<String> printed = new ArrayList<>();
        for (Matcher block = BLOCK.matcher(page); block.find(); ) {
            List<String> lines = block.group(2).lines().toList();
            if (block.group(1).equals("hocon")) {
                Files.write(Path.of(lines.get(0).substring("# ".length())), lines);
            } else if (block.group(1).equals("sh")) {
                lines.forEach(line -> printed.addAll(run(line + (line.startsWith("bin/quorum train") ? BRIEFLY : ""))));
            } else {
                assertThat(withoutNumbers(printed)).containsAll(withoutNumbers(lines));
            }
        }
    }

    private static List<String> withoutNumbers(List<String> lines) {
        return lines.stream().map(line -> line.replaceAll("[0-9]+", "0")).toList();
    }

    private static List<String> run(String line) {
        assertThat(line).startsWith("bin/quorum ");
        InProcess command = InProcess.run(WORD.matcher(line)
                .results()
                .skip(1)
                .map(word -> word.group(word.group(1) == null ? 2 : 1))
                .toArray(String[]::new));
        assertThat(command.exitCode()).as("%s: %s", line, command).isZero();
        return command.out();
    }
}
