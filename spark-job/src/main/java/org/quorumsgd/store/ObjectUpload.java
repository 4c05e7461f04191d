package org.quorumsgd.store;

import static org.apache.hadoop.util.functional.FutureIO.awaitFuture;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.hadoop.fs.CommonPathCapabilities;
import org.apache.hadoop.fs.FSDataOutputStream;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.MultipartUploader;
import org.apache.hadoop.fs.PartHandle;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.StreamCapabilities;
import org.apache.hadoop.fs.UploadHandle;
import org.apache.hadoop.io.IOUtils;
import org.slf4j.LoggerFactory;

/**
 * Puts a local file into an object store. Behind a {@link Fence} it is a multipart upload, the only write that a successor can abort. A client
 * without these checks the fence and puts the object, so that a stall in between lets one file through.
 */
final class ObjectUpload {
    private static final long PART_BYTES = 128L << 20;
    private static final int BUFFER_BYTES = 1 << 18;

    private ObjectUpload() {}

    /** @param progressed is called whenever the client has taken some bytes, perhaps by its own threads */
    static void put(FileSystem store, java.nio.file.Path content, Path file, Fence fence, Runnable progressed)
            throws IOException {
        if (fence.equals(Fence.NONE) || !hasUploads(store, file)) {
            fence.check(store);
            stream(store, content, file, progressed);
            return;
        }
        try (MultipartUploader uploader = store.createMultipartUploader(file).build()) {
            UploadHandle upload = awaitFuture(uploader.startUpload(file));
            try {
                Map<Integer, PartHandle> parts = putParts(uploader, upload, content, file, progressed);
                fence.check(store);
                awaitFuture(uploader.complete(upload, file, parts));
            } catch (Exception e) {
                try {
                    awaitFuture(uploader.abort(upload, file));
                } catch (IOException notAborted) {
                    e.addSuppressed(notAborted);
                }
                throw e;
            }
        }
    }

    /** Closing the stream publishes the object, so one that has failed is never closed. */
    private static void stream(FileSystem store, java.nio.file.Path content, Path file, Runnable progressed)
            throws IOException {
        try (InputStream in = new Watched(content, progressed)) {
            FSDataOutputStream out = store.create(file, true);
            try {
                IOUtils.copyBytes(in, out, BUFFER_BYTES);
            } catch (Exception e) { // Reporting progress may throw what Spark does not declare.
                if (out.hasCapability(StreamCapabilities.ABORTABLE_STREAM)) {
                    out.abort();
                }
                throw e;
            }
            out.close();
        }
    }

    /** S3's client rewinds only a {@link FileInputStream} when it repeats a request. */
    private static final class Watched extends FileInputStream {
        private final Runnable progressed;

        Watched(java.nio.file.Path file, Runnable progressed) throws IOException {
            super(file.toFile());
            this.progressed = progressed;
        }

        @Override
        public int read(byte[] bytes) throws IOException {
            return read(bytes, 0, bytes.length);
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            progressed.run();
            return super.read(bytes, offset, length);
        }
    }

    /** Aborts the uploads below a directory, if the client and the user's rights allow it. */
    static void abortAll(FileSystem store, Path directory) throws IOException {
        if (hasUploads(store, directory)) {
            try (MultipartUploader uploader =
                    store.createMultipartUploader(directory).build()) {
                awaitFuture(uploader.abortUploadsUnderPath(directory));
            } catch (IOException e) {
                LoggerFactory.getLogger(ObjectUpload.class)
                        .warn("Could not abort the uploads to {}: {}", directory, UnwrittenException.reason(e));
            }
        }
    }

    private static boolean hasUploads(FileSystem store, Path path) throws IOException {
        return store.hasPathCapability(path, CommonPathCapabilities.FS_MULTIPART_UPLOADER);
    }

    /** The client sends them side by side. */
    private static Map<Integer, PartHandle> putParts(
            MultipartUploader uploader, UploadHandle upload, java.nio.file.Path content, Path file, Runnable progressed)
            throws IOException {
        long size = Files.size(content);
        List<InputStream> streams = new ArrayList<>();
        try {
            List<Future<?>> sent = new ArrayList<>();
            for (long begin = 0; begin == 0 || begin < size; begin += PART_BYTES) {
                InputStream in = new Watched(content, progressed);
                streams.add(in);
                in.skipNBytes(begin);
                long length = Math.min(PART_BYTES, size - begin);
                sent.add(putPart(uploader, upload, sent.size() + 1, begin + length == size, file, in, length));
            }
            Map<Integer, PartHandle> parts = new HashMap<>();
            for (Future<?> part : sent) {
                parts.put(parts.size() + 1, (PartHandle) awaitFuture(part));
            }
            return parts;
        } finally {
            streams.forEach(IOUtils::closeStream);
        }
    }

    /** Hadoop 3.4.2 has added {@code isLast}, and Spark 4 comes with releases on both sides of it. */
    private static Future<?> putPart(
            MultipartUploader uploader,
            UploadHandle upload,
            int number,
            boolean isLast,
            Path file,
            InputStream in,
            long length)
            throws IOException {
        Method method = Stream.of(MultipartUploader.class.getMethods())
                .filter(each -> each.getName().equals("putPart"))
                .findFirst()
                .orElseThrow();
        try {
            return (Future<?>)
                    (method.getParameterCount() == 5
                            ? method.invoke(uploader, upload, number, file, in, length)
                            : method.invoke(uploader, upload, number, isLast, file, in, length));
        } catch (ReflectiveOperationException e) {
            throw new IOException("cannot upload a part of " + file + ": " + e.getCause(), e);
        }
    }
}
