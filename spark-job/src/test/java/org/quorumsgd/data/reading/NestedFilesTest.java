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
import java.util.stream.Stream;
import org.apache.spark.sql.SparkSession;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Quirk;

/** Structs, lists and maps whose rows or files disagree. */
@Tag("slow")
final class NestedFilesTest {
    private static final String GEO_JSON = """
            {"features": [
              {"type": "Feature", "properties": {"rent": 1.5},
               "geometry": {"type": "Point", "coordinates": [4.8, 45.7]}},
              {"type": "Feature", "properties": {"rent": 2.5}, "geometry": null}
            ], "type": "FeatureCollection"}
            """;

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

    private List<String> rows(Path path, String settings) {
        return Sources.json(new TableOpener(Sources.configuration(path, settings))
                        .open(session)
                        .select("c"))
                .stream()
                .map(row -> row.replaceFirst("^\\{(\"c\":)?(.*)}$", "$2").replace('"', '\''))
                .toList();
    }

    private Path json(String values) throws IOException {
        return Files.write(
                directory.resolve("rows.jsonl"),
                Stream.of(values.split(" "))
                        .map(value -> "{\"c\": " + value.replace('\'', '"') + "}")
                        .toList());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "{'a':1} [] {'a':2}           | {'a':1};;{'a':2}         |",
                "{'a':1} {'a':2} 'none'       | {'a':1};{'a':2};         | Field c is read as an object, but is a single value in 1 rows",
                "{'a':{'b':1}} {'a':[]}       | {'a':{'b':1}};{}         |",
                "{'W':1} {'w':2} {'w':3}      | {'w':1};{'w':2};{'w':3}  | The fields W and w are read as one, c.w",
                "{'W':1} {'w':2} {'w':null,'W':3} {'w':4,'W':5} {'w':6} | {'w':1};{'w':2};{'w':3};{'w':4};{'w':6} | has both",
                "[1.5,NaN] 2.5                | [1.5,'NaN'];[2.5]        | these are lists of one element",
                "['x','y'] 'z' {}             | ['x','y'];['z'];[]       | these are lists of one element",
                "{'t':[1,2]} {'t':3}          | {'t':[1,2]};{'t':[3]}    | Field c.t is read as a list",
                "1.5 [] 2.5                   | 1.5;;2.5                 |",
                "'[1]' 'x'                    | '[1]';'x'                |"
            })
    void anOddRowIsReadLikeTheOthers(String values, String expected, @Nullable String note) throws IOException {
        Path file = json(values);

        assertThat(rows(file, "")).containsExactly(expected.split(";", -1));
        String notes = String.join("\n", Sources.notes(session, file, ""));
        assertThat(note == null ? notes.isEmpty() : notes.contains(note))
                .as(notes)
                .isTrue();
    }

    @Test
    void anArrayOfRowsInPartitionsIsRewrittenTooAndAMalformedRowIsReported() throws IOException {
        Path day = Files.createDirectories(directory.resolve("days/day=7"));
        Files.writeString(day.resolve("rows.json"), "[{\"c\": {\"a\": 1}},\n {\"c\": []}]");
        Path broken = Files.writeString(directory.resolve("broken.jsonl"), "{\"c\": [1]}\n{\"c\": 2}\n{\"c\": \n");

        assertThat(Sources.rows(session, directory.resolve("days"), ""))
                .containsExactly("{\"c\":{\"a\":1},\"day\":7,\"c.a\":1}", "{\"day\":7}");
        assertThatThrownBy(() -> rows(broken, "")).isInstanceOf(InvalidInputException.class);
        assertThat(rows(broken, "data.options = [\"mode=DROPMALFORMED\"]")).containsExactly("[1]", "[2]");
    }

    @Test
    void theFeaturesOfGeoJsonAreRows() throws IOException {
        Path maps = Files.createDirectories(directory.resolve("maps"));
        Path line = Files.writeString(directory.resolve("line.json"), GEO_JSON.replace("\n", ""));
        Files.writeString(maps.resolve("lines.geojson"), GEO_JSON);

        for (Path path : List.of(maps, line)) {
            assertThat(Sources.json(new TableOpener(Sources.configuration(path, ""))
                            .open(session)
                            .select("`properties.rent`", "`geometry.coordinates`")))
                    .containsExactly(
                            "{\"properties.rent\":1.5,\"geometry.coordinates\":[4.8,45.7]}",
                            "{\"properties.rent\":2.5}");
        }
        assertThat(Sources.rows(session, line, Quirk.GEOJSON_AS_ONE_ROW)).hasSize(1);
        Files.writeString(maps.resolve("rows.jsonl"), "{\"c\": 1}");
        assertThat(Sources.rows(session, maps, "")).containsExactly("{\"c\":1}");
    }

    @Test
    void otherJsonThatSpansLinesIsRefusedForItsCause() throws IOException {
        Path object = Files.writeString(directory.resolve("object.json"), "{\n \"c\": 1\n}\n");
        Path twice = Files.writeString(directory.resolve("twice.geojson"), GEO_JSON + GEO_JSON);

        assertThatThrownBy(() -> rows(object, ""))
                .isInstanceOf(InvalidInputException.class)
                .hasMessageContaining("object.json: a JSON object that spans lines (");
        assertThat(rows(object, "data.options = [\"multiLine=true\"]")).containsExactly("1");
        Path mixed = Files.createDirectories(directory.resolve("mixed"));
        Files.writeString(mixed.resolve("a.json"), "[{\"c\": 2},\n {\"c\": 3}]");
        Files.copy(object, mixed.resolve("b.json"));
        assertThat(rows(mixed, "")).containsExactlyInAnyOrder("1", "2", "3");
        assertThatThrownBy(() -> rows(twice, ""))
                .isInstanceOf(InvalidInputException.class)
                .hasMessageContaining("twice.geojson: malformed or further JSON in line 6 (");
    }

    @Test
    void aTornLineIsReportedAmongOddRows() throws IOException {
        Path torn = Files.writeString(directory.resolve("torn.jsonl"), "{\"c\": [1]}\n{\"c\": 2}\n\"c\": 3}\n");

        assertThatThrownBy(() -> rows(torn, "")).isInstanceOf(InvalidInputException.class);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "false | {'a':1} {'a':2} | {'a':3} ['x']     | {'c':{'a':3}};{}",
                "false | 1.5 2.5         | 3.5 [4.5]         | {'c':3.5};{'c':4.5}",
                "false | 'x' 'y' []      | 'x' ['y'] []      | {'c':'x'};{'c':'y'};{}",
                "true  | {'a':1} {'a':2} | {'a':3} []        | {'c':{'a':3}};{}",
                "true  | 'x' 'y' []      | 'x' []            | {'c':'x'};{'c':'[]'}"
            })
    void newRowsKeepTheShapeOfTraining(boolean isRaw, String training, String later, String expected)
            throws IOException {
        Set<Quirk> quirks = isRaw ? Set.of(Quirk.RAW_NESTED_VALUES) : Set.of();
        TableOpener opener = Sources.opener(json(training), quirks);
        opener.open(session);

        OpenedTable table = new NewRows("--data", json(later).toString(), Optional.of("json"), Map.of())
                .open(session, Optional.of(opener.reading()), quirks);

        assertThat(Sources.json(table.raw().select("c")))
                .containsExactly(expected.replace('\'', '"').split(";"));
    }

    @Test
    void rawNestedValuesOfSeveralShapesAreTexts() throws IOException {
        assertThat(Sources.json(Sources.opener(json("['x'] 'z'"), Set.of(Quirk.RAW_NESTED_VALUES))
                        .open(session)
                        .select("c")))
                .containsExactly("{\"c\":\"[\\\"x\\\"]\"}", "{\"c\":\"z\"}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "named_struct('a', 1)            | named_struct('A', 2.5d, 'b', 'x') | {'a':1.0};{'a':2.5,'b':'x'}",
                "array('x')                      | cast(array() as array<int>)       | ['x'];[]",
                "map('k', 1)                     | map('k', 2.5d)                    | {'k':1.0};{'k':2.5}",
                "named_struct('s', int(null))    | named_struct('s', array(1))       | {};{'s':[1]}",
                "array(named_struct('a', 1))     | array(named_struct('b', 2))       | [{'a':1}];[{'b':2}]"
            })
    void parquetFilesMayDifferInsideAColumn(String one, String other, String expected) {
        session.sql("SELECT " + one + " c")
                .write()
                .parquet(directory.resolve("part=1").toString());
        session.sql("SELECT " + other + " c")
                .write()
                .parquet(directory.resolve("part=2").toString());

        assertThat(rows(directory, "")).containsExactly(expected.split(";"));
    }
}
