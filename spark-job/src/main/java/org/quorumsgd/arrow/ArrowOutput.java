package org.quorumsgd.arrow;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.ipc.ArrowStreamWriter;
import org.apache.arrow.vector.types.pojo.Schema;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.apache.spark.sql.execution.arrow.ArrowWriter;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.ArrowUtils;

/** Writes Spark's rows as an Arrow stream, in record batches of bounded size. Closing it closes the stream. */
public final class ArrowOutput implements Closeable {
    private static final int BATCH_BYTES = 8 << 20;

    private final BufferAllocator allocator = newAllocator();
    private final VectorSchemaRoot root;
    private final ArrowWriter columns;
    private final ArrowStreamWriter stream;
    private long bufferedBytes;

    ArrowOutput(StructType schema, OutputStream out) {
        root = VectorSchemaRoot.create(schema(schema), allocator);
        columns = ArrowWriter.create(root);
        stream = new ArrowStreamWriter(root, null, out);
    }

    /** Returns the stream of a few rows. */
    public static byte[] bytes(StructType schema, List<UnsafeRow> rows) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ArrowOutput out = new ArrowOutput(schema, bytes)) {
            for (UnsafeRow row : rows) {
                out.write(row);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    static Schema schema(StructType schema) {
        return ArrowUtils.toArrowSchema(schema, "UTC", true, false);
    }

    static BufferAllocator newAllocator() {
        return ArrowUtils.rootAllocator().newChildAllocator("quorum", 0, Long.MAX_VALUE);
    }

    void write(UnsafeRow row) throws IOException {
        columns.write(row);
        bufferedBytes += row.getSizeInBytes();
        if (bufferedBytes >= BATCH_BYTES) {
            flush();
        }
    }

    private void flush() throws IOException {
        columns.finish();
        stream.writeBatch();
        columns.reset();
        bufferedBytes = 0;
    }

    @Override
    public void close() throws IOException {
        try (allocator;
                root;
                stream) {
            if (bufferedBytes > 0) {
                flush();
            }
            stream.end();
        }
    }
}
