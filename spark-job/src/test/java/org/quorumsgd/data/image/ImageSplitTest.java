package org.quorumsgd.data.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.data.reading.Sources;
import org.quorumsgd.data.table.TableData;
import org.quorumsgd.platform.io.HadoopFiles;
import org.quorumsgd.run.SplitRule;

/** Image i of 100 has the one pixel i, the day i / 2 and the patient i % 20. It is stored as a file with a CSV row, and in Parquet. */
final class ImageSplitTest {
    private static final HadoopFiles FILES = HadoopFiles.of(new org.apache.hadoop.conf.Configuration());
    private static SparkSession session;

    @TempDir
    private static Path directory;

    @BeforeAll
    static void write() throws IOException {
        session = Sources.session();
        session.conf().set("spark.sql.shuffle.partitions", 2);
        session.conf().set("spark.sql.session.timeZone", "UTC");
        session.sql("""
                SELECT *, timestamp(day) moment, to_timestamp_ntz(day) local, id % 2 label, unhex(hex(id)) image
                FROM (SELECT id, date_add(date '2024-01-01', int(id / 2)) day, concat('p', id % 20) patient FROM range(0, 100, 1, 2))""").write().parquet(directory.resolve("table").toString());
        StringBuilder csv = new StringBuilder("file,label,day,patient,id,sometimes\n");
        for (int i = 0; i < 100; i++) {
            Pictures.write(directory.resolve("folder/" + i + "x.png"), Pictures.grey(1, 1, new byte[] {(byte) i}));
            csv.append(i + "x.png," + i % 2 + "," + LocalDate.of(2024, 1, 1).plusDays(i / 2) + ",p" + i % 20 + "," + i
                    + "," + (i < 3 ? "" : i) + "\n");
        }
        Files.writeString(directory.resolve("folder/labels.csv"), csv);
    }

    @AfterAll
    static void close() {
        session.stop();
    }

    private static Configuration configuration(String source, String keys) {
        String shape = source.equals("table") ? "format = parquet, channels = 1, height = 1, width = 1, " : "";
        return ConfigurationLoader.fromText(
                "agents = 1, data { path = \"" + directory.resolve(source) + "\", " + shape + keys + " }",
                "test",
                List.of());
    }

    private static AgentImages split(Configuration configuration, Optional<SplitRule> earlier) {
        ImageDataSet opened = ImageDataSets.open(DataSettings.of(configuration), FILES);
        return AgentImages.of(new ImageSplit(configuration, earlier, FILES).applied(opened), configuration);
    }

    private static List<Integer> ids(ImageSource source, int[] rows) {
        IntStream.Builder ids = IntStream.builder();
        source.read(Arrays.stream(rows).sorted().toArray(), new RowConsumer() {
            @Override
            public void bytes(int row, int label, byte[] pixels) {
                ids.add(pixels[0]);
            }

            @Override
            public void floats(int row, int label, float[] pixels) {
                throw new AssertionError("the pixels are bytes");
            }
        });
        return ids.build().sorted().boxed().toList();
    }

    private static List<Integer> test(AgentImages images) {
        return ids(images.dataSet().test(), images.plan().testRows(0));
    }

    @ParameterizedTest
    @CsvSource({"folder, day", "folder, id", "table, day", "table, moment", "table, local"})
    void theNewestImagesAreForTestAndTheNextNewestForValidation(String source, String column) {
        AgentImages images = split(configuration(source, "time-column = " + column), Optional.empty());

        assertThat(test(images)).hasSize(20).startsWith(80);
        assertThat(ids(images.dataSet().train(), images.plan().validationRows(0)))
                .hasSize(16)
                .startsWith(64);
        assertThat(ids(images.dataSet().train(), images.plan().trainingRows(0)))
                .hasSize(64)
                .endsWith(63);
        assertThat(images.dataSet().rule().orElseThrow().description())
                .endsWith("test from " + (column.equals("id") ? "80" : "2024-02-10"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"entity-column = patient", "id-column = id"})
    void imagesAndATableOfTheSameColumnHoldOutTheSameRows(String key) {
        Configuration ofTable = ConfigurationLoader.fromText(
                "agents = 1, model.loss = squared, data { format = table, label-column = y, features = [label], " + key
                        + ", table = \"SELECT *, id y FROM parquet.`" + directory.resolve("table") + "`\" }",
                "test",
                List.of());
        TableData table = TableData.open(session, ofTable);
        List<Integer> rows = table.test(session).collectAsList().stream()
                .map(row -> (int) row.getDouble(0))
                .sorted()
                .toList();

        assertThat(rows).isNotEmpty();
        for (String source : List.of("folder", "table")) {
            AgentImages images = split(configuration(source, key), Optional.empty());
            assertThat(test(images)).isEqualTo(rows);
            assertThat((long) images.plan().validationSize()).isEqualTo(table.validationRows());
        }
    }

    @Test
    void aWarmStartInheritsTheRuleOrWarns() {
        AgentImages first = split(configuration("table", "time-column = day"), Optional.empty());
        Optional<SplitRule> rule = first.dataSet().rule();
        AgentImages warm = split(configuration("folder", "test-fraction = 0.5"), rule);

        assertThat(test(warm)).isEqualTo(test(first));
        assertThat(warm.dataSet().warnings()).isEmpty();
        assertThat(split(configuration("folder", "entity-column = patient"), rule)
                        .dataSet()
                        .warnings())
                .singleElement()
                .asString()
                .contains("is not inherited");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            table | time-column = hour | Invalid data.time-column: hour, which table does not have (expected a column
            folder | entity-column = ward | Invalid data.entity-column: ward, which folder does not have
            folder | format = digits, time-column = day | Invalid data.time-column: day, which digits does not have
            folder | time-column = sometimes | Invalid data.time-column: sometimes, which is missing in 3 rows
            folder | time-column = patient | Invalid value of data.time-column patient: p0 (expected only numbers
            """)
    void aColumnThatCannotSplitTheImagesGetsOneLine(String source, String keys, String line) {
        assertThatThrownBy(() -> split(configuration(source, keys), Optional.empty()))
                .hasMessageStartingWith(line)
                .hasMessageNotContaining("\n");
    }
}
