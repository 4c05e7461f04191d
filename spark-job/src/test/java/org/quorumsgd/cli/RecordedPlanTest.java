package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.commons.io.FileUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.training.plan.PlannedRun;
import org.quorumsgd.training.plan.Request;
import org.quorumsgd.training.session.RunConsole;
import org.quorumsgd.training.session.SparkApplication;
import org.quorumsgd.training.session.SparkContexts;
import sun.misc.Signal;

/** A run that has begun goes on with what it has recorded, whatever would be chosen today. */
@Tag("slow")
final class RecordedPlanTest {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final List<String> DECISIONS =
            List.of("preparation.json", "reading.json", "split.json", "seen.json");
    private static final String QUANTILES =
            "data.label-column = price, model.loss = quantile, model.quantiles = [0.1, 0.9]";

    @TempDir
    private Path directory;

    /** Rare clicks, repeated rows and ids, and a column that only decides the split. */
    private void export(int rows) throws IOException {
        Random random = new Random(1);
        StringBuilder text = new StringBuilder("row,x,user,day,price,click\n");
        for (int row = 0; row < rows; row++) {
            int user = row % 7 == 0 ? 0 : random.nextInt(90);
            double x = user == 0 ? 0 : random.nextDouble();
            text.append(String.format(
                    Locale.ROOT,
                    "%d,%.3f,u%d,2025-03-%02d,%.2f,%d%n",
                    row,
                    x,
                    user,
                    1 + row / 50,
                    3 * x + user % 5 + random.nextDouble(),
                    user % 5 == 1 && x > 0.7 ? 1 : 0));
        }
        Files.writeString(directory.resolve("rows.csv"), text);
    }

    private Training training(String settings) throws IOException {
        export(1200);
        return Training.of(directory, """
                model { preset = table, hidden = [8] }, agents = 2, checkpoint.every-rounds = 4, log.every-rounds = 1
                data { path = "%s", features = [x, user, day] }
                %s
                """.formatted(
                        directory.resolve("rows.csv"), settings.replace("HOME", directory.toString())));
    }

    /** Leaves what a kill would: the checkpoints, and no model. */
    private void kill(Training training, String id, String... options) throws IOException {
        List<String> overrides =
                Stream.of(options).map(option -> option.replace("--set=", "")).toList();
        Request request =
                Request.of(ConfigurationLoader.fromFile(training.configuration(), overrides), directory.toString(), id);
        InProcess.of("local[2]", () -> {
            RunConsole console = RunConsole.talking(System.out);
            try (SparkApplication application =
                    SparkApplication.ofTraining(id, SparkContexts.hadoop(), directory.toString())) {
                PlannedRun run = application.planner(console).plan(request);
                return application.train(console, launcher -> launcher.launch(run.upTo(5), Instant.now())).code;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        edit(id + "/manifest.json", manifest -> {
            assertThat(manifest.get("status").asText()).isEqualTo("interrupted");
            manifest.put("status", "running");
        });
        try (Stream<Path> files = Files.list(directory.resolve(id))) {
            for (Path file : files.filter(each -> each.toString().matches(".*/(model|quorum|summary|checksums)[^/]*"))
                    .toList()) {
                Files.delete(file);
            }
        }
    }

    private void edit(String file, Consumer<ObjectNode> change) throws IOException {
        ObjectNode root = (ObjectNode) read(file);
        change.accept(root);
        JSON.writeValue(directory.resolve(file).toFile(), root);
    }

    private JsonNode read(String file) throws IOException {
        return JSON.readTree(directory.resolve(file).toFile());
    }

    private static InProcess succeeded(InProcess run) {
        assertThat(run.exitCode()).as("%s", run).isZero();
        return run;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "data.label-column = click, selection.threshold-metric = f1",
                QUANTILES + ", data.time-column = day",
                QUANTILES + ", start.from = \"HOME/earlier\"",
                "data.label-column = click, model.preset = mlp, data.format = table, epochs = 60, coupling.period = 5, start.from = \"HOME/earlier\""
            })
    void theStoredFilesGiveTheBitsOfAnUndisturbedRun(String settings) throws IOException {
        Training training = training(settings);
        if (settings.contains("start.from")) {
            export(800);
            succeeded(training.run("earlier", "--set=start.from=null"));
            export(1200);
        }
        succeeded(training.run("whole"));
        kill(training, "killed");
        // The others are killed before their first checkpoint, and after they have calibrated their model.
        for (String id : List.of("early", "late")) {
            FileUtils.copyDirectory(
                    directory.resolve("killed").toFile(), directory.resolve(id).toFile());
        }
        FileUtils.deleteDirectory(directory.resolve("early/checkpoints").toFile());
        FileUtils.copyFileToDirectory(
                directory.resolve("whole/preparation.json").toFile(),
                directory.resolve("late").toFile());

        for (String id : List.of("killed", "early", "late")) {
            assertThat(succeeded(training.run(id, "--resume")).toString()).doesNotContain("begun with", "confirmed");

            assertThat(training.files(id).manifest().resumptions().get(0).afterRound() > 0)
                    .isEqualTo(!id.equals("early"));
            assertThat(training.files(id).summary().quorumSha256())
                    .as(id)
                    .isEqualTo(training.files("whole").summary().quorumSha256());
            assertThat(training.files(id).summary().testMeasures())
                    .as(id)
                    .isEqualTo(training.files("whole").summary().testMeasures());
            for (String file : DECISIONS) {
                assertThat(read(id + "/" + file)).as(id + "/" + file).isEqualTo(read("whole/" + file));
            }
        }
    }

    @Test
    void theFilesPrecedeTheFirstRound() throws IOException, InterruptedException {
        Training training = training(QUANTILES + ", rounds = 100000");
        List<String> found = new CopyOnWriteArrayList<>();
        Thread watcher = new Thread(() -> {
            if (training.files("run").awaitRound(1)) {
                DECISIONS.stream()
                        .filter(file -> Files.exists(directory.resolve("run/" + file)))
                        .forEach(found::add);
                Signal.raise(new Signal("TERM"));
            }
        });
        watcher.start();
        training.run("run");
        watcher.interrupt();
        watcher.join();

        assertThat(found).isEqualTo(DECISIONS);
    }

    /** To today's code, a run of other rules is one whose files hold what it would not choose. */
    @Test
    void neitherASettingNorThePreparationNorTheSplitIsChosenAgain() throws IOException {
        Training training = training(QUANTILES);
        String[] otherRules = {
            "--set=batch-size=32",
            "--set=seed=7",
            "--set=data.test-fraction=0.3",
            "--set=data.column-kinds=[\"user=category\"]"
        };
        succeeded(training.run("whole", otherRules));
        succeeded(training.run("today"));
        kill(training, "killed", otherRules);
        edit("killed/manifest.json", manifest -> {
            manifest.put("commit", "0123456789");
            ((ObjectNode) manifest.at("/configuration/data"))
                    .put("test-fraction", 0.2)
                    .putArray("column-kinds");
        });

        InProcess resumed = succeeded(training.run("killed", "--resume"));

        assertThat(resumed.toString()).containsOnlyOnce("(commit 01234567), and its result may differ");
        assertThat(read("today/preparation.json").get("derived"))
                .isNotEqualTo(read("whole/preparation.json").get("derived"));
        assertThat(training.files("killed").manifest().resumptions().get(0).afterRound())
                .isPositive();
        assertThat(training.files("killed").summary().quorumSha256())
                .isEqualTo(training.files("whole").summary().quorumSha256());
        assertThat(succeeded(training.run("killed", "--resume")).toString())
                .contains("nothing to resume")
                .doesNotContain("begun with");
    }

    @Test
    void otherRowsAndAnotherStatedSettingAreRefused() throws IOException {
        Training training = training("data.label-column = click, data.id-column = row");
        kill(training, "run", "--set=seed=7");
        Path rows = directory.resolve("rows.csv");
        String table = Files.readString(rows);

        assertThat(training.run("run", "--resume", "--set=seed=8").toString())
                .contains("Invalid seed: 8 (expected 7, as in the run to resume)");
        // A new class, another value, and ids that move rows to another split.
        for (String changed : List.of(
                table.replaceFirst(",0\n", ",2\n"), table.replaceFirst(",u0,", ",u1,"), table.replace("\n1", "\n71"))) {
            Files.writeString(rows, changed);
            InProcess refused = training.run("run", "--resume");
            assertThat(refused.exitCode()).isEqualTo(2);
            assertThat(refused.toString()).contains("Invalid SHA-256 of rows.csv");
        }
        Files.writeString(rows, table);
        succeeded(training.run("run", "--resume"));
    }

    @Test
    void aStatedEncodingStaysBinding() throws IOException {
        Training training = training("data.label-column = click, data.options = [\"encoding=windows-1252\"]");
        Path rows = directory.resolve("rows.csv");
        Files.writeString(rows, Files.readString(rows).replaceAll(",u(?=\\d)", ",ü"));
        kill(training, "run");

        succeeded(training.run("run", "--resume"));
    }

    @Test
    void aFinalTrainingKeepsTheSettingsThatItBeganWith() throws IOException {
        Training training = training(QUANTILES + ", data.time-column = day, selection.refit = true");
        succeeded(training.run("run"));
        FileUtils.copyDirectory(
                directory.resolve("run/first").toFile(),
                directory.resolve("run").toFile());
        for (String made : List.of("first", "final")) {
            FileUtils.deleteDirectory(directory.resolve("run/" + made).toFile());
        }
        edit("run/tuning/manifest.json", manifest -> {
            manifest.put("status", "running");
            ((ObjectNode) manifest.at("/configuration/data")).put("validation-fraction", 0.3);
        });

        succeeded(training.run("run", "--resume"));

        assertThat(read("run/tuning/manifest.json")
                        .at("/configuration/data/validation-fraction")
                        .asDouble())
                .isEqualTo(0.3);
    }

    @Test
    void aFinishedRunDoesNotPassForOneWithoutASetting() throws IOException {
        Training training = Training.of(directory, "problem = quadratic, rounds = 3");
        succeeded(training.run("run", "--set=seed=7"));

        assertThat(training.run("run", "--resume").toString()).contains("Invalid seed");
        succeeded(training.run("short", "--set=stop-after-round=2"));
        assertThat(training.run("short", "--resume").toString()).contains("Invalid stop-after-round");
        edit("run/manifest.json", manifest -> manifest.put("commit", "0123456789"));
        assertThat(succeeded(training.run("run", "--resume")).toString()).contains("nothing to resume");
    }
}
