package org.quorumsgd.data.table.scan;

import java.io.Serializable;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.unsafe.types.UTF8String;

/** A list of texts, each with the number of its column and a number of rows. It is packed into bytes, which any serializer copies quickly. */
final class TextCounts implements Serializable {
    private static final long serialVersionUID = 1L;

    static final StructType SCHEMA = new StructType()
            .add("feature", DataTypes.IntegerType)
            .add("text", DataTypes.StringType)
            .add("rows", DataTypes.LongType);

    private static final int HEADER_BYTES = Integer.BYTES + Long.BYTES + Integer.BYTES;

    private byte[] bytes = new byte[0];
    private int length;

    void add(int feature, UTF8String text, long rows) {
        int end = length + HEADER_BYTES + text.numBytes();
        if (end > bytes.length) {
            bytes = Arrays.copyOf(bytes, end + end / 4);
        }
        text.writeTo(ByteBuffer.wrap(bytes)
                .position(length)
                .putInt(feature)
                .putLong(rows)
                .putInt(text.numBytes()));
        length = end;
    }

    int bytes() {
        return length;
    }

    interface Visitor {
        void visit(int column, UTF8String text, long rows);
    }

    void forEach(Visitor visitor) {
        ByteBuffer in = ByteBuffer.wrap(bytes, 0, length);
        while (in.hasRemaining()) {
            int column = in.getInt();
            long rows = in.getLong();
            int size = in.getInt();
            visitor.visit(column, UTF8String.fromBytes(bytes, in.position(), size), rows);
            in.position(in.position() + size);
        }
    }

    static InternalRow row(int feature, UTF8String text, long rows) {
        return new GenericInternalRow(new Object[] {feature, text, rows});
    }
}
