package org.quorumsgd.data.init;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.config.TrainingLoss;
import org.quorumsgd.data.reading.Sources;

final class FirstLookTest {
    private static SparkSession session;

    @TempDir
    private Path directory;

    @BeforeAll
    static void open() {
        session = Sources.session();
    }

    @AfterAll
    static void close() {
        session.stop();
    }

    private Path write(String name, String text) throws IOException {
        Files.createDirectories(directory.resolve(name).getParent());
        return Files.writeString(directory.resolve(name), text);
    }

    private final Random random = new Random(1);

    private FirstLook look(String header, IntFunction<String> row) throws IOException {
        String text = IntStream.range(0, 200).mapToObj(row).collect(Collectors.joining("\n", header + "\n", "\n"));
        return FirstLook.at(session, Sources.configuration(write("table.csv", text), ""), Optional.of("y"));
    }

    private String noise() {
        return String.valueOf(random.nextDouble());
    }

    @Test
    void timesInMillisecondsAreNoLeakUnlessTheLabelIsTheirDifference() throws IOException {
        IntFunction<String> times =
                i -> (1_735_000_000_000L + 977L * i * i) + "," + (1_735_000_000_000L + 977L * i * i + 1 + i % 83);

        assertThat(look(
                                "begin,end,flag,y",
                                i -> times.apply(i) + "," + (i == 7 ? 1 : 0) + "," + 80 * random.nextDouble())
                        .warnings())
                .isEmpty();
        assertThat(look("begin,end,y", i -> times.apply(i) + "," + (1 + i % 83)).warnings())
                .anyMatch(warning -> warning.startsWith("The label y is the difference of the columns end and begin"));
    }

    @Test
    void aLikelyTimeColumnIsPointedOut() throws IOException {
        IntFunction<String> day = i -> LocalDate.of(2024, 1, 1).plusDays(i % 50).toString();

        assertThat(look(
                                "season,birth_date,booked,y",
                                i -> 2020 + i % 4 + "," + day.apply(i) + "," + day.apply(3 * i) + "," + noise())
                        .time())
                .contains("booked");
        assertThat(look("season,age,y", i -> 2020 + i % 4 + "," + i % 7 + "," + noise())
                        .time())
                .contains("season");
        assertThat(look("birth_date,left,y", i -> day.apply(i) + "," + (i < 9 ? "" : day.apply(i)) + "," + noise())
                        .time())
                .isEmpty();
    }

    @Test
    void countersAndIdentifiersAreLeftOutAndUsefulColumnsKept() throws IOException {
        FirstLook look = look(
                ",Order,customer,user_id,nothing,store_id,cents,ticket,remark,fold,y",
                i -> String.join(
                        ",",
                        "" + i,
                        "" + (1000 + i),
                        "C" + i,
                        "" + 7919 * i,
                        "",
                        "" + i % 5,
                        "" + (i * i + 7),
                        "T" + i % 190,
                        "the customer called " + i + " times",
                        List.of("train", "validation", "test").get(i % 3),
                        noise()));
        assertThat(look.leftOut()).containsOnlyKeys("_c0", "Order", "customer", "user_id", "nothing");
        assertThat(look.split()).contains("fold");
        assertThat(look.loss()).isEqualTo(TrainingLoss.SQUARED);
        assertThat(look.warnings()).isEmpty();
    }

    @Test
    void leaksOfANumberAreNamed() throws IOException {
        FirstLook look = look("casual,registered,gross,root,x,y", i -> {
            int casual = random.nextInt(100);
            int y = casual + random.nextInt(500);
            return casual + "," + (y - casual) + "," + (y + casual) + "," + Math.sqrt(y) + "," + noise() + "," + y;
        });
        assertThat(look.warnings())
                .map(warning -> warning.substring(0, warning.indexOf(',')))
                .containsExactly(
                        "Column root determines the label y",
                        "The label y is the sum of the columns casual and registered",
                        "The label y is the difference of the columns gross and casual");
        assertThat(look.leftOut()).isEmpty();
    }

    @Test
    void leaksOfAClassAreNamed() throws IOException {
        FirstLook look = look("copy,status,left_on,score,plan,y", i -> {
            boolean left = i % 4 == 0;
            String y = left ? "yes" : "no";
            return String.join(
                    ",",
                    y,
                    left ? "closed" : "open" + i % 3,
                    left ? noise() : "",
                    "" + (random.nextDouble() + (left ? 1 : 0)),
                    "p" + i % 6,
                    y);
        });
        assertThat(look.warnings())
                .map(warning -> warning.split(" ", -1)[1])
                .containsExactly("copy", "status", "left_on", "score");
        assertThat(look.classes()).containsExactly("no", "yes");
    }

    @Test
    void theSampleDoesNotDependOnTheLayout() {
        Dataset<Row> rows = session.range(50_000).toDF();
        List<List<Object>> samples = Stream.of(
                        rows, rows.sort(rows.col("id").desc()).repartition(3))
                .map(table ->
                        RowSample.of(table, List.of(table.schema().fields())).column(0))
                .toList();
        assertThat(samples.get(0)).hasSize(20_000).isEqualTo(samples.get(1));
    }

    @Test
    void aLabelWithFractionsIsAQuantityEvenWithFewValues() throws IOException {
        assertThat(look("x,y", i -> noise() + "," + i % 9 / 2.0).loss()).isEqualTo(TrainingLoss.SQUARED);
        assertThat(look("x,y", i -> noise() + "," + (i % 2 == 0 ? "-0.25" : "1"))
                        .loss())
                .isEqualTo(TrainingLoss.SQUARED);
        assertThat(look("x,y", i -> noise() + "," + i % 3 + ".0").classes()).containsExactly("0", "1", "2");
    }

    @Test
    void rareIdsAddFewParameters() throws IOException {
        String rows = IntStream.range(0, 12_000)
                .mapToObj(i -> "u" + i % 3000 + "," + noise())
                .collect(Collectors.joining("\n", "user,y\n", "\n"));

        assertThat(FirstLook.at(session, Sources.configuration(write("ids.csv", rows), ""), Optional.of("y"))
                        .parameters())
                .isBetween(1L, 3000L);
    }
}
