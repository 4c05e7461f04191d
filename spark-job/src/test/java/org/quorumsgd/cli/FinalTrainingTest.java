package org.quorumsgd.cli;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.task.Classification;
import org.quorumsgd.model.task.Regression;
import org.quorumsgd.model.task.Task;
import org.quorumsgd.run.DeliveredModel;

@Tag("slow")
final class FinalTrainingTest {
    @TempDir
    private Path directory;

    @Test
    void itTrainsOnAllRowsForTheChosenLengthScoresNewDataAndIsResumed() throws IOException {
        Path rows = Files.writeString(
                directory.resolve("rows.csv"),
                IntStream.range(0, 400)
                        .mapToObj(i -> i / 4 + "," + Math.sin(i) + "," + (Math.sin(i) + Math.sin(7.0 * i * i)))
                        .collect(Collectors.joining("\n", "t,a,y\n", "\n")));
        Path file = Files.writeString(
                directory.resolve("run.conf"),
                "agents = 2, epochs = 6, model { preset = table, loss = squared }, selection.refit = true\n"
                        + "data { path = \"" + rows + "\", label-column = y, time-column = t }");
        String[] train = {"train", file.toString(), "--out=" + directory, "--run-id=run", "--resume"};
        String[] score = {"score", directory.resolve("run").toString(), "--data=" + rows};
        RunFiles first = new RunFiles(directory.resolve("run"));
        RunFiles last = new RunFiles(directory.resolve("run/final"));

        InProcess trained = InProcess.run(train);

        assertThat(String.join("\n", trained.out()))
                .as("%s", trained)
                .contains("Split: by time (t), validation from 64, test from 80")
                .contains("the figures describe this model, not the one in final/")
                .contains("400 training, 0 validation and 0 test rows");
        DeliveredModel evaluated = requireNonNull(first.summary().delivered());
        DeliveredModel tuned = requireNonNull(
                new RunFiles(directory.resolve("run/tuning")).summary().delivered());
        assertThat(evaluated.finalModel()).isEqualTo("final");
        assertThat(last.manifest().configuration()).containsEntry("epochs", tuned.epoch());
        for (String served : List.of("serving.onnx", "model.onnx", "quorum.safetensors", Preprocessing.FILE)) {
            assertThat(first.bytes(served))
                    .as(served)
                    .isEqualTo(last.bytes(served))
                    .isNotEqualTo(first.bytes("first/" + served));
        }
        assertThat(InProcess.run(score[0], score[1]).out())
                .anyMatch(line -> line.matches(String.format(
                        Locale.ROOT, " +loss +%.4f", first.summary().testLoss())));
        assertThat(last.summary().testLoss()).isNull();
        assertThat(InProcess.run(score).out())
                .anyMatch(line -> line.contains("the model that was trained on all rows"));

        String hash = last.summary().quorumSha256();
        FileUtils.deleteDirectory(directory.resolve("run/final").toFile());
        assertThat(InProcess.run(score).err()).singleElement().asString().contains("train --resume finishes");
        assertThat(InProcess.run(train).exitCode()).isZero();
        assertThat(last.summary().quorumSha256())
                .isEqualTo(hash)
                .isNotEqualTo(first.summary().quorumSha256());
    }

    @Test
    void itKeepsTheCalibrationOfQuantilesInTheUnitOfTheLabel() throws IOException {
        refit("model.loss = quantile, data.label-column = y");

        Regression first = (Regression) task("run/tuning");
        Regression last = (Regression) task("run/final");

        assertThat(last.labels().get(0).scale())
                .isNotCloseTo(first.labels().get(0).scale(), withinPercentage(1e-3));
        assertThat(last.unscaledShifts())
                .hasSize(3)
                .zipSatisfy(first.unscaledShifts(), (is, was) -> assertThat(is).isCloseTo(was, withinPercentage(1e-6)));
    }

    @Test
    void itKeepsTheThresholdThatTheValidationRowsChose() throws IOException {
        refit("data.label-column = k, selection { threshold-metric = f1, metric = roc-auc }");

        assertThat(((Classification) task("run/final")).threshold())
                .isNotNull()
                .isEqualTo(((Classification) task("run/tuning")).threshold());
        assertThat(((Classification) task("run")).positiveClass()).isEqualTo("fraud");
    }

    private void refit(String settings) throws IOException {
        Path rows = Files.writeString(
                directory.resolve("rows.csv"),
                IntStream.range(0, 400)
                        .mapToObj(i -> i + "," + Math.sin(i) + "," + i * Math.sin(7.0 * i * i) + ","
                                + (i % 5 == 0 ? "fraud" : "ok"))
                        .collect(Collectors.joining("\n", "t,a,y,k\n", "\n")));
        Path file = Files.writeString(
                directory.resolve("run.conf"),
                "agents = 2, epochs = 2, model.preset = table, selection.refit = true\n" + settings
                        + "\ndata { path = \"" + rows + "\", features = [a], time-column = t }");
        InProcess trained = InProcess.run("train", file.toString(), "--out=" + directory, "--run-id=run");
        assertThat(trained.exitCode()).as("%s", trained).isZero();
    }

    private Task task(String run) throws IOException {
        Path file = directory.resolve(run).resolve(Preprocessing.FILE);
        return Preprocessing.fromJson(Files.readString(file), file.toString()).task();
    }
}
