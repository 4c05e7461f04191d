package org.quorumsgd.data.image;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/** Finds the EXIF orientation of an image file, the tag by which a camera says how to turn the stored pixels. */
final class Orientation {
    private static final int UPRIGHT = 1;
    private static final int TAG = 0x112;
    private static final int ENTRY_BYTES = 12;
    private static final String EXIF = "Exif\0\0";
    private static final int JPEG_EXIF = 0xe1;
    private static final int JPEG_SCAN = 0xda;

    private Orientation() {}

    /** Returns the orientation from 1 to 8. Like a viewer, it takes a file without readable EXIF data as upright. */
    static int of(FileFormat format, byte[] file) {
        ByteBuffer bytes = ByteBuffer.wrap(file);
        try {
            int start = switch (format) {
                case JPEG -> inSegments(bytes);
                case PNG -> inPngChunks(bytes);
                case WEBP -> inRiffChunks(bytes.order(ByteOrder.LITTLE_ENDIAN));
                case TIFF -> 0;
                case GIF, BMP -> -1;
            };
            return start < 0 ? UPRIGHT : inDirectory(bytes, has(bytes, start, EXIF) ? start + EXIF.length() : start);
        } catch (IndexOutOfBoundsException damaged) {
            return UPRIGHT;
        }
    }

    private static int inSegments(ByteBuffer file) {
        for (int at = 2;
                file.get(at) == (byte) 0xff && file.get(at + 1) != (byte) JPEG_SCAN;
                at += 2 + file.getChar(at + 2)) {
            if (file.get(at + 1) == (byte) JPEG_EXIF && has(file, at + 4, EXIF)) {
                return at + 4;
            }
        }
        return -1;
    }

    private static int inPngChunks(ByteBuffer file) {
        for (int at = 8; at + 8 < file.limit() && file.getInt(at) >= 0; at += 12 + file.getInt(at)) {
            if (has(file, at + 4, "eXIf")) {
                return at + 8;
            }
        }
        return -1;
    }

    private static int inRiffChunks(ByteBuffer file) {
        for (int at = 12;
                at + 8 < file.limit() && file.getInt(at + 4) >= 0;
                at += 8 + ((file.getInt(at + 4) + 1) & ~1)) {
            if (has(file, at, "EXIF")) {
                return at + 8;
            }
        }
        return -1;
    }

    /** Reads the tag from the first directory of the TIFF structure that begins at a position. */
    private static int inDirectory(ByteBuffer file, int start) {
        file.order(has(file, start, "II") ? ByteOrder.LITTLE_ENDIAN : ByteOrder.BIG_ENDIAN);
        int directory = start + file.getInt(start + 4);
        for (int i = 0; i < file.getChar(directory); i++) {
            int entry = directory + 2 + i * ENTRY_BYTES;
            if (file.getChar(entry) == TAG) {
                boolean isShort = file.getChar(entry + 2) == 3;
                return isShort ? file.getChar(entry + 8) : file.getInt(entry + 8);
            }
        }
        return UPRIGHT;
    }

    private static boolean has(ByteBuffer file, int at, String text) {
        return new String(file.array(), at, text.length(), StandardCharsets.ISO_8859_1).equals(text);
    }
}
