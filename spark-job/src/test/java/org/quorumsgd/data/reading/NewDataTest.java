package org.quorumsgd.data.reading;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.DataTypes;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.values.ColumnReading;
import org.quorumsgd.values.WrittenNumbers;

/** New data is read as the training table was, whatever it looks like by itself. */
final class NewDataTest {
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

    private static final String TRAINING = """
            zip;member;joined;amount;visits
            01234;True;14/11/2024;1.119,60;26
            80331;unclear;02/03/2024;7,5;3
            """;
    private static final String EXPECTED =
            "{\"zip\":\"01234\",\"member\":\"True\",\"joined\":\"2024-07-09T00:00:00.000Z\",\"amount\":1120.0,\"visits\":2.5}";

    @Test
    void aTimeWithoutAZoneMeansTheSameInEverySession() {
        List<ColumnReading> columns = List.of(
                SparkColumn.typed("clock", DataTypes.TimestampType),
                SparkColumn.typed("day", DataTypes.TimestampType),
                SparkColumn.typed("instant", DataTypes.DateType));
        TableReading reading = new TableReading(TableReading.FORMAT, "", true, false, "America/New_York", columns);
        for (String zone : List.of("UTC", "Asia/Tokyo", "America/New_York")) {
            SparkSession other = session.newSession();
            other.conf().set("spark.sql.session.timeZone", zone);
            Row read = reading.apply(
                            other.sql(
                                    "select timestamp_ntz'1970-01-01 01:00:00.5' clock, date'1970-01-02' day, timestamp'1970-01-03 02:00:00Z' instant"))
                    .selectExpr("unix_millis(clock)", "unix_seconds(day)", "unix_date(instant)")
                    .first();
            assertThat(read).as(zone).isEqualTo(RowFactory.create(6 * 3_600_000L + 500, 29 * 3600L, 1));
        }
    }

    private TableReading trained() throws IOException {
        return trained(TRAINING);
    }

    private TableReading trained(String text) throws IOException {
        TableOpener opener = new TableOpener(Sources.configuration(write("train.csv", text), ""));
        opener.open(session);
        return TableReading.fromJson(opener.reading().toJson(), TableReading.NAME);
    }

    private OpenedTable opened(String text) throws IOException {
        return opened(trained(), "csv", text);
    }

    private OpenedTable opened(TableReading trained, String format, String text) throws IOException {
        String path = write("new." + format, text).toString();
        return new NewRows("--data", path, Optional.of(format), Map.of()).open(session, Optional.of(trained), Set.of());
    }

    private List<String> rows(String text) throws IOException {
        return Sources.json(opened(text).typed().select("zip", "member", "joined", "amount", "visits"));
    }

    @Test
    void textIsParsedAsInTraining() throws IOException {
        assertThat(rows("zip;member;joined;amount;visits\n01234;True;09/07/2024;1.120;2,5\n"))
                .containsExactly(EXPECTED);
    }

    @Test
    void aFileOfAnotherKindIsReadIfItsValuesAreClear() throws IOException {
        assertThat(rows("Visits,amount,joined,member,zip\n2.5,\"1,120\",2024-07-09,True,01234\n"))
                .containsExactly(EXPECTED);
        assertThatThrownBy(() -> rows("zip,member,joined,amount,visits\n01234,True,2024-07-09,1.120,2\n"))
                .hasMessageStartingWith(
                        "Invalid column amount: written as 1.120 (expected numbers that show their decimal separator");
    }

    @Test
    void wholeNumbersKeepTheirDigits() throws IOException {
        assertThat(Sources.json(opened("zip;visits\n01234;9007199254740993\n").typed()))
                .containsExactly("{\"zip\":\"01234\",\"visits\":9007199254740993}");
    }

    @Test
    void everyLongIsAWholeNumber() {
        assertThat(List.of("9223372036854775807", "-9223372036854775808", "+1234567890123456789"))
                .allMatch(WrittenNumbers::isInteger);
        assertThat(List.of("9223372036854775808", "-9223372036854775809", "-", ""))
                .noneMatch(WrittenNumbers::isInteger);
    }

    @Test
    void theSeparatorOfTrainingIsTriedFirst() throws IOException {
        assertThat(Sources.json(
                        opened(trained("1;7\n5;2\n"), "csv", "1,5;2,5\n").typed()))
                .containsExactly("{\"_c0\":1.5,\"_c1\":2.5}");
    }

    @Test
    void emptyRowsAreNotLeftOutSilently() throws IOException {
        assertThat(opened("zip;visits\n01234;1\n;\n;\n").notes())
                .containsExactly("new.csv: rows without any value are left out");
    }

    @Test
    void anotherUnitIsRejected() throws IOException {
        TableReading trained = trained("price,share\n$5,12.5\n$6,7.5\n");
        assertThat(Sources.json(trained.apply(session.sql("select '$7' price union all select '7'"))))
                .containsOnly("{\"price\":7.0}");
        assertThatThrownBy(() -> Sources.json(trained.apply(session.sql("select '£7' price"))))
                .hasMessage("Invalid value of column price: £7 (expected a number in $, as in training)");
        assertThatThrownBy(() -> Sources.json(trained.apply(session.sql("select '12.5%' share"))))
                .hasMessage("Invalid value of column share: 12.5% (expected a number without a unit, as in training)");
    }

    @Test
    void aFeatureThatJsonOmitsIsMissing() throws IOException {
        TableReading trained = trained();
        List<String> features = List.of("zip", "amount", "visits");
        OpenedTable json = opened(trained, "json", "{\"zip\":\"01234\",\"visits\":2}\n");
        assertThat(Sources.json(json.withOmitted(features).typed().select("visits", "amount")))
                .containsExactly("{\"visits\":2}");
        assertThat(json.withOmitted(features).notes())
                .containsExactly("No row has the field amount, so all of its values are missing");
        assertThat(json.withOmitted(List.of("zip", "amount", "joined")).raw().columns())
                .hasSize(2);
        assertThat(opened(trained, "csv", "zip;visits\n01234;2\n")
                        .withOmitted(features)
                        .raw()
                        .columns())
                .hasSize(2);
    }

    @Test
    void theRawRowsAreAsTheyCame() throws IOException {
        assertThat(Sources.json(opened("amount;phone;slot;version\n1.120;+100001;14:30;1.10\n")
                        .raw()))
                .containsExactly(
                        "{\"amount\":\"1.120\",\"phone\":\"+100001\",\"slot\":\"14:30\",\"version\":\"1.10\"}");
    }

    @Test
    void columnsOfOtherTypesGetTheirTrainingTypes() throws IOException {
        TableReading trained = trained();
        Dataset<Row> guessed =
                session.sql("select 1234d zip, true member, '09/07/2024' joined, 1120d amount, '2,5' visits");
        assertThat(Sources.json(trained.apply(guessed))).containsExactly(EXPECTED);
        Dataset<Row> empty =
                trained.apply(session.sql("select null zip, double('NaN') member, double('NaN') joined, null amount"));
        assertThat(empty.schema().catalogString())
                .isEqualTo("struct<zip:string,member:string,joined:timestamp,amount:double>");
        assertThat(Sources.json(empty)).containsExactly("{}");
    }

    private static Configuration query(String query, String options) {
        return ConfigurationLoader.fromText(
                "data { format = table, table = \"" + query + "\", options = [" + options + "] }", "test", List.of());
    }

    private static TableOpener opener(String query, String options) {
        return new TableOpener(query(query, options));
    }

    @Test
    void textIsTrimmedIfTheFieldsOfTrainingWere() throws IOException {
        TableReading trained = trained("id,work,padded\n1, Private,\" a\"\n2, State ,b\n");
        Dataset<Row> rows = session.sql("select ' Private\\t' work, ' a' padded union all select '', ''");
        assertThat(Sources.json(trained.apply(rows)))
                .containsExactly("{\"work\":\"Private\",\"padded\":\" a\"}", "{\"padded\":\"\"}");
    }

    @Test
    void aNullValueIsMissingInColumnsOfAnyType() throws IOException {
        TableOpener csv = new TableOpener(Sources.configuration(
                write("train.csv", "a,b,c,d\n1,2.5,x,1\n-999.9,3.5,y,2\n"), "data.options = [\"nullValue=-999.9\"]"));
        csv.open(session);
        String query = "select -999.9d a, float(-999.9) b, '-999.9' c, -999 d";
        assertThat(Sources.json(csv.reading().apply(session.sql(query)))).containsExactly("{\"d\":-999}");
        assertThat(Sources.json(opener(query, "\"nullValue=-999.9\"").open(session)))
                .containsExactly("{\"d\":-999}");
    }

    @Test
    void aNumericNullValueIsMissingInEverySpellingUnlessTheDetectionIsBasic() throws IOException {
        Path file = write("train.csv", "id,depth\n1,-999.0\n2,2.5\n");
        String option = "data.options = [\"nullValue=-999\"]";
        assertThat(Sources.rows(session, file, option)).first().isEqualTo("{\"id\":1}");
        assertThat(Sources.rows(session, file, option + ", data.detection = basic"))
                .first()
                .isEqualTo("{\"id\":1,\"depth\":-999.0}");
    }

    @Test
    void newRowsOfABasicRunHaveTheMissingValuesOfItsTraining() throws IOException {
        String settings = "data { detection = basic, options = [\"nullValue=-999\"] }";
        String parquet = directory.resolve("t.parquet").toString();
        session.sql("select 1 id, -999 depth").write().parquet(parquet);
        Map<Path, String> expected = Map.of(
                write("t.csv", "id,depth\n1,-999\n2,5\n"), "{\"id\":1}", Path.of(parquet), "{\"id\":1,\"depth\":-999}");
        expected.forEach((file, row) -> {
            TableOpener opener = new TableOpener(Sources.configuration(file, settings));
            assertThat(Sources.json(opener.open(session))).startsWith(row);
            OpenedTable scored = new NewRows("--data", parquet, Optional.of("parquet"), Map.of("nullValue", "-999"))
                    .open(session, Optional.of(opener.reading()), Set.of());
            assertThat(Sources.json(scored.typed())).containsExactly(row);
        });
    }

    @Test
    void textsThatAreDatesStayTextsOnlyInTheDataFrameOfAPythonModel() {
        String rows = "select '2026-01-02' day, timestamp_ntz'2026-01-02 08:00:00' clock";
        session.sql(rows).createOrReplaceTempView(TableOpener.DATA_FRAME);
        String python = "model.python = \"net.py:parts\"\n";
        BiFunction<String, String, String> types = (table, settings) -> new TableOpener(ConfigurationLoader.fromText(
                        "data { format = table, table = \"" + table + "\" }\n" + settings, "test", List.of()))
                .open(session)
                .schema()
                .catalogString();

        assertThat(types.apply(TableOpener.DATA_FRAME, python)).isEqualTo("struct<day:string,clock:timestamp_ntz>");
        assertThat(types.apply(rows, python)).isEqualTo("struct<day:date,clock:timestamp_ntz>");
        assertThat(types.apply(rows, python + "data.detection = basic"))
                .isEqualTo("struct<day:string,clock:timestamp_ntz>");
        assertThat(types.apply(TableOpener.DATA_FRAME, "")).isEqualTo("struct<day:date,clock:timestamp>");
    }

    @Test
    void integersStayIntegersAfterAWarmStart() {
        TableOpener first = opener("select 1L id, 0 flag", "");
        first.open(session);
        TableOpener later = new TableOpener(
                query("select 2L id, 1 flag", ""), Precedent.inherited(Optional.of(first.reading()), Optional.empty()));
        later.open(session);
        var rows = session.sql("select '7' id, true flag");
        assertThat(Sources.json(rows.select(
                        later.reading()
                                .columnKeepingIntegers(rows.schema(), "id")
                                .as("id"),
                        later.reading()
                                .columnKeepingIntegers(rows.schema(), "flag")
                                .as("flag"))))
                .containsExactly("{\"id\":7,\"flag\":1}");
    }

    @Test
    void aLaterRunAppliesItsNullValueToTheColumnsOfTheEarlierOne() {
        TableOpener first = new TableOpener(query("select 1 a, 2 b", ""));
        first.open(session);
        TableOpener later = new TableOpener(
                query("select -999 a, 2 b", "\"nullValue=-999\""),
                Precedent.inherited(Optional.of(first.reading()), Optional.empty()));
        assertThat(Sources.json(later.open(session))).containsExactly("{\"b\":2}");
    }

    @Test
    void integersOfATypedSourceKeepTheirDigitsInAFile() throws IOException {
        TableOpener opener = opener("select 1L id, 2 n", "");
        opener.open(session);
        assertThat(Sources.json(opened(opener.reading(), "csv", "id,n\n9007199254740993,2.5\n")
                        .typed()))
                .containsExactly("{\"id\":9007199254740993,\"n\":2.5}");
    }

    @Test
    void codesAndBooleansOfATypedSourceAreRestoredToo() {
        TableOpener opener = opener("select '80331' zip, 'True' member union all select '02134', 'False'", "");
        assertThat(opener.open(session).schema().catalogString()).isEqualTo("struct<zip:string,member:string>");
        assertThat(Sources.json(opener.reading().apply(session.sql("select 2134 zip, true member"))))
                .containsExactly("{\"zip\":\"02134\",\"member\":\"True\"}");
    }

    @Test
    void aLaterRunKeepsTheTimeZoneOfTheEarlierOne() throws IOException {
        Configuration configuration = Sources.configuration(write("t.csv", "id,seen\n1,2026-03-01 18:00:00\n"), "");
        SparkSession berlin = session.newSession();
        berlin.conf().set("spark.sql.session.timeZone", "Europe/Berlin");
        TableOpener first = new TableOpener(configuration);
        first.open(berlin);
        TableOpener later =
                new TableOpener(configuration, Precedent.inherited(Optional.of(first.reading()), Optional.empty()));
        assertThat(Sources.json(later.open(session).select("seen")))
                .containsExactly("{\"seen\":\"2026-03-01T17:00:00.000Z\"}");
        assertThat(later.reading().zone()).isEqualTo("Europe/Berlin");
    }

    @Test
    void aTextWithAnOffsetHasTheDayThatItIsInTheZoneOfTraining() {
        TableReading reading = new TableReading(
                TableReading.FORMAT,
                "",
                true,
                false,
                "Europe/Berlin",
                List.of(SparkColumn.typed("day", DataTypes.DateType)));
        assertThat(Sources.json(reading.apply(session.sql("select '2026-12-30T23:00:00Z' day"))))
                .containsExactly("{\"day\":\"2026-12-31\"}");
    }

    @Test
    void aValueThatCannotMeanTheSameIsRejected() throws IOException {
        TableReading trained = trained();
        assertThatThrownBy(() -> Sources.json(trained.apply(session.sql("select 45482 joined"))))
                .hasMessage(
                        "Invalid value of column joined: 45482 (expected a date such as 31/12/2026, as in training)");
        assertThatThrownBy(() -> Sources.json(trained.apply(session.sql("select date'2024-07-09' amount"))))
                .hasMessageStartingWith("Invalid value of column amount: 2024-07-09");
        assertThatThrownBy(() -> trained.apply(session.sql("select array(1) zip")))
                .hasMessage("Invalid type of column zip: array<int> (expected text, as in training)");
    }

    @Test
    void aDamagedOrLaterRecordIsRejected() {
        for (String json : List.of("", "{\"format\":3}", "{\"format\":2}", "{\"format\":1}", "{\"format\":1,")) {
            assertThatThrownBy(() -> TableReading.fromJson(json, "reading.json"))
                    .isInstanceOf(InvalidInputException.class);
        }
    }
}
