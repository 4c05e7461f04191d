package org.quorumsgd.run;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;

/**
 * Named float32 and int64 arrays in the safetensors format: the header's length as an unsigned little-endian number of 8 bytes; the header, a
 * JSON object from name to {@code dtype}, {@code shape} and {@code data_offsets}, begin and end in bytes from the end of the header,
 * with a map of strings named {@code __metadata__} and spaces behind it up to a multiple of 8 bytes; then the numbers, little-endian,
 * in C order, without gaps. Source: huggingface/safetensors, README, "Format".
 */
public final class Safetensors {
    private static final String METADATA = "__metadata__";
    private static final int ALIGNMENT = 8;
    /** As the format's own library has it. */
    private static final int LONGEST_HEADER = 100_000_000;

    /**
     * One array; what it holds are the next numbers of the vector that is written.
     *
     * @param shape extents, the last varies fastest; none for a single number
     */
    public record Tensor(String name, List<Integer> shape) implements Serializable {
        public Tensor {
            shape = List.copyOf(shape);
            if (shape.stream().anyMatch(extent -> extent < 1)) {
                throw new IllegalArgumentException(
                        "Invalid shape of " + name + ": " + shape + " (expected each extent at least 1)");
            }
        }

        /** How many numbers it has. */
        public long length() {
            return shape.stream().mapToLong(Integer::longValue).reduce(1, Math::multiplyExact);
        }
    }

    private Safetensors() {}

    /**
     * Writes the vector as the tensors that it consists of, one after another; neither flushes nor closes.
     *
     * @throws IllegalArgumentException unless each name is there once and the tensors are as long as the vector
     */
    public static void write(OutputStream out, List<Tensor> tensors, Map<String, String> metadata, float[] vector)
            throws IOException {
        write(out, tensors, metadata, List.of(vector));
    }

    /** Does the same for a vector in several parts. */
    public static void write(OutputStream out, List<Tensor> tensors, Map<String, String> metadata, List<float[]> parts)
            throws IOException {
        begin(
                out,
                tensors,
                metadata,
                parts.stream().mapToLong(part -> part.length).sum());
        for (float[] each : parts) {
            Npy.append(out, each);
        }
    }

    /** Writes the header; {@link Npy#append} calls with so many numbers in all have to follow. */
    public static void begin(OutputStream out, List<Tensor> tensors, Map<String, String> metadata, long numbers)
            throws IOException {
        begin(out, Map.of(), tensors, metadata, numbers);
    }

    /** Does the same, and writes some tensors of integers. They come first, where their bytes are aligned. */
    public static void begin(
            OutputStream out,
            Map<Tensor, long[]> integers,
            List<Tensor> tensors,
            Map<String, String> metadata,
            long numbers)
            throws IOException {
        byte[] json = Json.compact(header(integers.keySet(), tensors, metadata, numbers));
        byte[] header = Arrays.copyOf(json, (json.length + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT);
        Arrays.fill(header, json.length, header.length, (byte) ' ');
        ByteBuffer length = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        out.write(length.putLong(header.length).array());
        out.write(header);
        for (long[] values : integers.values()) {
            ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES * values.length).order(ByteOrder.LITTLE_ENDIAN);
            bytes.asLongBuffer().put(values);
            out.write(bytes.array());
        }
    }

    /**
     * The strings that a file tells of itself; reads up to the end of the header.
     *
     * @param file the name that error messages give
     * @throws InvalidInputException when the header is not whole, or none
     */
    public static Map<String, String> metadata(String file, InputStream in) throws IOException {
        Map<String, String> strings = new LinkedHashMap<>();
        readHeader(file, in)
                .path(METADATA)
                .fields()
                .forEachRemaining(
                        entry -> strings.put(entry.getKey(), entry.getValue().asText()));
        return strings;
    }

    /**
     * Reads a file that holds exactly these float32 tensors, in any order.
     *
     * @param file the name that error messages give
     * @return the numbers of each tensor by its name
     * @throws InvalidInputException if the file has other tensors or is incomplete
     */
    public static Map<String, float[]> read(String file, InputStream in, List<Tensor> tensors) throws IOException {
        Map<String, float[]> values = new LinkedHashMap<>();
        read(file, in, tensors, Integer.MAX_VALUE, (tensor, begin, all) -> values.put(tensor.name(), all), null);
        return values;
    }

    /** Takes the numbers of a tensor from an index on. */
    @FunctionalInterface
    public interface Pieces {
        void take(Tensor tensor, int begin, float[] values);
    }

    /** Reads such a file in pieces of at most so many numbers. Unless {@code integers} is null, it takes the tensors that are int64. */
    public static void read(
            String file,
            InputStream in,
            List<Tensor> tensors,
            int pieceLength,
            Pieces pieces,
            @Nullable BiConsumer<Tensor, long[]> integers)
            throws IOException {
        JsonNode header = readHeader(file, in);
        for (Tensor tensor : tensors) {
            JsonNode entry = header.path(tensor.name());
            String found =
                    entry.isMissingNode() ? "missing" : entry.path("dtype").asText() + " " + entry.path("shape");
            String expected = "F32 " + tensor.shape().toString().replace(" ", "");
            if (!(integers == null ? found : found.replace("I64", "F32")).equals(expected)) {
                throw InvalidInputException.of("Invalid tensor " + tensor.name() + " in " + file + ": " + found
                        + " (expected " + expected + ")");
            }
        }
        ToLongFunction<Tensor> begin = tensor ->
                header.path(tensor.name()).path("data_offsets").path(0).asLong(-1);

        long position = 0;
        for (Tensor tensor :
                tensors.stream().sorted(Comparator.comparingLong(begin)).toList()) {
            if (begin.applyAsLong(tensor) != position) {
                throw InvalidInputException.of("Invalid offset of " + tensor.name() + " in " + file + ": "
                        + begin.applyAsLong(tensor) + " (expected " + position + ", with no other tensors in between)");
            }
            if (integers != null
                    && header.path(tensor.name()).path("dtype").asText().equals("I64")) {
                long[] values = new long[Math.toIntExact(tensor.length())];
                byte[] bytes = in.readNBytes(Long.BYTES * values.length);
                if (bytes.length < Long.BYTES * values.length) {
                    throw InvalidInputException.of(
                            "Invalid " + file + ": it ends in " + tensor.name() + " (expected the whole tensor)");
                }
                ByteBuffer.wrap(bytes)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .asLongBuffer()
                        .get(values);
                integers.accept(tensor, values);
                position += bytes.length;
                continue;
            }
            for (long done = 0; done < tensor.length(); done += pieceLength) {
                pieces.take(tensor, Math.toIntExact(done), Npy.readFloats(file, in, (int)
                        Math.min(pieceLength, tensor.length() - done)));
            }
            position += Float.BYTES * tensor.length();
        }
        if (in.read() >= 0) {
            throw InvalidInputException.of("Invalid " + file + ": more than " + position
                    + " bytes of data (expected the model's tensors alone)");
        }
    }

    private static JsonNode readHeader(String file, InputStream in) throws IOException {
        byte[] prefix = in.readNBytes(Long.BYTES);
        long length = prefix.length < Long.BYTES
                ? -1
                : ByteBuffer.wrap(prefix).order(ByteOrder.LITTLE_ENDIAN).getLong();
        if (length < 0 || length > LONGEST_HEADER) {
            throw InvalidInputException.of("Invalid " + file + ": a header of " + length
                    + " bytes (expected a safetensors file, with at most " + LONGEST_HEADER + ")");
        }
        return Json.read(file, in.readNBytes((int) length), ObjectNode.class);
    }

    private static Map<String, Object> header(
            Set<Tensor> integers, List<Tensor> tensors, Map<String, String> metadata, long length) {
        Map<String, Object> header = new LinkedHashMap<>();
        header.put(METADATA, metadata);
        long begin = 0;
        for (Tensor tensor : Stream.concat(integers.stream(), tensors.stream()).toList()) {
            long end = begin + (integers.contains(tensor) ? Long.BYTES : Float.BYTES) * tensor.length();
            Map<String, Object> entry = new LinkedHashMap<>();
            entry.put("dtype", integers.contains(tensor) ? "I64" : "F32");
            entry.put("shape", tensor.shape());
            entry.put("data_offsets", List.of(begin, end));
            if (header.put(tensor.name(), entry) != null) {
                throw new IllegalArgumentException("Invalid tensor name: " + tensor.name() + " (expected it once)");
            }
            begin = end;
        }
        long floats = tensors.stream().mapToLong(Tensor::length).sum();
        if (floats != length) {
            throw new IllegalArgumentException(
                    "Invalid tensors: " + floats + " numbers (expected " + length + ", the vector's length)");
        }
        return header;
    }
}
