package org.quorumsgd.predict;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.sql.Time;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.model.features.Column;
import org.quorumsgd.model.features.Transform;
import org.quorumsgd.values.ColumnReading;
import org.quorumsgd.values.ColumnType;
import org.quorumsgd.values.WrittenForm;

/** The Python loader is tested with the same file. */
final class WrittenValuesTest {
    @ParameterizedTest
    @CsvFileSource(resources = "/written-values.csv", delimiter = '|')
    void aTextHasItsValue(ColumnType type, WrittenForm form, String text, String expected) {
        Column.Kind kind =
                type == ColumnType.DATE || type == ColumnType.TIMESTAMP ? Column.Kind.DATE : Column.Kind.NUMBER;
        ColumnReading reading =
                ColumnReading.of("x", type, form).withMissing(List.of("-999")).forUnseenRows(false);
        JavaColumn column = new JavaColumn(
                Column.of("x", kind, 1, new Transform.Bins(List.of())), false, reading, ZoneOffset.ofHours(6));

        assertThat(reading.isUnreadable(text, ZoneOffset.UTC)).isEqualTo(expected.equals("invalid"));
        switch (expected) {
            case "invalid" ->
                assertThatThrownBy(() -> column.convert(text))
                        .isInstanceOf(InvalidInputException.class)
                        .hasMessageContainingAll("column x", text);
            case "missing" -> assertThat(column.convert(text)).isNull();
            default -> assertThat(column.convert(text)).isEqualTo(Double.valueOf(expected));
        }
    }

    @ParameterizedTest
    @CsvFileSource(resources = "/written-structs.csv", delimiter = '|')
    void aFieldHasItsValue(String json, String expected) throws IOException {
        Object user = new ObjectMapper().readValue(json, Object.class);

        assertThat(JavaRow.find(Collections.singletonMap("user", user), "user.home.x", false))
                .isEqualTo(expected.equals("missing") ? null : Double.valueOf(expected));
    }

    @ParameterizedTest
    @CsvFileSource(resources = "/unknown-fields.csv", delimiter = '|')
    void aStructNeedsAKnownFieldInSomeRow(String json, String expected) throws IOException {
        List<?> users = new ObjectMapper().readValue(json, List.class);
        var rows = users.stream()
                .map(user -> Collections.<String, Object>singletonMap("user", user))
                .toList();
        List<String> used = List.of("user.home.x", "user.age");
        List<String> fields = List.of(
                "user.age", "user.id", "user.home", "user.home.x", "user.home.zip", "user.meta", "user.meta.source");

        assertThat(catchThrowable(() -> new KnownFields(used, List.of()).check(rows)))
                .as("a run of 0.5.0")
                .isNull();
        Throwable thrown = catchThrowable(() -> new KnownFields(used, fields).check(rows));

        if (expected.equals("accepted")) {
            assertThat(thrown).isNull();
        } else {
            assertThat(thrown)
                    .isInstanceOf(InvalidInputException.class)
                    .hasMessageStartingWith("Invalid value of " + expected);
        }
    }

    @Test
    void aTimeOfDayMayBeOneOfJava() {
        JavaColumn column = new JavaColumn(
                Column.of("x", Column.Kind.NUMBER, 1, new Transform.Bins(List.of())),
                false,
                ColumnReading.of("x", ColumnType.NUMBER, WrittenForm.TIME_OF_DAY),
                ZoneOffset.ofHours(6));

        assertThat(column.convert(LocalTime.of(18, 0))).isEqualTo(0.75);
        assertThat(column.convert(LocalTime.of(18, 0, 0, 500))).isEqualTo(0.75);
        assertThat(column.convert(Time.valueOf("06:00:00"))).isEqualTo(0.25);
    }
}
