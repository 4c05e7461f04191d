package org.quorumsgd.data.reading;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorumsgd.config.ConfigurationLoader;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.data.table.TableData;
import org.quorumsgd.data.table.partition.TablePartitioner;
import org.quorumsgd.model.features.Preprocessing;
import org.quorumsgd.platform.io.HadoopFiles;

/** One small table, saved as people, Windows and spreadsheets save it. */
final class TextFilesTest {
    private static final String PLAIN = """
            city,since,rooms,rent
            Köln,2021-03-14,3,1234.5
            "Paris, Texas",2019-11-02,,87.25
            Lyon,2020-01-31,1,0.5
            """;
    private static final String SEMICOLONS = """
            city;since;rooms;rent
            Köln;2021-03-14;3;1.234,5
            Paris, Texas;2019-11-02;;87,25
            Lyon;2020-01-31;1;0,5
            """;
    private static final List<String> ROWS = List.of(
            "{\"city\":\"Köln\",\"since\":\"2021-03-14\",\"rooms\":3,\"rent\":1234.5}",
            "{\"city\":\"Paris, Texas\",\"since\":\"2019-11-02\",\"rent\":87.25}",
            "{\"city\":\"Lyon\",\"since\":\"2020-01-31\",\"rooms\":1,\"rent\":0.5}");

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

    private List<String> rows(String name, String text, Charset encoding) throws IOException {
        Path file = directory.resolve(name);
        Files.write(file, text.getBytes(encoding));
        return Sources.rows(session, file, "");
    }

    @Test
    void theSameRowsComeOutOfEveryUsualForm() throws IOException {
        Charset utf8 = StandardCharsets.UTF_8;
        assertThat(rows("plain.csv", PLAIN, utf8)).isEqualTo(ROWS);
        assertThat(rows("mark.csv", "\uFEFF" + PLAIN, utf8)).isEqualTo(ROWS);
        assertThat(rows("windows.csv", PLAIN.replace("\n", "\r\n"), utf8)).isEqualTo(ROWS);
        assertThat(rows("mac.csv", PLAIN.replace('\n', '\r'), utf8)).isEqualTo(ROWS);
        assertThat(rows("spaces.csv", PLAIN.replace(",", ", ").replace("Paris,  ", "Paris, "), utf8))
                .isEqualTo(ROWS);
        assertThat(rows("germany.csv", SEMICOLONS, utf8)).isEqualTo(ROWS);
        String tabs = PLAIN.replace(',', '\t').replace("Paris\t", "Paris,");
        assertThat(rows("tabs.tsv", tabs, utf8)).isEqualTo(ROWS);
        assertThat(rows("unicode.txt", "\uFEFF" + tabs, StandardCharsets.UTF_16LE))
                .isEqualTo(ROWS);
        assertThat(rows("lines.jsonl", String.join("\n", ROWS), utf8))
                .first()
                .asString()
                .contains("\"since\":\"2021-03-14T00:00:00"); // a time, not text
        assertThat(rows("array.json", "[" + String.join(",\n", ROWS) + "]", utf8))
                .isEqualTo(rows("again.jsonl", String.join("\n", ROWS), utf8));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'city' 'rooms' 'rent'$'1' 'Paris, Texas' 3 1.5$'2' 'Le \\'Mans\\'' 4 2.5",
                "'city' 'rooms' 'rent'$'Paris, Texas' 3 1,5$'Le \\'Mans\\'' 4 2,5",
                "'city'\t'rooms'\t'rent'$'Mazda RX4'\t'Paris, Texas'\t3\t1.5$'Fiat 128'\t'Le \\'Mans\\''\t4\t2.5",
                "'city';'rooms';'rent'$'7';'Paris, Texas';3;1,5$'2';'Le ''Mans''';4;2,5",
                "city,rooms,rent$0,'Paris, Texas',3,1.5$1,'Le ''Mans''',4,2.5"
            })
    void theFilesOfRsWriteTableAreReadWithoutTheirRowNames(String text) throws IOException {
        assertThat(rows("r.txt", text.replace('$', '\n').replace('\'', '"') + "\n", StandardCharsets.UTF_8))
                .containsExactly(
                        "{\"city\":\"Paris, Texas\",\"rooms\":3,\"rent\":1.5}",
                        "{\"city\":\"Le \\\"Mans\\\"\",\"rooms\":4,\"rent\":2.5}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "a b$x 1 5$y 2 6               |                 | {'a':1,'b':5}",
                "'a','b'$'x',1,5$'y',2,6       |                 | {'a':1,'b':5}",
                "'a'$'1' 5$'2' 6               |                 | {'a':5}",
                "a,b$x,1,5$x,2,6               | rowNames=true   | {'a':1,'b':5}",
                "a,b$x,1,$y,2,                 | rowNames=true   | {'a':1}",
                "a,b$x,1,$y,2,                 |                 | {'a':'x','b':1}",
                "a,b$x,1.5,5$y,2.5,6           | mode=PERMISSIVE | {'a':'x','b':1.5}",
                "full name$Ann Lee$Bo Ek       |                 | {'full name':'Ann Lee'}"
            })
    void rowNamesAndSpacesNeedEvidenceOrAnOption(String text, @Nullable String option, String first)
            throws IOException {
        Path file = Files.writeString(
                directory.resolve("r.txt"), text.replace('$', '\n').replace('\'', '"') + "\n");

        assertThat(Sources.rows(session, file, option == null ? "" : "data.options = [\"" + option + "\"]"))
                .hasSize(2)
                .startsWith(first.replace('\'', '"'));
    }

    @ParameterizedTest
    @ValueSource(strings = {"city,rent$Lyon,1,5$Paris,2,5", "a;b$x;1;5$x;2;6", "a;b$0.5;1;5$1.5;2;6"})
    void aShortHeaderAboveRowsThatMayHaveNoNamesIsNamed(String text) {
        assertThatThrownBy(() -> rows("short.csv", text.replace('$', '\n'), StandardCharsets.UTF_8))
                .hasMessageContaining("the header is one name short of the rows, so add the name, or \"rowNames=true\"")
                .hasMessageNotContaining("DROPMALFORMED");
    }

    @Test
    void rowsAroundTheTableAreLeftOutAndReported() throws IOException {
        Charset utf8 = StandardCharsets.UTF_8;
        String report = "Rents of 2021,,,\n,,,\n" + PLAIN.replace("rent\n", "rent\n,,,EUR\n")
                + "Total,,4,1322.25\n\nSource: our survey\n";
        assertThat(rows("report.csv", report, utf8)).isEqualTo(ROWS);
        assertThat(Sources.notes(session, directory.resolve("report.csv"), ""))
                .containsExactly(
                        "report.csv: \"Rents of 2021\" is left out above the header",
                        "report.csv: \"EUR\" is left out as a row of units",
                        "report.csv: \"Source: our survey\" is left out below the table",
                        "report.csv: \"Total, 4, 1322.25\" is left out as a row of totals");
        assertThat(rows("excel.csv", "sep=;\n" + SEMICOLONS, Charset.forName("windows-1252")))
                .isEqualTo(ROWS);
        assertThat(rows("joined [1].csv", PLAIN.replace("Lyon", "city,since,rooms,rent\nLyon"), utf8))
                .isEqualTo(ROWS);
        assertThat(rows("kinds.csv", "kind,rent\nTotal,1\nPartial,2\nPartial,3\nTotal,4\n", utf8))
                .hasSize(4);
        String ratings = "rating,rent\nGood,1\nPoor,2\nGood,3\n";
        assertThat(rows("ratings.csv", ratings + "Average,4\n", utf8)).hasSize(4);
        assertThat(rows("summary.csv", ratings + "Total,6\nAverage,2\n", utf8)).hasSize(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "UTF-16LE", "windows-1252"})
    void jsonIsReadInTheEncodingsOfWindows(String encoding) throws IOException {
        List<String> expected = rows("plain.jsonl", String.join("\n", ROWS), StandardCharsets.UTF_8);

        assertThat(rows("the lines.jsonl", String.join("\r\n", ROWS) + "\r\n\r\n", Charset.forName(encoding)))
                .isEqualTo(expected);
        assertThat(rows("array.json", "[" + String.join(",\n", ROWS) + "]", Charset.forName(encoding)))
                .isEqualTo(expected);
    }

    @Test
    void aTypoAmongTheNumbersOfJsonIsRejected() {
        String lines = IntStream.range(0, 20)
                .mapToObj(i -> "{\"x\":" + i + ".5}\n")
                .collect(Collectors.joining("", "", "{\"x\":\"3.5-\"}"));

        assertThatThrownBy(() -> rows("typo.jsonl", lines, StandardCharsets.UTF_8))
                .hasMessageStartingWith("Invalid column x: numbers except for \"3.5-\"");
    }

    @Test
    void aRowIsATotalOnlyIfItsNumbersAreTheSums() throws IOException {
        Charset utf8 = StandardCharsets.UTF_8;
        String companies = "company,debt,margin\nBP,0.4,0.2\nEni,0.7,0.1\nShell,0.3,0.3\n";
        assertThat(rows("oil.csv", companies + "Total,0.2,0.25\n", utf8)).hasSize(4);
        assertThat(rows("sum and mean.csv", companies + "Total,1.4,0.2\n", utf8))
                .hasSize(3);
        assertThat(rows("twice.csv", companies + "Total,1.4,0.6\nGrand Total,1.4,0.6\n", utf8))
                .hasSize(3);
        assertThat(rows("means.csv", "shop,a,b,c\n" + "x,1,2,3\n".repeat(5) + "Total,5,2,3\n", utf8))
                .hasSize(5);
        assertThat(rows("both.csv", companies + "Total,0.2,0.25\nGrand Total,1.6,0.85\n", utf8))
                .hasSize(4);
        assertThatThrownBy(() -> rows("filtered.csv", companies + "Total,14,6\n", utf8))
                .hasMessageStartingWith("Invalid last row: Total, 14, 6");
    }

    /** The larger files are longer than the start that is read at once. */
    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"csv, UTF-16, 3000", "csv.gz, UTF-8, 3000", "csv, x-UTF-16LE-BOM, 60000", "csv.gz, UTF-8, 120000"})
    void aTotalIsFoundInAFileOfAnySizeAndKind(String ending, String encoding, int count) throws IOException {
        String text = "shop,sales\n" + ("shop".repeat(20) + ",2.5\n").repeat(count) + "Total," + 5 * count / 2 + "\n";
        Path file = directory.resolve("sales." + ending);
        try (OutputStream stored = Files.newOutputStream(file);
                OutputStream out = ending.endsWith("gz") ? new GZIPOutputStream(stored) : stored) {
            out.write(text.getBytes(Charset.forName(encoding)));
        }

        assertThat(new TableOpener(Sources.configuration(file, ""))
                        .open(session)
                        .count())
                .isEqualTo(count);
    }

    @Test
    void aConfigurationNamesColumnsInAnyLetterCase() throws IOException {
        Path file = Files.writeString(
                directory.resolve("capitals.csv"), "CITY,RENT,Size,SIZE,W\nLyon,1.5,1,2,1\nGent,2,3,4,1\n");
        String keys = "data { label-column = rent, features = [city, \"S*\"], weight-column = w }";

        Dataset<Row> table = new TableOpener(Sources.configuration(file, keys)).open(session);

        assertThat(table.columns()).contains("city", "rent", "w");
        assertThat(table.select("rent").first().getDouble(0)).isEqualTo(1.5);
    }

    /** Spark merges filters, and in a wide table evaluates what their conditions share before the first of them. */
    @Tag("slow")
    @ParameterizedTest
    @ValueSource(ints = {2, 15, 120})
    void noFilterOnTheTypedRowsParsesTheTitleTheHeaderOrTheTotal(int width) throws IOException {
        String header =
                IntStream.range(0, width).mapToObj(i -> "x" + i).collect(Collectors.joining(",", "city,", "\n"));
        String rows =
                "Lyon" + ",1".repeat(width) + "\nKöln" + ",2".repeat(width) + "\nGent" + ",3".repeat(width) + "\n";
        String report = "Rents" + ",".repeat(width) + "\n" + header + rows + "Total" + ",6".repeat(width) + "\n";
        for (String text : List.of(header + rows, report)) {
            Path file = Files.writeString(directory.resolve(text.length() + ".csv"), text);
            for (String wholeStages : List.of("false", "true")) {
                session.conf().set("spark.sql.codegen.wholeStage", wholeStages);
                Dataset<Row> table = new TableOpener(Sources.configuration(file, "")).open(session);

                assertThat(table.filter("x0 > 1 AND x0 + x1 < 20").count()).isEqualTo(2);
                assertThat(table.filter("x1 IS NOT NULL").count()).isEqualTo(3);
                assertThat(table.join(table.select("x0"), "x0").count()).isEqualTo(3);
            }
        }
    }

    /** The first lines are plain, so only the pass over all rows can find out. */
    @Tag("slow")
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "\"12\"\", steel\" | 12\\\", steel | UTF-8",
                "\"a \"\"b\"\"\" | a \\\"b\\\" | UTF-8",
                "\"a \\\"b\\\", c\" | a \\\"b\\\", c | UTF-8",
                "\"old$house\" | old\\nhouse | UTF-8",
                "5 € für | 5 € für | windows-1252",
            })
    void quotesLineBreaksAndEncodingsAreFoundAnywhereInTheFile(String written, String json, String encoding)
            throws IOException {
        String odd = "7," + written.replace('$', '\n') + ",1\n";
        for (int before : new int[] {1, 3_000}) {
            String table =
                    "rent,remark,rooms\n" + "5,a plain remark of some length,2\n".repeat(before) + odd + "6,last,3\n";
            assertThat(rows(before + ".csv", table, Charset.forName(encoding)))
                    .hasSize(before + 2)
                    .contains("{\"rent\":7,\"remark\":\"" + json + "\",\"rooms\":1}");
        }
    }

    @Test
    void numbersAreReadAsPeopleWriteThem() throws IOException {
        String table = """
                price,share,loss,big,gap,region
                "$1,119.60",12.5%,(3.50),1 234 567,NA,NA
                $20,7%,"1,000.25",12,-1.5,EU
                -$3.25,n/a,?,#DIV/0!,inf,NA
                """;
        assertThat(rows("numbers.csv", table, StandardCharsets.UTF_8))
                .containsExactly(
                        "{\"price\":1119.6,\"share\":0.125,\"loss\":-3.5,\"big\":1234567.0,\"region\":\"NA\"}",
                        "{\"price\":20.0,\"share\":0.07,\"loss\":1000.25,\"big\":12.0,\"gap\":-1.5,\"region\":\"EU\"}",
                        "{\"price\":-3.25,\"gap\":\"Infinity\",\"region\":\"NA\"}");
        assertThat(rows("mixed.csv", "price,term,code\n$5,36 months,1\n€6,60 months,unknown\n", StandardCharsets.UTF_8))
                .startsWith("{\"price\":\"$5\",\"term\":\"36 months\",\"code\":\"1\"}");
    }

    @Test
    void naIsNotAClassUnlessItIsACode() throws IOException {
        String label = "data.label-column = y";
        TableData data = data("x,y\n1,yes\n2,no\n3,NA\n4,None\n", label);
        assertThat(data.classes()).containsExactly("None", "no", "yes");
        assertThat(data.warnings()).containsExactly("1 rows without y are left out");
        assertThat(data("x,y\n1,0\n2,1\n3,NA\n", label).classes()).containsExactly("0", "1");
        assertThat(data("x,y\n1,EU\n2,NA\n", label).classes()).containsExactly("EU", "NA");
        assertThat(data("x,y\n1,yes\n2,no\n3,NA\n", label + ", data.detection = basic")
                        .classes())
                .contains("NA");
    }

    @Test
    void theIndexOfADataFrameIsAFeatureOnlyIfItIsNamed() throws IOException {
        String table = ",Unnamed: 0,x,y\n0,0,1.5,a\n1,1,2.5,b\n";
        assertThat(data(table, "data.label-column = y").features()).isEqualTo(1);
        assertThat(data(table, "data.label-column = y, data.features = [\"*\", \"!_c0\"]")
                        .features())
                .isEqualTo(1);
        assertThat(data(table, "data.label-column = y, data.features = [x, _c0]")
                        .features())
                .isEqualTo(2);
    }

    @Test
    void aStrayTextAmongNumbersIsRejected() {
        String table = IntStream.range(0, 20)
                .mapToObj(i -> i + ".5," + i % 2 + "\n")
                .collect(Collectors.joining("", "x,y\n", "about 3,1\n"));
        assertThatThrownBy(() -> data(table, "data.label-column = y"))
                .hasMessageStartingWith(
                        "Invalid column x: numbers except for \"about 3\" in line 22 (expected numbers; correct that in the file, or add");
    }

    @Test
    void aDayThatItsMonthDoesNotHaveIsMissing() throws IOException {
        assertThat(rows("days.csv", "day,rent\n28.02.2021,1\n31.02.2021,2\n", StandardCharsets.UTF_8))
                .endsWith("{\"rent\":2}");
    }

    @Test
    void aFirstLineOfNumbersIsARow() throws IOException {
        assertThat(rows("iris.csv", "5.1,3.5,setosa\n6.2,2.9,virginica\n", StandardCharsets.UTF_8))
                .hasSize(2);
        assertThat(rows("tie.csv", "1,5;2,5;a\n3,5;4,5;b\n", StandardCharsets.UTF_8))
                .endsWith("{\"_c0\":3.5,\"_c1\":4.5,\"_c2\":\"b\"}");
        assertThat(rows("years.csv", "country,2019,2020\nFrance,1,2\n", StandardCharsets.UTF_8))
                .containsExactly("{\"country\":\"France\",\"2019\":1,\"2020\":2}");
    }

    @Test
    void codesStayCodesAndTimesOfDayHaveNoDate() throws IOException {
        String table = """
                postcode,flat,account,opens
                01234,2D,5,06:00
                80331,11F,10,18:00:00
                """;
        List<String> expected = List.of(
                "{\"postcode\":\"01234\",\"flat\":\"2D\",\"account\":5,\"opens\":0.25}",
                "{\"postcode\":\"80331\",\"flat\":\"11F\",\"account\":10,\"opens\":0.75}");
        assertThat(rows("codes.csv", table, StandardCharsets.UTF_8)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "31/12/2024,3/2/2025 | 2024-12-31T00:00:00",
                "31.12.2024,03.02.2025 | 2024-12-31T00:00:00",
                "31-12-2024 14:30,03-02-2025 09:05 | 2024-12-31T14:30:00",
                "12/31/2024,2/3/2025 | 2024-12-31T00:00:00",
                "2024/12/31,2025/2/3 | 2024-12-31T00:00:00",
                "31 Dec 2024,3 February 2025 | 2024-12-31T00:00:00",
                "31-DEC-24,03-FEB-25 | 2024-12-31T00:00:00",
                "12/31/2024 2:30 PM,2/3/2025 12:05 AM | 2024-12-31T14:30:00",
                "2024-12-31T15:30:00.25+01:00,2025-02-03 | 2024-12-31T14:30:00.250",
                "31/12/2024,12/31/2024 | 31/12/2024",
            })
    void datesAreReadWhereOnlyOneOrderIsPossible(String dates, String first) throws IOException {
        String day = String.join("\n", dates.split(","));
        assertThat(rows("dates.csv", "since\n" + day + "\n", StandardCharsets.UTF_8))
                .hasSize(2)
                .first()
                .asString()
                .startsWith("{\"since\":\"" + first);
    }

    @Test
    void pointsAreThousandsWhereOtherNumbersHaveDecimalCommas() throws IOException {
        String people = "city;people;rent\nLyon;520.774;12,5\nBourges;64.541;9,75\n";
        assertThat(rows("people.csv", people, StandardCharsets.UTF_8))
                .first()
                .isEqualTo("{\"city\":\"Lyon\",\"people\":520774.0,\"rent\":12.5}");
        assertThat(rows("points.csv", people.replace(",", "."), StandardCharsets.UTF_8))
                .first()
                .isEqualTo("{\"city\":\"Lyon\",\"people\":520.774,\"rent\":12.5}");
    }

    private TableData data(String text, String settings) throws IOException {
        Path file = Files.writeString(directory.resolve("table.csv"), text);
        return TableData.open(
                session,
                ConfigurationLoader.fromText(
                        "agents = 1, data { format = table, path = \"" + file
                                + "\", test-fraction = 0, validation-fraction = 0 }\n" + settings,
                        "test",
                        List.of()));
    }

    /** An accent in its letter, and one behind it as in names of files on a Mac. */
    @Test
    void aWordIsOneCategoryHoweverItsAccentsAreStored() throws IOException {
        String table = "pr\u00e9nom,\u00e2ge\nZo\u00e9,1\nZoe\u0301,2\nLéa,3\n";
        TableData data = data(table, "model.loss = squared, data.label-column = \"a\u0302ge\"");
        assertThat(data.trainingRows()).isEqualTo(3);
        assertThat(data.features()).isEqualTo(2);
    }

    @Test
    void aDateThatCanBeTwoDaysIsRefusedUntilItsFormatIsGiven() throws IOException {
        String table = "since,left\n01/02/2024,yes\n03/02/2025,no\n";
        String label = "data.label-column = left";
        assertThatThrownBy(() -> data(table, label))
                .hasMessage(
                        "Invalid column since: written as 01/02/2024 (expected dates that show whether the day or the month comes"
                                + " first; add an option such as \"dateFormat=dd/MM/yyyy\" to data.options, or \"!since\" to"
                                + " data.features to leave the column out)");
        assertThat(data(table, label + ", data.options = [\"dateFormat=dd/MM/yyyy\"]")
                        .features())
                .isEqualTo(1);
    }

    /** In which codes may look like numbers, and a column may have no value at all. */
    @Test
    void aSmallTableIsReadAsTheOneOfTheTraining() throws Exception {
        Path test = Files.writeString(directory.resolve("test.csv"), "postcode,rooms,rent\n80331,,7\n");
        TableData data = data(
                "postcode,rooms,rent\n01234,1,5\n80331,2,6\n",
                "model.loss = squared, data.label-column = rent, data.test-path = \"" + test + "\"");
        assertThat(data.testRows()).isEqualTo(1);
        Preprocessing preparation = data.deal(
                        session,
                        HadoopFiles.ofClassPath(),
                        directory.resolve("rows").toString())
                .table()
                .preprocessing();
        for (Dataset<Row> rows :
                List.of(data.test(session).select(TablePartitioner.NUMBERS), scored(test.toString(), preparation))) {
            assertThat(rows.first().getList(0)).isEqualTo(List.of(1f, Float.NaN));
        }
        Files.writeString(test, "postcode,rooms,rent\n80331,two,7\n");
        assertThatThrownBy(() -> TaskErrors.unwrapped(
                        () -> scored(test.toString(), preparation).first()))
                .hasMessage("Invalid value of column rooms: two (expected a number, as in training)");
    }

    private static Dataset<Row> scored(String path, Preprocessing preparation) {
        Dataset<Row> table = new NewRows("--data", path, Optional.of("csv"), Map.of())
                .open(session, Optional.empty(), Set.of())
                .typed();
        return table.select(org.quorumsgd.data.table.RowNumbers.of(table.schema(), preparation));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "ragged.csv | city,rent$Lyon,1,5$Paris,2 | Invalid row of ",
                "wide.csv | city,rent$Lyon,1,5$Paris,2,5 | Invalid row of ",
                "short.csv | city,rooms,rent$Lyon,1,5$Nice,2$Paris,2,5 | Invalid row of ",
                "unclosed.csv | city,remark,rent$Lyon,\"old,5$Nice,new,6 | Invalid row of ",
                "old.xls | x | Invalid table: ",
                "false.xlsx | x | Invalid workbook: ",
                "empty.csv | '' | Invalid table ",
            })
    void whatCannotBeToldIsRefused(String name, String text, String line) {
        assertThatThrownBy(() -> rows(name, text.replace('$', '\n'), StandardCharsets.ISO_8859_1))
                .isInstanceOfSatisfying(
                        InvalidInputException.class,
                        e -> assertThat(e.problems()).singleElement().asString().startsWith(line));
    }

    @ParameterizedTest
    @CsvSource({"UTF-8, plain", "UTF-16, plain", "ISO-8859-1, \"quoted\""})
    void aMalformedRowIsNamedByItsLineWithoutItsValues(String encoding, String first) {
        String text = "name,rent\r\n" + first + ",1\r\nB,2\r\nC,3\r\nZo\u00eb,4,5\r\nD,6\r\n";
        assertThatThrownBy(() -> rows("the people.csv", text, Charset.forName(encoding)))
                .hasMessageContaining("the people.csv: line 5")
                .hasMessageNotContaining("Zo");
    }
}
