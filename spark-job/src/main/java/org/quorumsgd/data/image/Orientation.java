package org.quorumsgd.data.image;

import com.drew.imaging.ImageProcessingException;
import com.drew.imaging.jpeg.JpegMetadataReader;
import com.drew.imaging.tiff.TiffMetadataReader;
import com.drew.imaging.webp.WebpMetadataReader;
import com.drew.lang.ByteArrayReader;
import com.drew.metadata.Metadata;
import com.drew.metadata.exif.ExifIFD0Directory;
import com.drew.metadata.exif.ExifReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Finds the EXIF orientation of an image file, the tag by which a camera says how to turn the stored pixels. */
final class Orientation {
    private static final int UPRIGHT = 1;

    private Orientation() {}

    /** Returns the orientation from 1 to 8. Like a viewer, it takes a file without readable EXIF data as upright. */
    static int of(FileFormat format, byte[] file) {
        InputStream in = new ByteArrayInputStream(file);
        try {
            Metadata metadata = switch (format) {
                case JPEG -> JpegMetadataReader.readMetadata(in, List.of(new ExifReader()));
                case PNG -> ofPng(file);
                case WEBP -> WebpMetadataReader.readMetadata(in);
                case TIFF -> TiffMetadataReader.readMetadata(in);
                case GIF, BMP -> new Metadata();
            };
            return Optional.ofNullable(metadata.getFirstDirectoryOfType(ExifIFD0Directory.class))
                    .map(first -> first.getInteger(ExifIFD0Directory.TAG_ORIENTATION))
                    .orElse(UPRIGHT);
        } catch (ImageProcessingException | IOException | RuntimeException damaged) {
            return UPRIGHT;
        }
    }

    /** The library's reader of PNG gives up on a file without its last chunk, and on the preamble that some writers copy from JPEG. */
    private static Metadata ofPng(byte[] file) {
        Metadata metadata = new Metadata();
        ByteBuffer bytes = ByteBuffer.wrap(file);
        for (int at = 8; at + 8 < file.length && bytes.getInt(at) >= 0; at += 12 + bytes.getInt(at)) {
            if (new String(file, at + 4, 4, StandardCharsets.ISO_8859_1).equals("eXIf")) {
                byte[] exif = Arrays.copyOfRange(file, at + 8, file.length);
                int start = ExifReader.startsWithJpegExifPreamble(exif) ? ExifReader.JPEG_SEGMENT_PREAMBLE.length() : 0;
                new ExifReader().extract(new ByteArrayReader(exif, start), metadata);
                break;
            }
        }
        return metadata;
    }
}
