package org.quorumsgd.data.image;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.quorumsgd.platform.io.MappedFile;

/** The pixels of numbered images. Only the method of the images' own pixel type may be called, and nobody writes to what it returns. */
interface PixelStore {
    byte[] bytes(int image);

    float[] floats(int image);

    /** Pixels on the heap. */
    @SuppressWarnings("ArrayRecordComponent") // stores are never compared
    record OnHeap(byte[][] ofBytes, float[][] ofFloats) implements PixelStore {
        /** Reads rows of a source and writes their labels into the given array. */
        static OnHeap read(ImageSource source, int[] rows, int[] labels) {
            boolean isBytes = source.pixelType() == PixelType.UNSIGNED_BYTE;
            OnHeap store = new OnHeap(new byte[isBytes ? rows.length : 0][], new float[isBytes ? 0 : rows.length][]);
            source.read(rows, new RowConsumer() {
                private int next;

                @Override
                public void bytes(int row, int label, byte[] pixels) {
                    labels[next] = label;
                    store.ofBytes[next++] = pixels.clone();
                }

                @Override
                public void floats(int row, int label, float[] pixels) {
                    labels[next] = label;
                    store.ofFloats[next++] = pixels.clone();
                }
            });
            return store;
        }

        @Override
        public byte[] bytes(int image) {
            return ofBytes[image];
        }

        @Override
        public float[] floats(int image) {
            return ofFloats[image];
        }
    }

    /** Pixels in a memory-mapped file on the local disk, which may be larger than the memory. */
    record OnDisk(MappedFile file, int pixels) implements PixelStore {
        /** Reads rows of a source and writes their labels into the given array. */
        static OnDisk read(ImageSource source, int[] rows, int[] labels) {
            try {
                return new OnDisk(
                        MappedFile.of(out -> source.read(rows, writer(out, labels))),
                        source.shape().pixels());
            } catch (IOException e) {
                throw unwritten(e);
            }
        }

        private static RowConsumer writer(OutputStream out, int[] labels) {
            return new RowConsumer() {
                private int next;

                @Override
                public void bytes(int row, int label, byte[] pixels) {
                    labels[next++] = label;
                    try {
                        out.write(pixels);
                    } catch (IOException e) {
                        throw unwritten(e);
                    }
                }

                @Override
                public void floats(int row, int label, float[] pixels) {
                    ByteBuffer buffer =
                            ByteBuffer.allocate(Float.BYTES * pixels.length).order(ByteOrder.LITTLE_ENDIAN);
                    buffer.asFloatBuffer().put(pixels);
                    bytes(row, label, buffer.array());
                }
            };
        }

        private static UncheckedIOException unwritten(IOException e) {
            return new UncheckedIOException(
                    "Cannot store the decoded images in " + System.getProperty("java.io.tmpdir"), e);
        }

        @Override
        public byte[] bytes(int image) {
            byte[] values = new byte[pixels];
            file.read((long) image * pixels, values);
            return values;
        }

        @Override
        public float[] floats(int image) {
            float[] values = new float[pixels];
            file.read((long) image * pixels * Float.BYTES, values);
            return values;
        }
    }
}
