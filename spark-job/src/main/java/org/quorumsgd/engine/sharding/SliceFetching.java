package org.quorumsgd.engine.sharding;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.spark.SparkEnv;
import org.apache.spark.network.buffer.ManagedBuffer;
import org.apache.spark.network.shuffle.BlockFetchingListener;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.engine.sharding.SliceBlocks.Holder;
import org.quorumsgd.engine.sharding.SliceReaders.Reader;

/** Fetches {@link SliceBlocks} from their holders by Spark's own transport, without a question to the driver. */
final class SliceFetching {
    private static final int PER_REQUEST = 4;

    record Wanted(Holder holder, SliceId block, Reader into) {}

    private SliceFetching() {}

    /**
     * Reads blocks, a few at a time: those under way lie outside the heap.
     *
     * @throws ShardsLostException if one is not to be had
     */
    static void readInTurn(List<Wanted> slices) {
        Runnable earlier = () -> {};
        for (int begin = 0; begin < slices.size(); begin += PER_REQUEST) {
            Runnable next = request(slices.subList(begin, Math.min(slices.size(), begin + PER_REQUEST)));
            earlier.run();
            earlier = next;
        }
        earlier.run();
    }

    /** @throws ShardsLostException where one is not to be had */
    static void read(List<Wanted> slices) {
        request(slices).run();
    }

    /** Asks other JVMs for their blocks, and returns the rest of {@link #read}. */
    static Runnable request(List<Wanted> slices) {
        Map<Holder, List<Wanted>> byHolder =
                slices.stream().collect(Collectors.groupingBy(Wanted::holder, HashMap::new, Collectors.toList()));
        List<Wanted> own = Objects.requireNonNullElse(byHolder.remove(Holder.here()), List.of());
        List<Fetch> fetches = byHolder.values().stream().map(Fetch::new).toList();
        fetches.forEach(Fetch::begin);
        return () -> {
            own.forEach(SliceFetching::readHere);
            fetches.forEach(Fetch::await);
        };
    }

    private static void readHere(Wanted slice) {
        try {
            ManagedBuffer data = SliceBlocks.open(slice.block);
            try {
                slice.into.read(data);
            } finally {
                data.release();
            }
        } catch (Exception e) { // Spark's exceptions are checked but not declared
            throw lost(slice.holder, e);
        }
    }

    private static RuntimeException lost(Holder holder, @Nullable Throwable cause) {
        if (cause instanceof InvalidInputException fullDisk) {
            return fullDisk;
        }
        return new ShardsLostException("The slices of executor " + holder.executor() + " on " + holder.host()
                + " are lost (" + String.valueOf(cause).lines().findFirst().orElse("") + ")");
    }

    /** From one holder; each block goes to its place as it comes. */
    private static final class Fetch implements BlockFetchingListener {
        private final Holder holder;
        private final Map<String, Reader> missing = new ConcurrentHashMap<>();
        private final CompletableFuture<Holder> done = new CompletableFuture<>();

        Fetch(List<Wanted> slices) {
            this.holder = slices.get(0).holder;
            slices.forEach(slice -> missing.put(slice.block.block().name(), slice.into));
        }

        void begin() {
            SparkEnv.get()
                    .blockManager()
                    .blockTransferService()
                    .fetchBlocks(
                            holder.host(),
                            holder.port(),
                            holder.executor(),
                            missing.keySet().toArray(String[]::new),
                            this,
                            null);
        }

        @Override
        public void onBlockFetchSuccess(String block, ManagedBuffer data) {
            try {
                Objects.requireNonNull(missing.get(block), block).read(data);
                missing.remove(block);
                if (missing.isEmpty()) {
                    done.complete(holder);
                }
            } catch (IOException | RuntimeException e) {
                onBlockFetchFailure(block, e);
            }
        }

        @Override
        public void onBlockFetchFailure(String block, Throwable cause) {
            done.completeExceptionally(cause);
        }

        void await() {
            try {
                done.get();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new CancellationException("The task was cancelled");
            } catch (ExecutionException e) {
                throw lost(holder, e.getCause());
            }
        }
    }
}
