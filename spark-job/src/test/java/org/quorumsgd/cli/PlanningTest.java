package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorumsgd.config.ChosenSetting;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.Setting;
import org.quorumsgd.training.plan.DataSource;
import org.quorumsgd.training.plan.Draft;
import org.quorumsgd.training.plan.FitRequest;
import org.quorumsgd.training.plan.Planner;

/** The entry points share one planner. */
final class PlanningTest {
    @TempDir
    private Path directory;

    @Test
    void checkPrintsWhatTheManifestThenRecords() throws IOException {
        Training training = Training.of(directory, """
                model.preset = table, agents = 2, epochs = 1, data { label-column = y, table = "SELECT id x, id % 2 y FROM range(300)" }
                """);
        List<String> printed = InProcess.run(
                        "check", "--brief", training.configuration().toString())
                .out();
        training.run("run");

        List<ChosenSetting> recorded = training.files("run").manifest().choices();
        assertThat(recorded).extracting(ChosenSetting::key).contains("batch-size", "placement");
        assertThat(recorded).noneMatch(choice -> choice.reason().isBlank());
        assertThat(printed)
                .containsSequence(
                        ChosenSetting.render(recorded).indent(2).lines().toList());
    }

    @Test
    void theAgentsOfTrainOnDataAreAMultipleOfTheStatedGroups() {
        InProcess run = InProcess.run(
                "train",
                "../examples/penguins.csv",
                "--label=sex",
                "--set=groups=3",
                "--set=epochs=3",
                "--out=" + directory,
                "--run-id=run");

        assertThat(run.exitCode()).as("%s", run).isZero();
        assertThat(new RunFiles(directory.resolve("run")).manifest().choices())
                .anyMatch(choice ->
                        choice.key().equals("agents") && choice.value().equals("3"))
                .noneMatch(choice -> choice.key().equals("epochs"));
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"500, 0.2", "200000, 0.1"})
    void theCommandAndAFitChooseTheSame(int rows, double validationFraction) throws IOException {
        try (SparkSession session = SparkSession.builder()
                .master("local[2]")
                .config("spark.ui.enabled", "false")
                .config("spark.sql.shuffle.partitions", "2")
                .getOrCreate()) {
            Dataset<Row> table = session.sql("SELECT sin(id) x, sin(id) + cos(3 * id) y FROM range(" + rows + ")");
            table.createOrReplaceTempView("numbers");
            Planner planner = Planner.withoutGpuCheck(new org.apache.hadoop.conf.Configuration());
            List<Setting> columns = ConfigurationLoader.settings(
                    List.of("name=numbers", "data.table=numbers", "data.label-column=y", "data.features=[\"*\"]"));

            Draft command = planner.draft(
                    new DataSource("numbers", Optional.of("y"), List.of()),
                    List.of(Setting.of(Keys.DATA_TEST_FRACTION, 0.0)));
            Draft fit = planner.draftTable(new FitRequest(columns, false), table);

            assertThat(fit.configuration().value(Keys.DATA_VALIDATION_FRACTION)).isEqualTo(validationFraction);
            assertThat(planner.preview(fit.configuration()).experiment().configuration())
                    .isEqualTo(planner.preview(command.configuration())
                            .experiment()
                            .configuration());
        }
    }
}
