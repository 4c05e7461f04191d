package org.quorumsgd;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The jars, the wheel and the container images have one version number. */
final class VersionTest {
    private static final Path ROOT = Path.of("..");

    @Test
    void theWheelAndTheImagesHaveTheVersionOfTheJars() throws IOException {
        String version =
                find(ROOT.resolve("pom.xml"), "<version>(.*)</version>").get(0);
        List<String> images = new ArrayList<>();
        try (Stream<Path> files =
                Stream.concat(Files.list(ROOT.resolve("conf/k8s")), Files.list(ROOT.resolve("conf/k8s-overlay")))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                images.addAll(find(file, "\\b(?:quorum[a-z-]*:|newTag: )(\\d\\S*)"));
            }
        }

        assertThat(version).matches("\\d+\\.\\d+\\.\\d+");
        assertThat(find(ROOT.resolve("python/pyproject.toml"), "(?m)^version = \"(.*)\""))
                .containsExactly(version);
        assertThat(images).containsOnly(version);
    }

    private static List<String> find(Path file, String pattern) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(file))
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
