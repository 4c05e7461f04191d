package org.quorumsgd;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The manual's links that stay within the repository: the file is there, and so is the heading that an anchor names. */
class DocumentLinksTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Pattern FENCE = Pattern.compile("(?ms)^ *```.*?^ *```");
    private static final Pattern LINK = Pattern.compile("\\]\\(([^)\\s]+)\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ +(.+)$");

    @Test
    void everyLinkLeadsSomewhere() throws IOException {
        List<String> dead = new ArrayList<>();
        int links = 0;
        for (Path page : pages()) {
            for (Matcher link = LINK.matcher(text(page)); link.find(); ) {
                if (!link.group(1).matches("[a-z]+:.*")) {
                    links++;
                    if (!leadsSomewhere(page, link.group(1))) {
                        dead.add(ROOT.relativize(page) + ": " + link.group(1));
                    }
                }
            }
        }

        assertThat(dead).isEmpty();
        assertThat(links).isGreaterThan(50);
    }

    /** The glossary's index names each term, and the page to which it links uses that term too. */
    @ParameterizedTest
    @CsvSource({
        "inference, scoring.md",
        "reproducible, reliability.md",
        "preprocessing, tables.md",
        "categorical, tables.md",
        "one-hot, tables.md",
        "hyperparameter, batches.md",
        "parameter server, algorithms.md",
        "warm start, trained-model.md"
    })
    void aStandardTermLeadsToItsPage(String term, String page) throws IOException {
        String glossary = text(ROOT.resolve("docs/glossary.md"));
        Stream<String> index = glossary.substring(glossary.indexOf("## If you are looking for"))
                .lines();

        assertThat(index).anyMatch(row -> row.contains(term) && row.contains("](" + page));
        assertThat(text(ROOT.resolve("docs").resolve(page)).toLowerCase(Locale.ROOT))
                .as(page)
                .containsIgnoringWhitespaces(term);
    }

    @Test
    void anchorsAreThoseOfGitHub() {
        assertThat(anchors("# What a `run` writes: 1. A_b, c-d\n## Same\n## Same\n"))
                .containsExactly("what-a-run-writes-1-a_b-c-d", "same", "same-1");
    }

    private static boolean leadsSomewhere(Path page, String link) throws IOException {
        URI target = URI.create(link);
        Path file = target.getPath().isEmpty() ? page : page.resolveSibling(target.getPath());
        return Files.exists(file)
                && (target.getFragment() == null || anchors(text(file)).contains(target.getFragment()));
    }

    private static List<String> anchors(String text) {
        List<String> anchors = new ArrayList<>();
        Map<String, Integer> seen = new HashMap<>();
        for (Matcher heading = HEADING.matcher(text); heading.find(); ) {
            String anchor = heading.group(1)
                    .replaceAll("\\]\\([^)]*\\)", "")
                    .toLowerCase(Locale.ROOT)
                    .replaceAll("[^\\p{L}\\p{N} _-]", "")
                    .replace(' ', '-');
            int before = seen.merge(anchor, 1, Integer::sum) - 1;
            anchors.add(before == 0 ? anchor : anchor + "-" + before);
        }
        return anchors;
    }

    private static String text(Path page) throws IOException {
        return FENCE.matcher(Files.readString(page)).replaceAll("");
    }

    private static List<Path> pages() throws IOException {
        try (Stream<Path> top = Files.list(ROOT);
                Stream<Path> docs = Files.walk(ROOT.resolve("docs"))) {
            return Stream.concat(top, docs)
                    .filter(file -> file.toString().endsWith(".md"))
                    .sorted()
                    .toList();
        }
    }
}
