package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Key;
import org.quorumsgd.config.Keys;

/** In each kind of run, another value of any key is refused, gets a warning, or changes what the run writes. */
@Tag("native")
final class EveryKeyIT {
    /** They show only in the time, in the memory, in which files there are, or after a fault. */
    private static final String UNSEEN =
            "name|placement|time-limit-seconds|gradient.prefetch|(checkpoint|lineage|deadline|output)\\..*";

    private static final String SHORT = "agents = 2, batch-size = 16, epochs = 2, learning-rate.initial = 0.05, ";
    private static final String PENGUINS = "data { path = \"" + JobProcess.REPOSITORY.resolve("examples/penguins.csv")
            + "\", label-column = species }, ";

    private static final String QUADRATIC_PROBLEM =
            SHORT + "problem = quadratic, quadratic { dimension = 5, examples = 200 }, ";

    enum Kind {
        SIMULATION("algorithm = easgd, simulation { gains = [1, 10], simulations = 2, steps = 60 }", "optimiser.name"),
        QUADRATIC(QUADRATIC_PROBLEM + "algorithm = easgd", "selection.patience"),
        OUTER_STEP(QUADRATIC_PROBLEM + "algorithm = diloco, coupling.period = 3", "selection.patience"),
        ASYNCHRONOUS(QUADRATIC_PROBLEM + "algorithm = downpour", ""),
        IMAGES(SHORT + "model.hidden = [4], data.train-limit = 200", "quorum.reported|selection.patience"),
        TABLE(
                SHORT + PENGUINS + "model { preset = table, hidden = [4] }",
                "effort|shuffle|quorum.reported|data.(split-by|assignment)|selection.(patience|metric)|log.every-rounds"),
        PYTORCH(
                SHORT + PENGUINS + "model.python = \"FOLDER/model.py:parts\", coupling { gain = 5, period = 4 }",
                // This model is reproducible, is too small for threads, and has no predictions to compare with a label.
                "shuffle|quorum.reported|data.(split-by|label-column)|selection.patience|python.(threads|reproducible)");

        final String text;
        /** Keys whose other value asks for what this run does anyway, such as stopping a run whose loss never rises. */
        final String alike;

        Kind(String text, String alike) {
            this.text = text;
            this.alike = alike;
        }
    }

    private static final List<String> VALUES =
            List.of("3", "0.4", "0.03", "1.3", "5", "true", "false", "[0.5, 2]", "[5, 9]", "[2, 3, 4]", "[1]");
    private static final Map<Key<?>, String> OWN_VALUES = Map.of(
            Keys.COUPLING_BETA_LIMIT, "0.01",
            Keys.GRADIENT_CLIP_NORM, "0.01",
            Keys.SELECTION_PATIENCE, "1",
            Keys.STOP_AFTER_ROUND, "1",
            Keys.DATA_FEATURES, "[\"bill*\"]",
            Keys.DATA_OPTIONS, "[\"nullValue=Torgersen\"]",
            Keys.DATA_COLUMN_KINDS, "[\"body_mass_g=category\"]",
            Keys.SIMULATION_EXPRESSION, "x^2");

    @TempDir
    private Path directory;

    private int runs;

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "PYTORCH")
    void noKeyIsIgnoredSilently(Kind kind) throws IOException {
        assertThat(ignored(kind)).isEmpty();
    }

    @Test
    @Tag("long")
    void norByAPyTorchModel() throws IOException {
        Files.writeString(directory.resolve("model.py"), """
                import torch

                def parts(scale=1):
                    def loss(model, rows):
                        x, y = (rows[name].float().nan_to_num(0)[:, None] / 50 for name in ("bill_length_mm", "bill_depth_mm"))
                        return scale * (model(x) - y).square().mean()

                    return {"model": lambda: torch.nn.Linear(1, 1), "loss": loss}
                """);
        System.setProperty("spark.pyspark.python", ClusterModule.python(directory));
        try {
            assertThat(ignored(Kind.PYTORCH)).isEmpty();
        } finally {
            System.clearProperty("spark.pyspark.python");
        }
    }

    private List<String> ignored(Kind kind) throws IOException {
        String text = kind.text.replace("FOLDER", directory.toString());
        Path file = Files.writeString(directory.resolve("run.conf"), text);
        Configuration base = ConfigurationLoader.fromFile(file, List.of());
        assertThat(base.warnings()).isEmpty();
        String plain = outcome(file, "name=plain").orElseThrow();
        assertThat(outcome(file, "name=again")).contains(plain);
        List<String> ignored = new ArrayList<>();
        for (Key<?> key : Keys.all()) {
            Optional<String> setting = other(file, base, key);
            if (setting.isPresent()
                    && !key.name().matches(kind == Kind.SIMULATION ? "name|output\\..*" : UNSEEN)
                    && !key.name().matches(kind.alike)
                    && ConfigurationLoader.fromFile(file, List.of(setting.get())).warnings().stream()
                            .noneMatch(warning -> warning.startsWith(key + " has no effect"))
                    && outcome(file, setting.get()).equals(Optional.of(plain))) {
                ignored.add(setting.get());
            }
        }
        return ignored;
    }

    /** Returns nothing if every other value is refused. */
    private static Optional<String> other(Path file, Configuration base, Key<?> key) {
        Stream<String> words =
                Stream.of(key.expected().replaceFirst(".*one of ", "").split(", "));
        Stream<String> values = switch (key.kind()) {
            case TEXT -> key.expected().contains("one of ") ? words : Stream.of("island", "year");
            case TEXTS -> Stream.of("[\"scale=2\"]", "[\"year=1\"]", "[\"year\"]");
            default -> VALUES.stream();
        };
        return Stream.concat(Stream.ofNullable(OWN_VALUES.get(key)), values)
                .map(value -> key + "=" + value)
                .filter(setting -> {
                    try {
                        return !ConfigurationLoader.fromFile(file, List.of(setting))
                                .text(key)
                                .equals(base.text(key));
                    } catch (InvalidInputException refused) {
                        return false;
                    }
                })
                .findFirst();
    }

    /** Returns the run's results without its times, or nothing if it is refused or names the key. */
    private Optional<String> outcome(Path file, String setting) throws IOException {
        String id = "run-" + runs++;
        InProcess command =
                InProcess.run("train", file.toString(), "--out=" + directory, "--run-id=" + id, "--set=" + setting);
        String named = "Warning: " + setting.replaceFirst("=.*", " has no effect");
        if (command.exitCode() != 0 || command.out().stream().anyMatch(line -> line.startsWith(named))) {
            assertThat(command.exitCode()).as("%s: %s", setting, command).isNotEqualTo(1);
            return Optional.empty();
        }
        StringBuilder results = new StringBuilder();
        for (String name : List.of(
                "rounds.csv",
                "agents.csv",
                "final/rounds.csv",
                "curves.csv",
                "landscape.csv",
                "theory.json",
                "evaluation.json",
                "background.json",
                "quorum.npy")) {
            Path written = directory.resolve(id).resolve(name);
            if (Files.exists(written)) {
                List<String> lines = Files.readAllLines(written, StandardCharsets.ISO_8859_1);
                results.append(name.endsWith(".csv") ? withoutTimes(lines) : lines);
            }
        }
        return Optional.of(results.toString());
    }

    private static List<String> withoutTimes(List<String> lines) {
        String[] header = lines.get(0).split(",", -1);
        return lines.stream()
                .map(line -> line.split(",", -1))
                .flatMap(cells -> IntStream.range(0, header.length)
                        .filter(at -> !header[at].contains("second"))
                        .mapToObj(at -> cells[at]))
                .toList();
    }
}
