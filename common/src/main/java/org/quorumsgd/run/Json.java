package org.quorumsgd.run;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.deser.std.FromStringDeserializer;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.migration.StoredFile;

/**
 * One mapper for the run's JSON files, which have the names of records' components in snake case. A component with
 * {@code @JsonProperty} may be missing in a file, any other is required. Non-finite numbers are written as the strings NaN, Infinity and
 * -Infinity.
 */
public final class Json {
    /** Jackson as it comes, for JSON that is not a run's record. It is shared, so nobody configures it. */
    public static final ObjectMapper PLAIN = new ObjectMapper();

    private static final JsonMapper MAPPER = JsonMapper.builder()
            .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
            .annotationIntrospector(new RequiredUnlessMarked())
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
            .disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET)
            .addModule(new SimpleModule("instants")
                    .addSerializer(Instant.class, ToStringSerializer.instance)
                    .addDeserializer(Instant.class, new InstantFromString()))
            .build();

    /** Line feeds on every system, so that equal runs write equal bytes. */
    private static final ObjectWriter PRETTY =
            MAPPER.writer(new DefaultPrettyPrinter().withObjectIndenter(new DefaultIndenter("  ", "\n")));

    private Json() {}

    public static byte[] pretty(Object value) {
        try {
            return (PRETTY.writeValueAsString(value) + "\n").getBytes(StandardCharsets.UTF_8);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** On one line, without a line feed. */
    static byte[] compact(Object value) {
        try {
            return MAPPER.writeValueAsBytes(value);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The values of a record by the names that its file has for them. */
    static Map<String, @Nullable Object> properties(Object record) {
        return MAPPER.convertValue(record, new TypeReference<>() {});
    }

    /** Reads a file of any version. */
    static <T> T read(String file, byte[] json, Class<T> type, StoredFile kind) {
        JsonNode tree;
        try {
            tree = MAPPER.readTree(json);
        } catch (IOException e) {
            return read(file, json, type); // which says what is wrong
        }
        return read(file, kind.migrate(file, tree) ? pretty(tree) : json, type);
    }

    public static <T> T read(String file, byte[] json, Class<T> type) {
        @Nullable T value;
        try {
            value = MAPPER.readValue(json, type);
        } catch (JsonProcessingException e) {
            String where =
                    e.getLocation() == null ? "" : "line " + e.getLocation().getLineNr() + ": ";
            String firstLine = e.getOriginalMessage().lines().findFirst().orElse("");
            throw invalid(file, where + firstLine, type);
        } catch (IOException e) { // characters of an encoding that they break
            throw invalid(file, String.valueOf(e.getMessage()), type);
        }
        if (value == null) {
            throw invalid(file, "null", type);
        }
        return value;
    }

    private static InvalidInputException invalid(String file, String what, Class<?> type) {
        return InvalidInputException.of(
                "Invalid " + file + ": " + what + " (expected the JSON of a " + type.getSimpleName() + ")");
    }

    private static final class RequiredUnlessMarked extends JacksonAnnotationIntrospector {
        private static final long serialVersionUID = 1L;

        @Override
        public Boolean hasRequiredMarker(AnnotatedMember member) {
            return !member.hasAnnotation(JsonProperty.class);
        }
    }

    private static final class InstantFromString extends FromStringDeserializer<Instant> {
        private static final long serialVersionUID = 1L;

        InstantFromString() {
            super(Instant.class);
        }

        @Override
        protected Instant _deserialize(String value, DeserializationContext context) throws IOException {
            try {
                return Instant.parse(value);
            } catch (DateTimeException e) {
                return (Instant) context.handleWeirdStringValue(Instant.class, value, "not an ISO-8601 time in UTC");
            }
        }
    }
}
