package org.quorumsgd.data.image;

import java.io.Serializable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.platform.io.DataFile;
import org.quorumsgd.platform.io.DataFingerprint;
import org.quorumsgd.platform.io.DataProblems;
import org.quorumsgd.platform.io.DigestedFile;
import org.quorumsgd.platform.io.RecordStream;

/**
 * The header of an IDX file: the magic number 0x0100 x type + number of dimensions, then each dimension, all as big-endian
 * 32-bit integers; the values follow, last dimension fastest.
 *
 * @param extents of all dimensions, the number of images or labels first
 * @param fingerprint of the file as it is stored
 */
record IdxFile(Type type, List<Integer> extents, DataFingerprint fingerprint) implements Serializable {
    /** How a value is stored, big-endian. */
    enum Type {
        UNSIGNED_BYTE(0x08, 1),
        SIGNED_BYTE(0x09, 1),
        SHORT(0x0b, 2),
        INTEGER(0x0c, 4),
        FLOAT(0x0d, 4),
        DOUBLE(0x0e, 8);

        private final int code;
        private final int bytes;

        Type(int code, int bytes) {
            this.code = code;
            this.bytes = bytes;
        }

        int bytes() {
            return bytes;
        }

        /** The value at an index of the buffer, counted in bytes. */
        double value(ByteBuffer buffer, int index) {
            return switch (this) {
                case UNSIGNED_BYTE -> buffer.get(index) & 0xff;
                case SIGNED_BYTE -> buffer.get(index);
                case SHORT -> buffer.getShort(index);
                case INTEGER -> buffer.getInt(index);
                case FLOAT -> buffer.getFloat(index);
                case DOUBLE -> buffer.getDouble(index);
            };
        }
    }

    /** Takes the bytes after the header, buffer by buffer, while the file is checked. */
    interface Body {
        void accept(IdxFile header, byte[] buffer, int length);
    }

    int count() {
        return extents.get(0);
    }

    int headerBytes() {
        return Integer.BYTES * (1 + extents.size());
    }

    /** Of one image or label. */
    int recordBytes() {
        return extents.stream().skip(1).reduce(type.bytes(), (a, b) -> a * b);
    }

    /**
     * Reads the whole file once and checks it against its header; nothing is allocated by what the header claims. Throws
     * {@link org.quorumsgd.config.InvalidInputException} with all problems.
     *
     * @param dimensions fewest, and of images one more with channels
     */
    static IdxFile read(DataFile file, int dimensions, Body body) {
        DataProblems problems = new DataProblems();
        byte[] buffer = new byte[1 << 16];
        DigestedFile digested = new DigestedFile(file);
        try (RecordStream in = new RecordStream(digested, 0, 1)) {
            String name = file.name();
            int headerBytes = Integer.BYTES * (1 + dimensions);
            int got = in.read(buffer, headerBytes);
            ByteBuffer header = ByteBuffer.wrap(buffer);
            int magic = header.getInt();
            Type type = type(magic >> 8);
            int found = magic & 0xff;
            boolean isExpected = type != null && (found == dimensions || dimensions == 3 && found == 4);
            if (got >= Integer.BYTES && !isExpected) {
                problems.invalid(
                        "magic number of " + name, hex(magic), hex((Type.UNSIGNED_BYTE.code << 8) + dimensions));
            } else if (got < headerBytes) {
                problems.invalid("length of " + name, got + " bytes", "a header of " + headerBytes + " bytes");
            }
            problems.throwIfAny();
            if (found > dimensions) {
                byte[] more = new byte[Integer.BYTES];
                in.read(more, more.length);
                header.put(headerBytes, more);
                headerBytes += Integer.BYTES;
            }
            List<Integer> extents = new ArrayList<>();
            for (int i = 0; i < found; i++) {
                extents.add(header.getInt());
            }
            check(name, extents, problems);
            problems.throwIfAny();
            if (type == null) {
                throw new IllegalStateException("no type and no problem");
            }
            IdxFile claimed = new IdxFile(type, List.copyOf(extents), new DataFingerprint(name, 0, ""));
            checkBody(in, name, claimed, buffer, body, problems);
            problems.throwIfAny();
            return new IdxFile(type, claimed.extents(), digested.fingerprint());
        }
    }

    private static @Nullable Type type(int code) {
        for (Type type : Type.values()) {
            if (type.code == code) {
                return type;
            }
        }
        return null;
    }

    private static void check(String name, List<Integer> extents, DataProblems problems) {
        if (extents.get(0) < 1) {
            problems.invalid("count in " + name, Integer.toUnsignedString(extents.get(0)), "1 to " + Integer.MAX_VALUE);
        }
        List<String> sides = extents.size() == 4 ? List.of("extent", "extent", "extent") : List.of("height", "width");
        for (int i = 1; i < extents.size(); i++) {
            int extent = extents.get(i);
            if (!ImageShape.isExtent(extent)) {
                problems.invalid(
                        sides.get(i - 1) + " in " + name,
                        Integer.toUnsignedString(extent),
                        "1 to " + ImageShape.LARGEST_EXTENT);
            }
        }
    }

    private static void checkBody(
            RecordStream in, String name, IdxFile header, byte[] buffer, Body body, DataProblems problems) {
        int headerBytes = header.headerBytes();
        long expected = header.extents().stream()
                .mapToLong(extent -> extent)
                .reduce(header.type().bytes(), (a, b) -> a * b);
        long total = 0;
        while (total <= expected) {
            int length = in.read(buffer, buffer.length);
            body.accept(header, buffer, (int) Math.min(length, expected - total));
            total += length;
            if (length < buffer.length) {
                break;
            }
        }
        if (total != expected) {
            String found = total > expected ? "more than " + (headerBytes + expected) : "" + (headerBytes + total);
            problems.invalid("length of " + name, found + " bytes", (headerBytes + expected) + " bytes by its header");
        }
    }

    private static String hex(int value) {
        return String.format("0x%08x", value);
    }
}
