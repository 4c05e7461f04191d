package org.quorumsgd.data.reading;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.example.data.simple.SimpleGroup;
import org.apache.parquet.hadoop.ParquetWriter;
import org.apache.parquet.hadoop.example.ExampleParquetWriter;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.MessageTypeParser;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.config.Quirk;

/** Folders, Parquet files, lake tables and workbooks. */
@Tag("slow")
final class TableSourcesTest {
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

    private void parquet(String name, String columns, Consumer<Group> values) throws IOException {
        MessageType schema = MessageTypeParser.parseMessageType("message table {" + columns + "}");
        var file = new org.apache.hadoop.fs.Path(directory.resolve(name).toString());
        try (ParquetWriter<Group> writer =
                ExampleParquetWriter.builder(file).withType(schema).build()) {
            Group row = new SimpleGroup(schema);
            values.accept(row);
            writer.write(row);
        }
    }

    private List<String> rows(String name) {
        return Sources.rows(session, directory.resolve(name), "");
    }

    @Test
    void theFilesOfAFolderAreReadByTheirHeaders() throws IOException {
        write("months/a.csv", "amount,visits\n1.5,2\n");
        write("months/b.csv", "visits;amount\n4;3.5\n");
        write("months/empty.csv", "");
        write("months/README.txt", "Exported each month.\n");
        assertThat(rows("months")).containsExactly("{\"amount\":1.5,\"visits\":2}", "{\"amount\":3.5,\"visits\":4}");
        write("months/c.csv", "amount,calls\n1,2\n");
        assertThatThrownBy(() -> rows("months/*.csv"))
                .hasMessageMatching("Invalid header of .*c.csv: amount, calls .*");
    }

    @Test
    void noFileOfAFolderIsLeftOutSilently() throws IOException {
        write("all/licenses_2025.csv", "a,b\n1,x\n");
        write("all/notes_march.csv", "a,b\n2,y\n");
        write("all/README.txt", "Exported each month.\n");
        write("all/dec.xlsx", "x");
        assertThat(rows("all")).hasSize(2);
        assertThat(Sources.notes(session, directory.resolve("all"), ""))
                .singleElement()
                .asString()
                .endsWith("which leaves out dec.xlsx");
    }

    @Test
    void aColumnThatOnlyLaterParquetFilesHaveIsRead() throws IOException {
        parquet("grown/a.parquet", "optional int32 x;", row -> row.append("x", 1));
        parquet(
                "grown/b.parquet",
                "optional int32 x; optional int32 y;",
                row -> row.append("x", 2).append("y", 3));
        assertThat(rows("grown")).containsExactlyInAnyOrder("{\"x\":1}", "{\"x\":2,\"y\":3}");
    }

    @Test
    void manyPartitionsAreInspectedByTheExecutors() throws IOException {
        for (int day = 0; day < 70; day++) {
            write("days/day=" + day + "/part.csv", day % 2 == 0 ? "a,b\n1,x\n" : "b,a\nx,1\n");
        }
        assertThat(rows("days")).hasSize(70).allMatch(row -> row.matches("\\{\"a\":1,\"b\":\"x\",\"day\":\\d+}"));
    }

    @Test
    void theFootersOfManyParquetFilesAreReadByTheExecutors() throws IOException {
        parquet("many/0.parquet", "optional int32 x;", row -> row.append("x", 1));
        for (int i = 1; i < 69; i++) {
            Files.copy(directory.resolve("many/0.parquet"), directory.resolve("many/" + i + ".parquet"));
        }
        parquet("many/last.parquet", "optional double x;", row -> row.append("x", 1.0));
        assertThat(rows("many")).hasSize(70).containsOnly("{\"x\":1.0}");
    }

    @Test
    void parquetFromPandasHasTimesAndDatesButNoIndex() throws IOException {
        parquet(
                "frame.parquet",
                "optional int64 seen (TIMESTAMP(NANOS,false)); optional binary joined (STRING); optional binary zip (STRING); optional int64 __index_level_0__;",
                row -> row.append("seen", 1_700_000_000_123_456_789L)
                        .append("joined", "14/11/2024")
                        .append("zip", "12345")
                        .append("__index_level_0__", 0L));
        assertThat(rows("frame.parquet"))
                .containsExactly(
                        "{\"seen\":\"2023-11-14T22:13:20.123Z\",\"joined\":\"2024-11-14T00:00:00.000Z\",\"zip\":\"12345\"}");
    }

    @Test
    void nanosecondsWithoutAZoneAreInThatOfTheSession() throws IOException {
        long nanos = 1_700_000_000_500_000_000L;
        parquet(
                "times.parquet",
                "optional int64 clock (TIMESTAMP(NANOS,false)); optional int64 instant (TIMESTAMP(NANOS,true));",
                row -> row.append("clock", nanos).append("instant", nanos));
        SparkSession newYork = session.newSession();
        newYork.conf().set("spark.sql.session.timeZone", "America/New_York");
        assertThat(Sources.rows(newYork, directory.resolve("times.parquet"), ""))
                .containsExactly(
                        "{\"clock\":\"2023-11-14T22:13:20.500-05:00\",\"instant\":\"2023-11-14T17:13:20.500-05:00\"}");
    }

    @Test
    void longIdsKeepTheirDigitsInSignedAndUnsignedFiles() throws IOException {
        parquet("ids/a.parquet", "optional int64 id;", row -> row.append("id", (1L << 62) + 1));
        parquet("ids/b.parquet", "optional int64 id (INTEGER(64,false));", row -> row.append("id", -1L));
        List<String> exact = List.of("{\"id\":4611686018427387905}", "{\"id\":18446744073709551615}");
        assertThat(rows("ids")).containsExactlyInAnyOrderElementsOf(exact);
        assertThat(Sources.rows(session, directory.resolve("ids"), Quirk.ROUNDED_WHOLE_NUMBERS))
                .containsExactlyInAnyOrder("{\"id\":" + 0x1p62 + "}", "{\"id\":" + 0x1p64 + "}");

        parquet("ids/c.parquet", "optional double id;", row -> {});
        assertThat(rows("ids")).containsAll(exact);
        parquet("ids/d.parquet", "optional double id;", row -> row.append("id", 2.5));
        assertThat(Sources.notes(session, directory.resolve("ids"), ""))
                .singleElement()
                .asString()
                .contains("Column id has the types bigint and decimal(20,0) and double", "beyond 2^53 are rounded");
    }

    @Test
    void parquetFilesMayDifferInTheirTypes() throws IOException {
        parquet("parts/a.parquet", "optional int32 x; optional double city;", row -> row.append("x", 1));
        parquet(
                "parts/b.parquet",
                "optional double x; optional binary city (STRING);",
                row -> row.append("x", 2.5).append("city", "Lyon"));
        assertThat(rows("parts")).containsExactly("{\"x\":1.0}", "{\"x\":2.5,\"city\":\"Lyon\"}");
        write("parts/c.parquet", "the rest of this file was lost");
        assertThatThrownBy(() -> rows("parts")).hasMessageContaining("c.parquet (expected Parquet");
    }

    @Test
    void aLakeTableIsReadByItsLogOrRejected() throws IOException {
        parquet("delta/day=1/old.parquet", "optional int32 x;", row -> row.append("x", 1));
        parquet("delta/day=1/new.parquet", "optional int32 x;", row -> row.append("x", 2));
        write("delta/_delta_log/00000000000000000000.json", "{\"add\":{\"path\":\"day=1/old.parquet\"}}");
        write(
                "delta/_delta_log/00000000000000000001.json",
                "{\"remove\":{\"path\":\"day=1/old.parquet\"}}\n{\"add\":{\"path\":\"day=1/new.parquet\"}}");
        assertThat(rows("delta")).containsExactly("{\"x\":2,\"day\":1}");
        assertThatThrownBy(() -> rows("delta/*/*.parquet")).hasMessageContaining("without a pattern");
        parquet("hudi/part.parquet", "optional int32 x;", row -> row.append("x", 1));
        write("hudi/.hoodie/hoodie.properties", "");
        assertThatThrownBy(() -> rows("hudi")).hasMessageContaining("a Hudi table");
    }

    private Path workbook(String relationships, String first, String second) throws IOException {
        String type = "ContentType='application/vnd.openxmlformats-officedocument.spreadsheetml.";
        Map<String, String> parts = Map.of(
                "[Content_Types].xml",
                "<Types><Override PartName='/x/book.xml' " + type
                        + "sheet.main+xml'/><Override PartName='/x/styles.xml' " + type
                        + "styles+xml'/><Override PartName='/x/texts.xml' " + type + "sharedStrings+xml'/></Types>",
                "x/book.xml",
                "<workbook xmlns:r='" + relationships
                        + "'><sheets><sheet name='Notes' r:id='a'/><sheet name='Rents' r:id='b'/></sheets></workbook>",
                "x/_rels/book.xml.rels",
                "<r><Relationship Id='a' Target='worksheets/a.xml'/><Relationship Id='b' Target='/x/worksheets/b.xml'/></r>",
                "x/styles.xml",
                "<s><numFmt numFmtId='164' formatCode='0.0 &quot;days&quot;'/><cellXfs><xf numFmtId='164'/><xf numFmtId='14'/><xf numFmtId='46'/></cellXfs></s>",
                "x/texts.xml",
                "<sst><si><t>city</t></si><si><r><t>Kö</t></r><r><t>ln</t></r></si></sst>",
                "x/worksheets/a.xml",
                "<w><sheetData>" + first + "</sheetData></w>",
                "x/worksheets/b.xml",
                "<w><sheetData>" + second + "</sheetData></w>");
        Path file = directory.resolve("rents.xlsx");
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
            for (Map.Entry<String, String> part : parts.entrySet()) {
                zip.putNextEntry(new ZipEntry(part.getKey()));
                zip.write(part.getValue().getBytes(StandardCharsets.UTF_8));
            }
        }
        return file;
    }

    @Test
    void aWorkbookIsReadFromItsLargestSheet() throws IOException {
        Path file = workbook(
                "http://schemas.openxmlformats.org/officeDocument/2006/relationships",
                "<row><c t='str'><v>note</v></c></row><row><c t='b'><v>1</v></c></row>",
                """
                <row r='1'><c r='B1' t='inlineStr'><is><t>Rents</t></is></c></row>
                <row r='3'><c r='B3' t='s'><v>0</v></c><c t='str'><v>since</v></c><c t='str'><v>rent</v></c></row>
                <row r='4'><c r='B4' t='s'><v>1</v></c><c s='1'><v>44269</v></c><c><f>1+1</f><v>1.125</v></c></row>
                <row r='5'><c r='C5' s='1'><v>43831</v></c><c t='e'><v>#N/A</v></c></row>""");
        assertThat(rows("rents.xlsx"))
                .containsExactly(
                        "{\"city\":\"Köln\",\"since\":\"2021-03-14\",\"rent\":1.125}", "{\"since\":\"2020-01-01\"}");
        assertThat(Sources.rows(session, file, "data.options = [\"sheet=Notes\"]"))
                .containsExactly("{\"note\":true}");
    }

    @Test
    void aStrictWorkbookHasDurationsEscapesAndEarlyDates() throws IOException {
        Path file = workbook("http://purl.oclc.org/ooxml/officeDocument/relationships", "", """
                <row><c t='s'><v>0</v></c><c t='str'><v>waited</v></c><c t='str'><v>since</v></c></row>
                <row><c t='inlineStr'><v>7</v><is><t>Ky_x014D_to_x000D_</t><rPh sb='0' eb='1'><t>x</t></rPh></is></c>
                <c s='2'><v>1.25</v></c><c s='1'><v>1</v></c></row>
                <row><c t='s'><v>1</v></c><c s='2'><v>-0.25</v></c><c t='d'><v>2020-01-01</v></c></row>""");
        assertThat(rows("rents.xlsx"))
                .containsExactly(
                        "{\"city\":\"Kyōto\",\"waited\":1.25,\"since\":\"1900-01-01\"}",
                        "{\"city\":\"Köln\",\"waited\":-0.25,\"since\":\"2020-01-01\"}");
        assertThat(Sources.rows(session, file, Quirk.RAW_WORKBOOK_VALUES).get(0))
                .contains("Ky_x014D_to", "1899-12-31T06:00:00");
    }
}
