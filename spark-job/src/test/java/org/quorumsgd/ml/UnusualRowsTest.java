package org.quorumsgd.ml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.data.table.LocalSession;
import org.quorumsgd.predict.Contributions;
import org.quorumsgd.predict.TableModel;

/** A few unusual rows decide neither about forecasts nor about contributions. */
@Tag("slow")
final class UnusualRowsTest {

    private static SparkSession session;

    @TempDir
    private Path directory;

    @BeforeAll
    static void open() {
        session = LocalSession.open();
    }

    @AfterAll
    static void close() {
        session.stop();
    }

    private TableModel served(QuorumRegressionModel model, String name) throws IOException {
        model.save(directory.resolve(name).toString());
        return TableModel.load(directory.resolve(name));
    }

    private static QuorumRegressor regressor() {
        return new QuorumRegressor()
                .setFeaturesCols("*")
                .option("model.preset", "table")
                .option("agents", 1)
                .option("model.hidden", "[32, 32]")
                .option("epochs", 40);
    }

    @Test
    void aHolidayAsTheNewestDayDoesNotSetTheForecast() throws IOException {
        String sales =
                "SELECT date_add('2025-01-01', int(id / 15)) day, sin(id) a, if(id div 15 = 200, 0, 15 + pmod(hash(id), 11)) label FROM range(15 * %d)";
        QuorumRegressor onAllRows = regressor()
                .option("model.loss", "poisson")
                .option("data.time-column", "day")
                .option("data.split-by", "none")
                .option("selection.keep", "last");
        QuorumRegressionModel cold = onAllRows.fit(session.sql(sales.formatted(201)));
        QuorumRegressionModel before = onAllRows.fit(session.sql(sales.formatted(197)));
        QuorumRegressionModel warm = onAllRows.setInitialModel(before).fit(session.sql(sales.formatted(201)));

        for (TableModel model : List.of(served(cold, "cold"), served(warm, "warm"))) {
            assertThat(IntStream.range(201, 208)
                            .mapToDouble(day -> model.predict(Map.of(
                                            "day", LocalDate.of(2025, 1, 1).plusDays(day), "a", 0))
                                    .value("prediction"))
                            .average()
                            .orElseThrow())
                    .isBetween(17.5, 22.5);
        }
    }

    /** Each flag is set in 1 % of the rows and adds 10. A fifth of the rows is heavy, and has half of the weight. */
    @Test
    void contributionsFollowRareValuesAndWeights() throws IOException {
        TableModel model = served(regressor().setWeightCol("w").fit(session.sql("""
        SELECT *, 10 * (f + g) + 4 * heavy + a label, 1 + 3 * heavy w FROM (
          SELECT int(id % 101 = 0) f, int(id % 99 = 0) g, int(id % 5 = 0) heavy, sin(id) a FROM range(8000))""")), "model");
        Map<String, Integer> row = Map.of("f", 0, "g", 0, "heavy", 0, "a", 0);
        Contributions why = model.explain(row).get(0);

        assertThat(why.byColumn().get("f")).isBetween(-0.15, -0.05);
        assertThat(why.byColumn().get("g")).isBetween(-0.15, -0.05);
        assertThat(why.byColumn().get("heavy")).isBetween(-2.15, -1.85);
        assertThat(why.baseValue()).isBetween(2.05, 2.35);
        assertThat(why.total()).isCloseTo(model.predict(row).value("prediction"), within(1e-5));
    }
}
