package org.quorumsgd.backend.python;

import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.NamedMeans;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.platform.disk.FileVector;

/**
 * The format of the messages to and from a worker, whose other half is {@code channel.py}. A message is one line of JSON. An array of
 * floats or bytes stands in it as {@code {"floats": n}} or {@code {"bytes": n}}, and its values follow the line in native byte order.
 * A {@link FileVector} stands in it as {@code {"file": path, "length": n}}.
 */
final class Messages {
    static final ObjectMapper JSON = JsonMapper.builder()
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
            .disable(JsonWriteFeature.WRITE_NAN_AS_STRINGS)
            .build();

    private static final int CHUNK_FLOATS = 1 << 16;

    private final DataInputStream in;
    private final OutputStream out;
    private final ByteBuffer chunk =
            ByteBuffer.allocate(Float.BYTES * CHUNK_FLOATS).order(ByteOrder.nativeOrder());

    Messages(InputStream in, OutputStream out) {
        this.in = new DataInputStream(in);
        this.out = out;
    }

    /** Writes {@code [function, answered, arguments...]}, and flushes if an answer is awaited. */
    void write(String function, boolean answered, @Nullable Object... arguments) throws IOException {
        List<@Nullable Object> line = new ArrayList<>(List.of(function, answered));
        for (Object argument : arguments) {
            line.add(
                    argument instanceof FileVector file
                            ? Map.of("file", file.path().toString(), "length", file.length())
                            : argument instanceof float[] floats
                                    ? Map.of("floats", floats.length)
                                    : argument instanceof byte[] bytes ? Map.of("bytes", bytes.length) : argument);
        }
        out.write(JSON.writeValueAsBytes(line));
        out.write('\n');
        for (Object argument : arguments) {
            if (argument instanceof float[] floats) {
                write(floats);
            } else if (argument instanceof byte[] bytes) {
                out.write(bytes);
            }
        }
        if (answered) {
            out.flush();
        }
    }

    void flush() throws IOException {
        out.flush();
    }

    private void write(float[] values) throws IOException {
        for (int begin = 0; begin < values.length; begin += CHUNK_FLOATS) {
            int length = Math.min(CHUNK_FLOATS, values.length - begin);
            chunk.asFloatBuffer().put(values, begin, length);
            out.write(chunk.array(), 0, Float.BYTES * length);
        }
    }

    /**
     * Reads an answer.
     *
     * @throws PythonException if the user's code has raised one
     * @throws InvalidInputException if the worker rejects the model
     */
    <T> T read(Class<T> type) throws IOException {
        JsonNode answer = JSON.readTree(line());
        if (answer.has("traceback")) {
            throw new PythonException(answer.get("traceback").asText());
        }
        if (answer.has("invalid")) {
            throw InvalidInputException.of(answer.get("invalid").asText());
        }
        if (answer.has("floats")) {
            return type.cast(floats(answer.get("floats").asInt()));
        }
        if (answer.has("bytes")) {
            byte[] bytes = new byte[answer.get("bytes").asInt()];
            in.readFully(bytes);
            return type.cast(bytes);
        }
        return JSON.treeToValue(answer.get("value"), type);
    }

    /** Reads the answer of {@code notes.py}. */
    static NamedMeans means(JsonNode answer) {
        Map<String, double[]> sums = new HashMap<>();
        answer.fieldNames()
                .forEachRemaining(name -> sums.put(name, new double[] {
                    answer.get(name).get(0).asDouble(), answer.get(name).get(1).asDouble()
                }));
        return NamedMeans.of(sums);
    }

    private float[] floats(int count) throws IOException {
        float[] values = new float[count];
        for (int begin = 0; begin < count; begin += CHUNK_FLOATS) {
            int length = Math.min(CHUNK_FLOATS, count - begin);
            in.readFully(chunk.array(), 0, Float.BYTES * length);
            chunk.asFloatBuffer().get(values, begin, length);
        }
        return values;
    }

    String line() throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int next = in.readUnsignedByte(); next != '\n'; next = in.readUnsignedByte()) {
            line.write(next);
        }
        return line.toString(StandardCharsets.UTF_8);
    }
}
