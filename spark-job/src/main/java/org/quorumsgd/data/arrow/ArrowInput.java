package org.quorumsgd.data.arrow;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.ipc.ArrowStreamReader;
import org.apache.spark.sql.catalyst.expressions.UnsafeProjection;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.ArrowUtils;
import org.apache.spark.sql.vectorized.ArrowColumnVector;
import org.apache.spark.sql.vectorized.ColumnVector;
import org.apache.spark.sql.vectorized.ColumnarBatch;

/** Reads small Arrow streams as Spark's rows. */
public final class ArrowInput {
    private ArrowInput() {}

    public static StructType schema(byte[] stream) {
        try (BufferAllocator allocator = ArrowOutput.newAllocator();
                ArrowStreamReader reader = new ArrowStreamReader(new ByteArrayInputStream(stream), allocator)) {
            return ArrowUtils.fromArrowSchema(reader.getVectorSchemaRoot().getSchema())
                    .asNullable();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** @param copy the identity projection of the stream's schema */
    public static List<UnsafeRow> rows(byte[] stream, UnsafeProjection copy) {
        List<UnsafeRow> rows = new ArrayList<>();
        try (BufferAllocator allocator = ArrowOutput.newAllocator();
                ArrowStreamReader reader = new ArrowStreamReader(new ByteArrayInputStream(stream), allocator)) {
            VectorSchemaRoot root = reader.getVectorSchemaRoot();
            while (reader.loadNextBatch()) {
                ColumnVector[] columns = root.getFieldVectors().stream()
                        .map(ArrowColumnVector::new)
                        .toArray(ColumnVector[]::new);
                new ColumnarBatch(columns, root.getRowCount())
                        .rowIterator()
                        .forEachRemaining(row -> rows.add(copy.apply(row).copy()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return rows;
    }
}
