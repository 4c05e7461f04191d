package org.quorumsgd.suite;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.quorumsgd.vector.Slices;

/**
 * The copies that a sharded round on two executors must make, by memory's and the system's calls alone: a position is written and read back, and for
 * the sums half of it is read and half comes by loopback. The centre takes at least as many as one more position.
 */
final class BareCopies {
    private static final int SLICES = 64;
    private static final int BYTES = Slices.LENGTH * Float.BYTES;
    private static final int TURNS = 7;

    private BareCopies() {}

    /** Of a core for a coordinate, while as many are at it as there are executors. */
    static double nanos() {
        return IntStream.range(0, ExchangeComparison.EXECUTORS)
                .parallel()
                .mapToDouble(core -> ofOneCore())
                .average()
                .orElseThrow();
    }

    private static double ofOneCore() {
        ByteBuffer vector = ByteBuffer.allocateDirect(SLICES * BYTES);
        ByteBuffer slices = ByteBuffer.allocateDirect(SLICES * BYTES);
        double[] nanos = new double[TURNS];
        try (ServerSocketChannel server =
                        ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                SocketChannel out = SocketChannel.open(server.getLocalAddress());
                SocketChannel in = server.accept()) {
            out.configureBlocking(false);
            out.socket().setTcpNoDelay(true);
            for (int turn = 0; turn < TURNS; turn++) {
                long begin = System.nanoTime();
                copy(vector, slices, out, in);
                nanos[turn] = (double) (System.nanoTime() - begin) / SLICES / Slices.LENGTH;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Arrays.sort(nanos);
        return nanos[TURNS / 2];
    }

    private static void copy(ByteBuffer vector, ByteBuffer slices, SocketChannel out, SocketChannel in)
            throws IOException {
        int half = slices.capacity() / 2;
        for (int begin = 0; begin < 2 * half; begin += BYTES) {
            slices.put(begin, vector.clear(), begin, BYTES);
        }
        for (int begin = 0; begin < 3 * half; begin += BYTES) {
            vector.put(begin % (2 * half), slices, begin % (2 * half), BYTES);
        }
        int sent = half;
        for (vector.position(half); vector.hasRemaining(); ) {
            sent += out.write(slices.slice(sent, Math.min(BYTES, 2 * half - sent)));
            if (sent > vector.position()) {
                in.read(vector);
            }
        }
    }
}
