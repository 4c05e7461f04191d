package org.quorumsgd.store;

import java.io.IOException;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.function.ObjIntConsumer;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.util.functional.FutureIO;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.platform.disk.FileVector;
import org.quorumsgd.platform.io.HadoopFiles;
import org.quorumsgd.run.Npy;
import org.quorumsgd.run.QuorumHash;
import org.quorumsgd.vector.SliceArrays;
import org.quorumsgd.vector.Slices;
import org.quorumsgd.vector.StoredVector;
import org.quorumsgd.vector.Vector;

/**
 * A vector in a .npy file, which is written, checked and read without being in memory as a whole.
 *
 * @param offset of its values in the file, in bytes
 */
record VectorFile(FileSystem fileSystem, Path file, long offset, int length)
        implements StoredVector, FileVector.Source, Serializable {

    private record Address(HadoopFiles files, String file, long offset, int length) implements Serializable {
        private Object readResolve() {
            try {
                Path path = new Path(file);
                return new VectorFile(PlainFileSystem.of(path, files.configuration()), path, offset, length);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** A task gets the file's address, and reads it itself. */
    private Object writeReplace() {
        return new Address(
                HadoopFiles.of(fileSystem.getConf()),
                fileSystem.makeQualified(file).toString(),
                offset,
                length);
    }

    /**
     * Answers with the vector's hash.
     *
     * @param progressed is called after each slice, and by any thread during an upload
     */
    static String write(FileSystem fileSystem, Path file, Fence fence, Vector vector, Runnable progressed)
            throws IOException {
        MessageDigest digest = QuorumHash.sha256();
        AtomicFile.write(fileSystem, file, fence, progressed, out -> {
            digest.reset(); // of an attempt that failed
            Npy.beginVector(out, vector.length());
            try (SliceArrays arrays = SliceArrays.open()) {
                for (int slice = 0; slice < Slices.count(vector.length()); slice++) {
                    Npy.append(new DigestOutputStream(out, digest), Slices.of(vector, slice));
                    arrays.reuse();
                    progressed.run();
                }
            }
        });
        return HexFormat.of().formatHex(digest.digest());
    }

    /** @throws InvalidInputException where it is no vector, or not as long as it says */
    static VectorFile open(FileSystem fileSystem, Path file) throws IOException {
        try (FSDataInputStream in = opened(fileSystem, file, "random")) {
            int length = Npy.readLength(file.toString(), in);
            long offset = in.getPos();
            long bytes = fileSystem.getFileStatus(file).getLen() - offset;
            long expected = (long) length * Float.BYTES;
            if (bytes != expected) {
                throw InvalidInputException.of("Invalid " + file + ": " + bytes + " bytes of data (expected " + expected
                        + " for shape (" + length + ",))");
            }
            return new VectorFile(fileSystem, file, offset, length);
        }
    }

    /** Reads all values, and returns their {@link QuorumHash}. */
    String sha256() throws IOException {
        try (FSDataInputStream in = fileSystem.open(file)) {
            in.skipNBytes(offset);
            return QuorumHash.sha256(in);
        }
    }

    /** Reads in one stream, because an object store takes long to open a file. */
    @Override
    public FileVector inFile() {
        return FileVector.filled(length, copy -> {
            try (FSDataInputStream in = opened(fileSystem, file, "sequential")) {
                in.skipNBytes(offset);
                byte[] bytes = new byte[Slices.LENGTH * Float.BYTES];
                for (int slice = 0; slice < Slices.count(length); slice++) {
                    int count = Slices.length(length, slice) * Float.BYTES;
                    in.readFully(bytes, 0, count);
                    copy.writeBytes(slice * Slices.LENGTH, ByteBuffer.wrap(bytes, 0, count));
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    @Override
    public float[] slice(int slice) {
        try (FSDataInputStream in = opened(fileSystem, file, "random")) {
            return read(in, slice);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void forSlices(int first, int stride, ObjIntConsumer<float[]> action) {
        try (FSDataInputStream in = opened(fileSystem, file, stride == 1 ? "sequential" : "random")) {
            for (int slice = first; slice < Slices.count(length); slice += stride) {
                action.accept(read(in, slice), slice);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Unless it expects random reads, S3's client asks for the rest of the file, and drops its connection to skip a part of that. */
    private static FSDataInputStream opened(FileSystem fileSystem, Path file, String policy) throws IOException {
        return FutureIO.awaitFuture(fileSystem
                .openFile(file)
                .opt("fs.option.openfile.read.policy", policy) // from Hadoop 3.3.5 on
                .opt("fs.s3a.experimental.input.fadvise", policy)
                .build());
    }

    private float[] read(FSDataInputStream in, int slice) throws IOException {
        float[] values = new float[Slices.length(length, slice)];
        byte[] bytes = new byte[values.length * Float.BYTES];
        in.seek(offset
                + (long) slice * Slices.LENGTH * Float.BYTES); // A read at a position may make a request of its own.
        in.readFully(bytes);
        ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer().get(values);
        return values;
    }
}
