package org.quorumsgd.ml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.commons.rng.UniformRandomProvider;
import org.apache.spark.ml.param.Params;
import org.apache.spark.ml.util.MLWritable;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorumsgd.data.table.LocalSession;
import org.quorumsgd.predict.Prediction;
import org.quorumsgd.predict.TableModel;
import org.quorumsgd.random.RandomStreams;

/** Constraints hold although the labels contradict them in places. */
final class MonotoneTest {
    private static final String ROWS = """
            SELECT *, if(y > 14, 'alarm', 'ok') state FROM (
              SELECT *, 10 + up / 8 + pmod(hash(up), 4) - 2 * down + 2 * sin(6 * down) * free y FROM (
                SELECT pmod(hash(id), 40) up, sin(id) down, cos(7 * id) free, concat('c', id % 3) city FROM range(1500)))""";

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

    private static <T extends Params> T constrained(T estimator, String... constraints) {
        Map.of(
                        "featuresCols",
                        List.of("up", "down", "free", "city"),
                        "data.monotone-constraints",
                        List.of(constraints),
                        "model.preset",
                        "table",
                        "model.hidden",
                        List.of(16, 16),
                        "agents",
                        6,
                        "groups",
                        2,
                        "epochs",
                        60)
                .forEach((key, value) -> KeyParams.set(estimator, key, value));
        return estimator;
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"cross-entropy, alarm", "quantile, prediction_q90", "poisson, prediction"})
    void noInputViolatesAConstraint(String loss, String output) throws IOException {
        MLWritable fitted = loss.equals("cross-entropy")
                ? constrained(
                                new QuorumClassifier().setLabelCol("state").option("data.positive-class", "alarm"),
                                "up=1",
                                "down=-1")
                        .fit(session.sql(ROWS))
                : constrained(new QuorumRegressor().setLabelCol("y").option("model.loss", loss), "up=1", "down=-1")
                        .fit(session.sql(ROWS));
        fitted.save(directory.resolve("model").toString());
        TableModel model = TableModel.load(directory.resolve("model"));
        UniformRandomProvider random = RandomStreams.ofKey(1);

        for (int trial = 0; trial < 3000; trial++) {
            double scale = trial % 2 == 0 ? 1 : Math.pow(10, random.nextInt(trial % 4 == 1 ? 4 : 60));
            double up = Math.rint(scale * random.nextDouble(-10, 50));
            double down = scale * random.nextDouble(-1, 1);
            double free = scale * random.nextDouble(-1, 1);
            double floor = predict(model, up, down, free).value(output) - 1e-5;
            assertThat(predict(model, up + scale, down, free).value(output)).isGreaterThan(floor);
            assertThat(predict(model, up, down - scale / 10, free).value(output))
                    .isGreaterThan(floor);
        }
        assertThat(predict(model, 39, 0, 0).value(output))
                .isGreaterThan(predict(model, 0, 0, 0).value(output) + 0.5);
        assertThat(predict(model, 20, -1, 0).value(output))
                .isGreaterThan(predict(model, 20, 1, 0).value(output) + 0.5);
    }

    private static Prediction predict(TableModel model, double up, double down, double free) {
        return model.predict(Map.of("up", up, "down", down, "free", free, "city", "c1"));
    }

    @ParameterizedTest
    @CsvSource({
        "state, city=1, categorical",
        "state, dwon=1, down",
        "state, up=2, COLUMN=-1",
        "grade, up=1, expected 2",
        "state, up=1, alarm or ok"
    })
    void anImpossibleConstraintIsReported(String label, String constraint, String expected) {
        assertThatThrownBy(() -> constrained(new QuorumClassifier().setLabelCol(label), constraint)
                        .fit(session.sql(ROWS).selectExpr("*", "up % 3 grade")))
                .hasMessageContainingAll("data.monotone-constraints", expected);
    }
}
