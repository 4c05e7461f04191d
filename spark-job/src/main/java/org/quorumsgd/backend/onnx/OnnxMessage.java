package org.quorumsgd.backend.onnx;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * A message of {@code onnx.proto} in the <a href="https://protobuf.dev/programming-guides/encoding/">encoding of Protocol Buffers</a>.
 * Fields are written in the order in which they are added. Writing them here keeps a second version of that library out of Spark's
 * class path, and arrays of weights are streamed instead of being copied into the message.
 */
final class OnnxMessage {
    private static final int VARINT = 0;
    private static final int DELIMITED = 2;
    private static final int FIXED_32 = 5;
    private static final int FLOATS_PER_WRITE = 16_384;

    private interface Part {
        void writeTo(OutputStream out) throws IOException;
    }

    private final List<Part> parts = new ArrayList<>();
    private long size;

    OnnxMessage integer(int field, long value) {
        return varints(field << 3 | VARINT, value);
    }

    /** Adds a packed repeated field, unless it is empty. */
    OnnxMessage integers(int field, long... values) {
        return values.length == 0 ? this : message(field, new OnnxMessage().varints(values));
    }

    OnnxMessage number(int field, float value) {
        return varints(field << 3 | FIXED_32)
                .add(littleEndian(Float.BYTES).putFloat(value).array());
    }

    OnnxMessage text(int field, String value) {
        return bytes(field, value.getBytes(StandardCharsets.UTF_8));
    }

    /** Adds values as little-endian bytes. */
    OnnxMessage raw(int field, long[] values) {
        ByteBuffer raw = littleEndian(Long.BYTES * values.length);
        raw.asLongBuffer().put(values);
        return bytes(field, raw.array());
    }

    /** Adds values as little-endian bytes. The array must not change until the message has been written. */
    OnnxMessage raw(int field, float[] values) {
        long length = (long) Float.BYTES * values.length;
        return varints(field << 3 | DELIMITED, length).add(length, out -> {
            ByteBuffer raw = littleEndian(Float.BYTES * Math.min(FLOATS_PER_WRITE, values.length));
            for (int from = 0; from < values.length; from += FLOATS_PER_WRITE) {
                int count = Math.min(FLOATS_PER_WRITE, values.length - from);
                raw.asFloatBuffer().put(values, from, count);
                out.write(raw.array(), 0, Float.BYTES * count);
            }
        });
    }

    /** Adds a message, which must be complete. */
    OnnxMessage message(int field, OnnxMessage value) {
        return varints(field << 3 | DELIMITED, value.size).add(value.size, value::writeTo);
    }

    OnnxMessage messages(int field, List<OnnxMessage> values) {
        values.forEach(value -> message(field, value));
        return this;
    }

    /** Returns the length of the encoded message in bytes. */
    long size() {
        return size;
    }

    void writeTo(OutputStream out) throws IOException {
        for (Part part : parts) {
            part.writeTo(out);
        }
    }

    private OnnxMessage bytes(int field, byte[] value) {
        return varints(field << 3 | DELIMITED, value.length).add(value);
    }

    /** A varint has seven bits in each byte, the lowest first. The eighth bit says that another byte follows. */
    private OnnxMessage varints(long... values) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (long value : values) {
            long rest = value;
            for (; rest >>> 7 != 0; rest >>>= 7) {
                out.write((int) rest | 0x80);
            }
            out.write((int) rest);
        }
        return add(out.toByteArray());
    }

    private OnnxMessage add(byte[] bytes) {
        return add(bytes.length, out -> out.write(bytes));
    }

    private OnnxMessage add(long length, Part part) {
        size += length;
        parts.add(part);
        return this;
    }

    private static ByteBuffer littleEndian(int bytes) {
        return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }
}
