package org.quorumsgd.data.reading;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.quorumsgd.data.ComposedText;

/**
 * A source as it came, before its texts are converted.
 *
 * @param rows opens the rows in any session without looking at the files again
 * @param surveys the surveys of those columns of text that may hold something else
 * @param separator the separator of a CSV file; empty for other sources
 * @param notes what the user should know about the reading, one line each
 * @param omitsNulls whether a column without values may be absent, as in JSON
 * @param placeOfValue says where a text first stands, to follow it in a message; it may say nothing
 */
record RawTable(
        Function<SparkSession, Dataset<Row>> rows,
        Typing typing,
        Map<String, ColumnSurvey> surveys,
        String separator,
        boolean header,
        List<String> notes,
        boolean omitsNulls,
        UnaryOperator<String> placeOfValue) {

    RawTable(
            Function<SparkSession, Dataset<Row>> rows,
            Typing typing,
            Map<String, ColumnSurvey> surveys,
            String separator,
            boolean header,
            List<String> notes) {
        this(rows, typing, surveys, separator, header, notes, false, value -> "");
    }

    /** How far the source's own types can be trusted. */
    enum Typing {
        /** Everything is text, as in CSV. */
        UNTYPED,
        /** There are no dates, and one stray text turns a column of numbers into text, as in JSON. */
        LOOSE,
        /** A column of text is text, unless all of its values are dates. */
        TYPED
    }

    static RawTable of(Function<SparkSession, Dataset<Row>> rows, Typing typing, List<String> notes) {
        return new RawTable(rows, typing, Map.of(), "", true, notes);
    }

    RawTable withSurveys(Map<String, ColumnSurvey> found) {
        return new RawTable(rows, typing, found, separator, header, notes, omitsNulls, placeOfValue);
    }

    /** Returns the table with other names for some columns, by their present ones. */
    RawTable renamed(Map<String, String> names) {
        Map<String, ColumnSurvey> moved = new LinkedHashMap<>();
        surveys.forEach((name, survey) -> moved.put(names.getOrDefault(name, name), survey));
        Function<SparkSession, Dataset<Row>> others = rows.andThen(table -> table.toDF(Stream.of(table.columns())
                .map(name -> names.getOrDefault(ComposedText.of(name), name))
                .toArray(String[]::new)));
        return new RawTable(others, typing, moved, separator, header, notes, omitsNulls, placeOfValue);
    }

    RawTable withNote(String note) {
        List<String> all = Stream.concat(Stream.of(note), notes.stream()).toList();
        return new RawTable(rows, typing, surveys, separator, header, all, omitsNulls, placeOfValue);
    }
}
