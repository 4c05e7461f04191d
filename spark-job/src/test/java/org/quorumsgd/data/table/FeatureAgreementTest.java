package org.quorumsgd.data.table;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.commons.rng.UniformRandomProvider;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorumsgd.backend.ModelInput;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.data.table.column.FeatureCoder;
import org.quorumsgd.data.table.partition.DealtTable;
import org.quorumsgd.model.features.InputBatch;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.model.learning.AgentExamples;
import org.quorumsgd.model.learning.Examples;
import org.quorumsgd.platform.io.HadoopFiles;
import org.quorumsgd.random.RandomStreams;
import org.quorumsgd.score.Table;

/** Training and scoring compute the same features, for random tables in every pair of file formats and for both kinds of preprocessing. */
@Tag("slow")
final class FeatureAgreementTest {
    private static final int ROWS = 120;
    private static final List<String> WORDS =
            List.of("red", "Green", "blue", "grün", "a,b", "say \"x\"", "007", "7", "true");

    private static final StructType SCHEMA = StructType.fromDDL(
            "y STRING, amount DOUBLE, visits BIGINT, flag BOOLEAN, city STRING, code STRING, day DATE, moment TIMESTAMP, note STRING, sizes ARRAY<DOUBLE>");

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

    private static @Nullable Object sometimes(UniformRandomProvider random, Object value) {
        return random.nextInt(8) == 0 ? null : value;
    }

    private static double number(UniformRandomProvider random) {
        return switch (random.nextInt(15)) {
            case 0 -> Double.POSITIVE_INFINITY;
            case 1 -> Double.NEGATIVE_INFINITY;
            case 2 -> Double.NaN;
            default -> random.nextDouble(-1, 1) * Math.pow(10, random.nextInt(-3, 9));
        };
    }

    private static Dataset<Row> table(long seed) {
        UniformRandomProvider random = RandomStreams.ofKey(seed);
        List<Row> rows = new ArrayList<>();
        for (int row = 0; row < ROWS; row++) {
            Object[] sizes = random.nextInt(6) == 0
                    ? new Object[0]
                    : new Object[] {sometimes(random, random.nextDouble()), random.nextDouble()};
            rows.add(RowFactory.create(
                    row % 2 == 0 ? "yes" : "no",
                    sometimes(random, number(random)),
                    sometimes(random, random.nextLong(-5, 40)),
                    sometimes(random, random.nextBoolean()),
                    // A rare city may be in a validation or test row only, and is then unseen.
                    sometimes(random, random.nextInt(4) == 0 ? "rare" + row : WORDS.get(random.nextInt(WORDS.size()))),
                    sometimes(random, "0" + random.nextInt(100, 105)),
                    sometimes(random, java.sql.Date.valueOf(LocalDate.ofEpochDay(random.nextInt(-400, 20_000)))),
                    sometimes(random, new java.sql.Timestamp(1000 * random.nextLong(1_600_000_000, 1_700_000_000))),
                    sometimes(random, WORDS.get(random.nextInt(WORDS.size())) + " item number " + row / 2 * (row % 3)),
                    sometimes(random, sizes)));
        }
        return session.createDataFrame(rows, SCHEMA);
    }

    private String write(Dataset<Row> table, String format) {
        String path = directory.resolve("rows." + format).toString();
        (format.equals("csv") ? table.drop("sizes") : table)
                .write()
                .format(format)
                .option("header", true)
                .option("escape", "\"")
                .save(path);
        return path;
    }

    @ParameterizedTest
    @CsvSource({"1, csv, table", "2, json, mlp", "3, parquet, table", "4, orc, mlp"})
    void scoringSeesWhatTrainingSaw(long seed, String format, String preset) {
        Dataset<Row> table = table(seed);
        Map<String, String> paths = new LinkedHashMap<>();
        // CSV has no arrays, so it cannot hold the rows of a model that has one.
        Stream.of("csv", "json", "parquet", "orc")
                .filter(other -> format.equals("csv") || !other.equals("csv"))
                .forEach(other -> paths.put(other, write(table, other)));
        TableData data = TableData.open(
                session,
                ConfigurationLoader.fromText(
                        "agents = 1, model.preset = %s, data { format = table, label-column = y, path = \"%s\" }"
                                .formatted(preset, paths.get(format)),
                        "test",
                        List.of()));
        DealtTable dealt = data.deal(
                        session,
                        HadoopFiles.ofClassPath(),
                        directory.resolve("agents").toString())
                .table();
        List<String> inTraining = inTraining(dealt);
        assertThat(inTraining).hasSize(ROWS).doesNotHaveDuplicates();
        Preprocessing saved = Preprocessing.fromJson(dealt.preprocessing().toJson(), "preparation.json");
        paths.forEach((other, path) -> assertThat(inScoring(
                        saved,
                        new Table(path)
                                .read(session, other, Map.of(), Optional.of(data.reading()), Set.of())
                                .typed()))
                .as("scored from %s", other)
                .containsExactlyInAnyOrderElementsOf(inTraining));
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"5, csv, mlp", "6, json, table", "7, parquet, mlp", "8, orc, table"})
    void scoringSeesWhatTrainingSawWithTheOtherPreset(long seed, String format, String preset) {
        scoringSeesWhatTrainingSaw(seed, format, preset);
    }

    private static List<String> inTraining(DealtTable dealt) {
        AgentExamples held = dealt.read(0, 1);
        List<String> features = new ArrayList<>();
        for (Examples split : List.of(held.training(), held.validation(), held.test())) {
            for (int position = 0; position < split.size(); position++) {
                InputBatch batch = InputBatch.empty(dealt.inputs(), 1);
                split.write(new int[] {position}, batch, new float[1]);
                features.add(text(batch));
            }
        }
        return features;
    }

    private static List<String> inScoring(Preprocessing saved, Dataset<Row> rows) {
        FeatureCoder coder = new FeatureCoder(saved, rows.schema());
        return rows.select(coder.select(rows.schema()).toArray(org.apache.spark.sql.Column[]::new))
                .queryExecution()
                .toRdd()
                .toJavaRDD()
                .map(row -> text(new ModelInput.Columns(saved)
                        .batch(List.of(coder.record(row, 0, 0)))
                        .inputs()))
                .collect();
    }

    private static String text(InputBatch batch) {
        StringBuilder text = new StringBuilder(Arrays.toString(batch.dense()));
        batch.sparse()
                .values()
                .forEach(rows -> text.append(Arrays.toString(Arrays.copyOf(rows.indices(), rows.begin(1))))
                        .append(Arrays.toString(Arrays.copyOf(rows.values(), rows.begin(1)))));
        return text.toString();
    }
}
