package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/** The project of example rules, which is on no class path of the tests. */
final class ExampleRules {
    static final Path PROJECT = Path.of("../examples/rules").toAbsolutePath();

    private ExampleRules() {}

    /** Builds its jar with these further sources. */
    static Path jar(Path directory, Path... more) throws IOException {
        String classes = directory.resolve("classes").toString();
        Path jar = directory.resolve("rules.jar");
        List<String> arguments =
                new ArrayList<>(List.of("-proc:none", "-cp", System.getProperty("java.class.path"), "-d", classes));
        try (Stream<Path> sources = Files.list(PROJECT.resolve("src/main/java/org/example"))) {
            Stream.concat(sources, Stream.of(more)).forEach(source -> arguments.add(source.toString()));
        }
        run("javac", arguments.toArray(String[]::new));
        run("jar", "cf", jar.toString(), "-C", classes, ".");
        return jar;
    }

    private static void run(String tool, String... arguments) {
        assertThat(ToolProvider.findFirst(tool).orElseThrow().run(System.out, System.err, arguments))
                .isZero();
    }
}
