package org.quorumsgd.engine.sharding;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.spark.SparkContext;
import org.apache.spark.rpc.RpcEndpointRef;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.engine.Endpoint;
import org.quorumsgd.engine.LostExecutors;
import org.quorumsgd.engine.sharding.Relay.Outcome;
import org.quorumsgd.engine.sharding.SliceBlocks.Holder;
import org.quorumsgd.platform.disk.FileVector;
import scala.reflect.ClassTag$;

/** Carries the messages between executors and the {@link Relay} of each {@link DriverVector}, and frees the copies that nobody asks for. */
final class Relays {
    private static final String NAME = "quorum-relays";
    private static final Duration POLL = Duration.ofMillis(50);
    private static final Duration KEPT = Duration.ofMinutes(1);

    /** An executor that is slower than this counts as stalled. */
    private static final Duration LEAST_PATIENCE = Duration.ofSeconds(30);

    private static final long LEAST_FLOATS_PER_SECOND = 5_000_000;

    /** In place of an outcome. */
    private static final String WANTS = "";

    /** One executor fetches one vector at a time. */
    private static final Object FETCHING = new Object();

    private static @Nullable Relays current;

    private final SparkContext context;

    /** By the group of the driver's own slices. */
    private final Map<Integer, Copies> copies = new HashMap<>();

    private static final class Copies {
        final Relay relay;
        final int group;
        long messages;

        Copies(Relay relay, int group) {
            this.relay = relay;
            this.group = group;
        }
    }

    private Relays(SparkContext context) {
        this.context = context;
    }

    /** Lets this driver answer, until its context stops. */
    static synchronized void open(SparkContext context) {
        if (current == null || !current.context.equals(context)) {
            Relays relays = new Relays(context);
            var unused = new Endpoint(NAME, (sender, message) -> sender.reply(relays.answer(message)));
            current = relays;
        }
    }

    private synchronized Object[] answer(Object[] message) {
        int original = (Integer) message[1];
        Holder asker = new Holder((String) message[2], (String) message[3], (Integer) message[4]);
        Copies of = copies.computeIfAbsent(
                original,
                first -> new Copies(
                        new Relay(
                                Holder.here(),
                                executor -> LostExecutors.isLost(context, executor),
                                LEAST_PATIENCE.plusSeconds((Integer) message[5] / LEAST_FLOATS_PER_SECOND)),
                        context.newRddId()));
        freeLater(original, of, ++of.messages);
        if (!message[0].equals(WANTS)) {
            of.relay.ended(asker, Outcome.valueOf((String) message[0]));
            return new Object[0];
        }
        return of.relay
                .source(asker)
                .map(source -> new Object[] {of.group, source.executor(), source.host(), source.port()})
                .orElseGet(() -> new Object[0]);
    }

    private void freeLater(int original, Copies of, long messages) {
        CompletableFuture.delayedExecutor(KEPT.toSeconds(), TimeUnit.SECONDS).execute(() -> {
            synchronized (this) {
                if (of.messages != messages || context.isStopped()) {
                    return;
                }
                if (of.relay.isBusy()) {
                    freeLater(original, of, messages);
                } else {
                    copies.remove(original);
                    SliceId.free(context.env().blockManager().master(), of.group, false);
                }
            }
        });
    }

    /** Returns a vector of the driver in a file of this executor, which the caller closes. */
    static FileVector fetch(int group, ShardedVector original) {
        synchronized (FETCHING) {
            RpcEndpointRef driver = Endpoint.find(NAME);
            while (true) {
                Object[] source = tell(driver, WANTS, group, original);
                Optional<FileVector> fetched =
                        source.length == 0 ? Optional.empty() : from(source, driver, group, original);
                if (fetched.isPresent()) {
                    return fetched.get();
                }
                SliceBlocks.endIfCancelled();
                if (Thread.currentThread().isInterrupted()) {
                    throw new CancellationException("The task was cancelled");
                }
                LockSupport.parkNanos(POLL.toNanos());
            }
        }
    }

    /** Returns nothing if another executor has failed to send it. */
    private static Optional<FileVector> from(
            Object[] source, RpcEndpointRef driver, int group, ShardedVector original) {
        int ofCopies = (Integer) source[0];
        Holder holder = new Holder((String) source[1], (String) source[2], (Integer) source[3]);
        boolean isDriver = holder.executor().equals("driver");
        Outcome result = Outcome.GIVEN_UP;
        try (FileVector file =
                (isDriver ? original : new ShardedVector(ofCopies, 0, original.length(), List.of(holder))).inFile()) {
            if (!holder.equals(Holder.here())) {
                SliceRoom.FILES.during(() -> ShardedVector.leave(ofCopies, 0, file));
            }
            result = Outcome.COPIED;
            return Optional.of(file.retain());
        } catch (ShardsLostException e) {
            result = Outcome.SOURCE_FAILED;
            if (isDriver) {
                throw e;
            }
            return Optional.empty();
        } finally {
            boolean isInterrupted = Thread.interrupted(); // The others would otherwise wait for this transfer.
            try {
                tell(driver, result.name(), group, original);
            } finally {
                if (isInterrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }
    }

    private static Object[] tell(RpcEndpointRef driver, String outcome, int group, ShardedVector original) {
        Holder here = Holder.here();
        Object[] message = {outcome, group, here.executor(), here.host(), here.port(), original.length()};
        return driver.askSync(message, ClassTag$.MODULE$.apply(Object[].class));
    }
}
