package org.quorumsgd.data.arrow;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.ipc.ArrowStreamWriter;
import org.apache.arrow.vector.types.pojo.Schema;
import org.apache.spark.sql.catalyst.InternalRow;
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
    public static byte[] bytes(StructType schema, Iterable<UnsafeRow> rows) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ArrowOutput out = new ArrowOutput(schema, bytes)) {
            for (UnsafeRow row : rows) {
                out.write(row, row.getSizeInBytes());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** Calls Spark by reflection, because the number of options differs between Spark 4.1 and 4.3, which share one jar. */
    static Schema schema(StructType schema) {
        Method conversion = Stream.of(ArrowUtils.class.getMethods())
                .filter(method -> method.getName().equals("toArrowSchema"))
                .max(Comparator.comparingInt(Method::getParameterCount))
                .orElseThrow();
        // The first option rejects duplicate field names; the others would ask for special types.
        List<Object> arguments = new ArrayList<>(List.of(schema, "UTC", true));
        arguments.addAll(Collections.nCopies(conversion.getParameterCount() - arguments.size(), false));
        try {
            return (Schema) conversion.invoke(null, arguments.toArray());
        } catch (ReflectiveOperationException e) {
            throw e.getCause() instanceof RuntimeException thrown ? thrown : new IllegalStateException(e);
        }
    }

    static BufferAllocator newAllocator() {
        return ArrowUtils.rootAllocator().newChildAllocator("quorum", 0, Long.MAX_VALUE);
    }

    /** Ignores values beyond the schema. */
    void write(InternalRow row, int bytes) throws IOException {
        columns.write(row);
        bufferedBytes += bytes;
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
