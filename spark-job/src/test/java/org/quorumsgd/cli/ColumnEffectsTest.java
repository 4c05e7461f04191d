package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.run.ColumnEffects;
import org.quorumsgd.run.ColumnEffects.Point;
import org.quorumsgd.run.EvaluationReport;

final class ColumnEffectsTest {
    @Tag("slow")
    @Test
    void knownEffectsAndANoisySegmentAreFoundUnderTheUsersValues(@TempDir Path directory) throws IOException {
        Random random = new Random(1);
        StringBuilder csv = new StringBuilder("large,plan,shop,day,member,y\n");
        for (int row = 0; row < 1500; row++) {
            int large = random.nextInt(400);
            int plan = random.nextInt(3);
            int shop = random.nextInt(3);
            int day = random.nextInt(10);
            boolean member = random.nextBoolean();
            double y = 100
                    + large / 50.0
                    + 3 * plan
                    + (shop == 1 ? 5 : 0)
                    + day
                    + (member ? 4 : 0)
                    + (plan == 1 ? 2 : 0.1) * random.nextGaussian();
            csv.append("%s.5,%s,%s,%s,%s,%s\n"
                    .formatted(
                            1_000_000_000_000L + large,
                            List.of("basic", "<b>plus", "").get(plan),
                            (1L << 62) + shop,
                            LocalDate.of(2024, 1, 1 + day),
                            member,
                            y));
        }
        Training training =
                Training.of(directory, """
                agents = 2, epochs = 12, batch-size = 32, model { preset = table, loss = squared }
                data { path = "%s", label-column = y, features = ["*"], column-kinds = ["shop=category"] }
                """.formatted(Files.writeString(directory.resolve("rows.csv"), csv)));
        InProcess run = training.run("run");
        assertThat(run.exitCode()).as("%s", run).isZero();

        ColumnEffects effects = Objects.requireNonNull(
                EvaluationReport.fromJson("", training.files("run").bytes(EvaluationReport.FILE))
                        .effects());
        assertThat(effects.worstSegments().get(0).values()).isEqualTo("<b>plus");
        assertThat(effects.worstSegments().get(0).value()).isCloseTo(2, within(0.5));
        assertRise(effects, "plan", "basic", "(missing)", 6);
        assertRise(effects, "shop", "4611686018427387904", "4611686018427387905", 5);
        assertRise(effects, "day", "2024-01-02", "2024-01-09", 7);
        assertRise(effects, "member", "false", "true", 4);
        assertThat(curve(effects, "large"))
                .hasSize(12)
                .allSatisfy((value, prediction) ->
                        assertThat(prediction).isCloseTo(111.2 + (Double.parseDouble(value) - 1e12) / 50, within(2.5)));
    }

    @Test
    void theFirstVersionOfTheFileOpens() throws IOException {
        try (ZipFile runs = new ZipFile("src/test/resources/org/quorumsgd/cli/runs-e4a4e34c.zip")) {
            EvaluationReport report = EvaluationReport.fromJson(
                    "",
                    runs.getInputStream(runs.getEntry("whole/prices/evaluation.json"))
                            .readAllBytes());
            assertThat(report.metrics()).isNotEmpty();
            assertThat(report.effects()).isNull();
        }
    }

    private static void assertRise(ColumnEffects effects, String column, String from, String to, double rise) {
        Map<String, Double> curve = curve(effects, column);
        assertThat(curve.getOrDefault(to, Double.NaN) - curve.getOrDefault(from, Double.NaN))
                .as("%s", curve)
                .isCloseTo(rise, within(1.0));
    }

    private static Map<String, Double> curve(ColumnEffects effects, String column) {
        return effects.dependence().stream()
                .filter(each -> each.column().equals(column))
                .flatMap(each -> each.points().stream())
                .collect(Collectors.toMap(Point::value, Point::prediction));
    }
}
