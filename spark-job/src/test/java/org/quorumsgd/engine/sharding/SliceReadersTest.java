package org.quorumsgd.engine.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import org.apache.spark.network.buffer.NettyManagedBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SliceReadersTest {
    private static final int HEADER = 3;

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 11, 99})
    void valuesComeWholeHoweverTheNetworkHasCutThem(int piece) throws IOException {
        float[] sent = {1.1f, -2.2f, 3.3e-40f, -0f, 5.5e30f, 6.6f};
        ByteBuffer bytes = ByteBuffer.allocate(HEADER + sent.length * Float.BYTES);
        bytes.position(HEADER).order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer().put(sent);
        CompositeByteBuf received = Unpooled.compositeBuffer(Integer.MAX_VALUE);
        for (int at = 0; at < bytes.capacity(); at += piece) {
            received.addComponent(
                    true, Unpooled.copiedBuffer(bytes.array(), at, Math.min(piece, bytes.capacity() - at)));
        }
        float[] vector = new float[sent.length + 2];

        SliceReaders.floats(FloatBuffer.wrap(vector, 1, sent.length))
                .read(new NettyManagedBuffer(received.skipBytes(HEADER)));

        assertThat(vector).containsExactly(0, 1.1f, -2.2f, 3.3e-40f, -0f, 5.5e30f, 6.6f, 0);
        assertThat(received.refCnt()).as("Spark releases its own").isOne();
    }
}
