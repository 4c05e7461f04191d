package org.quorumsgd.report;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.run.Column;
import org.quorumsgd.run.Manifest;
import org.quorumsgd.run.Row;

/** What the page's script reads, in the shape in which the tab's server sends it. Numbers are short; null is not measured or not finite. */
public final class PageJson {
    private static final JsonMapper MAPPER = JsonMapper.builder()
            .addModule(new SimpleModule()
                    .addSerializer(Double.class, new FiniteOrNull<>())
                    .addSerializer(Float.class, new FiniteOrNull<>()))
            .build();

    /** JSON has no infinity, and the script computes with what it reads: text would end it. */
    private static final class FiniteOrNull<N extends Number> extends JsonSerializer<N> {
        @Override
        public void serialize(N value, JsonGenerator json, SerializerProvider serializers) throws IOException {
            if (!Double.isFinite(value.doubleValue())) {
                json.writeNull();
            } else if (value instanceof Float single) {
                json.writeNumber(single);
            } else {
                json.writeNumber(value.doubleValue());
            }
        }
    }

    private PageJson() {}

    /** JSON that may stand inside a script element: nothing in it can end the element or begin a comment. */
    static String text(Object value) {
        try {
            return MAPPER.writeValueAsString(value).replace("<", "\\u003c");
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A run without its rounds. */
    static Map<String, @Nullable Object> head(
            RunFacts facts, long plannedRounds, long logged, ToDoubleFunction<Column> latest, List<Column> measures) {
        Manifest manifest = facts.manifest();
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("id", facts.id());
        json.put("name", manifest.name());
        json.put("algorithm", facts.algorithm());
        json.put("agents", manifest.agents());
        json.put("parameters", manifest.parameters());
        json.put("rounds", plannedRounds);
        json.put("status", facts.status());
        json.put("failure", Objects.requireNonNullElse(facts.failure(), ""));
        json.put("startMillis", manifest.start().toEpochMilli());
        json.put("endMillis", manifest.end() == null ? 0 : manifest.end().toEpochMilli());
        json.put("logged", logged);
        Map<String, @Nullable Object> newest = new LinkedHashMap<>();
        for (Column measure : measures) {
            double value = latest.applyAsDouble(measure);
            if (!Double.isNaN(value)) {
                newest.put(measure.name(), number(measure, value));
            }
        }
        json.put("latest", newest);
        return json;
    }

    /** One array a measure; a measure that no row has is left out. */
    static Map<String, Object> columns(List<Row> rows, List<Column> measures) {
        Map<String, Object> json = new LinkedHashMap<>();
        for (Column measure : measures) {
            if (rows.stream().anyMatch(row -> row.isMeasured(measure))) {
                List<@Nullable Object> values = new ArrayList<>();
                rows.forEach(row -> values.add(number(measure, row.number(measure))));
                json.put(measure.name(), values);
            }
        }
        return json;
    }

    static @Nullable Object number(Column column, double value) {
        if (column.type() == Column.Type.LONG && Double.isFinite(value)) {
            return (long) value;
        }
        return number(value);
    }

    /** Single precision, as far as its range goes: a run that diverges leaves it. */
    public static @Nullable Number number(double value) {
        if (!Double.isFinite(value)) {
            return null;
        }
        float single = (float) value;
        return Float.isFinite(single) && (single != 0 || value == 0) ? (Number) single : (Number) value;
    }

    /** Three digits, enough for a colour or a band. */
    static @Nullable Number rough(double value) {
        return Double.isFinite(value) ? number(Double.parseDouble(String.format(Locale.ROOT, "%.3g", value))) : null;
    }
}
