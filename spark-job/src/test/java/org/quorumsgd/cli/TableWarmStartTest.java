package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.backend.saved.SavedRun;
import org.quorumsgd.backend.saved.TrainedModel;
import org.quorumsgd.data.image.ImageShape;
import org.quorumsgd.dl4j.Dl4jAcceleration;
import org.quorumsgd.dl4j.NetworkSettings;
import org.quorumsgd.dl4j.Networks;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.task.Regression;
import org.quorumsgd.model.task.Squared;
import org.quorumsgd.run.RunStatus;

/**
 * Warm starts on a table that has changed. Version 0.1 wrote the fixtures: the run {@code first} on the cities Graz, Oslo and Riga, and the
 * manifest and result of its warm start {@code second} on Bern, Graz and Oslo with larger amounts.
 */
final class TableWarmStartTest {
    private static final Path RELEASED = Path.of("src/test/resources/org/quorumsgd/cli/warm-start-0.1");

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"dl4j", "torch"})
    void withoutLearningItPredictsWhatTheEarlierModelPredicts(String backend) throws IOException {
        List<String> moved = new ArrayList<>(List.of("floor,price,amount,city"));
        for (String line : Files.readAllLines(RELEASED.resolve("second.csv")).subList(1, 91)) {
            String[] cells = line.split(",");
            moved.add(String.join(",", String.valueOf(moved.size() % 7), cells[2], cells[1], cells[0]));
        }
        Path data = Files.write(directory.resolve("moved.csv"), moved);

        InProcess command = train(
                "--set",
                "data.path=\"" + data + "\"",
                "--set",
                "learning-rate.initial=1e-30",
                "--set",
                "model.backend=" + backend);

        assertThat(command.out())
                .anyMatch(
                        line -> line.endsWith(
                                "not taken over: categories of city that the run does not know: Bern; 1 of the categories of city, which the table no longer has; columns that the run does not know: floor"));
        SavedRun first = open(RELEASED.resolve("first"));
        SavedRun second = open(directory.resolve("second"));
        Set<Double> predictions = new HashSet<>();
        for (String city : List.of("Bern", "Graz", "Oslo")) {
            for (float amount : new float[] {10, 120, Float.NaN}) {
                Map<String, Object> row = Map.of("city", city, "amount", amount, "floor", 6);
                double expected = predict(first, row);
                assertThat(predict(second, row)).as("%s", row).isCloseTo(expected, within(1e-3));
                predictions.add(expected);
            }
        }
        assertThat(predictions).hasSizeGreaterThan(8);
    }

    @Test
    void aNetworkFromAFileIsRefusedIfItsInputsHaveMoved() throws IOException {
        Dl4jAcceleration.enable();
        Path network = Files.writeString(
                directory.resolve("network.json"),
                Networks.mlp(new NetworkSettings(new ImageShape(4, 1, 1), new Squared(), 0, 0), List.of(4))
                        .toJson());

        InProcess command = attempt("--set", "model.preset=file", "--set", "model.file=\"" + network + "\"");

        assertThat(command.exitCode()).isEqualTo(2);
        assertThat(command.err())
                .singleElement()
                .asString()
                .startsWith("Invalid start.from")
                .contains("had other places");
    }

    @Test
    void aReleasedWarmStartIsResumed() throws IOException {
        FileUtils.copyDirectory(
                RELEASED.resolve("second").toFile(), directory.resolve("second").toFile());

        train("--resume");

        assertThat(new RunFiles(directory.resolve("second")).manifest())
                .matches(manifest -> manifest.status() == RunStatus.DONE
                        && manifest.resumptions().size() == 1);
    }

    private InProcess train(String... options) {
        InProcess command = attempt(options);
        assertThat(command.exitCode()).as("%s", command).isZero();
        return command;
    }

    private InProcess attempt(String... options) {
        Stream<String> arguments = Stream.of(
                "train",
                RELEASED.resolve("second.conf").toString(),
                "--out",
                directory.toString(),
                "--run-id",
                "second");
        return InProcess.run(Stream.concat(arguments, Stream.of(options)).toArray(String[]::new));
    }

    private static SavedRun open(Path run) throws IOException {
        return SavedRun.open(run.toString(), new org.apache.hadoop.conf.Configuration(), List.of());
    }

    private static double predict(SavedRun run, Map<String, Object> row) throws IOException {
        List<Column> columns = Objects.requireNonNull(run.preparation()).columns();
        float[] record = new float[columns.size()];
        for (int i = 0; i < record.length; i++) {
            Object value = row.get(columns.get(i).name());
            record[i] = value instanceof Number number
                    ? number.floatValue()
                    : columns.get(i).categories().indexOf(value);
        }
        TrainedModel model = run.model();
        return ((Regression) model.task()).predict(model.outputs(record))[0];
    }
}
