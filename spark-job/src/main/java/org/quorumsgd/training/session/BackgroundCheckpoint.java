package org.quorumsgd.training.session;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.spark.SparkContext$;
import org.quorumsgd.engine.Replies;
import org.quorumsgd.ensemble.LoopState;
import org.quorumsgd.ensemble.RoundDeadline;
import org.quorumsgd.run.CheckpointState.GrowthNumbers;
import org.quorumsgd.selection.Selection;
import org.quorumsgd.store.Checkpoints;
import org.quorumsgd.store.UnwrittenException;
import org.quorumsgd.vector.Vector;

/** A checkpoint of a sharded PyTorch run that is written while the rounds go on. They stop only while the workers copy their states into local files. */
final class BackgroundCheckpoint {
    /** A cancelled run waits so long for its writers, which would otherwise recreate a directory that it deletes. */
    private static final long CANCELLED_SECONDS = 30;

    /** When the run stood where it is saved. */
    final long begin = System.nanoTime();

    private final Checkpoints checkpoints;
    private final double patienceSeconds;
    private final Exchange exchange;
    private final int rounds;
    private final FutureTask<Long> writing;
    private volatile OptionalLong end = OptionalLong.empty();
    private long seenProgress;
    private long lastProgress;

    /** Takes the copies, and starts the writers. */
    BackgroundCheckpoint(
            Checkpoints checkpoints,
            Exchange exchange,
            RunTables tables,
            Selection selection,
            GrowthNumbers growth,
            double floorSeconds)
            throws IOException {
        this.checkpoints = checkpoints;
        this.patienceSeconds = RoundDeadline.LONG * Math.max(1, floorSeconds);

        LoopState state = (LoopState) exchange.loop().state();
        long step = exchange.loop().step();
        this.exchange = exchange;
        this.rounds = state.rounds();
        String begun = checkpoints.begin(rounds);
        Map<String, String> rows = tables.save(rounds);
        Replies replies = new Replies(SparkContext$.MODULE$.getActive().get(), checkpoints::progressed);
        List<String> executors;
        try {
            executors = exchange.beginSavingAgents(begun, checkpoints.fence(), replies.name());
        } catch (Exception e) { // Spark's exceptions are checked but not declared
            replies.close();
            throw e;
        }
        this.lastProgress = System.nanoTime();
        List<Vector> needed = new ArrayList<>(selection.parameters());
        needed.addAll(state.vectors());
        exchange.retainForCheckpoint(needed);
        this.writing = new FutureTask<>(() -> {
            try (replies) {
                checkpoints.commit(begun, step, state, selection, growth, hashes(replies, executors), rows);
            } finally {
                end = OptionalLong.of(System.nanoTime());
            }
            return nanos();
        });
        Thread writer = new Thread(writing, "quorum-checkpoint");
        writer.setDaemon(true);
        writer.start();
    }

    /** Waits for all agents even if one has failed, so that none writes into the next checkpoint. */
    private static Map<String, String> hashes(Replies replies, List<String> executors)
            throws IOException, InterruptedException {
        Map<String, String> hashes = new TreeMap<>();
        String failure = "";
        for (int agent = 0; agent < executors.size(); agent++) {
            Object reply =
                    replies.await(agent, executors.get(agent)).orElse("Executor " + executors.get(agent) + " is lost");
            if (reply instanceof Map<?, ?> written) {
                written.forEach((name, hash) -> hashes.put((String) name, (String) hash));
            } else {
                failure = (String) reply;
            }
        }
        if (!failure.isEmpty()) {
            throw new UnwrittenException(failure);
        }
        return hashes;
    }

    int rounds() {
        return rounds;
    }

    /** Returns how long the writers have taken, or take so far. Their end is noticed only after a round. */
    long nanos() {
        return end.orElseGet(System::nanoTime) - begin;
    }

    boolean isDone() {
        return writing.isDone() || remainingNanos() <= 0;
    }

    private long remainingNanos() {
        long progress = checkpoints.progress();
        if (progress != seenProgress) {
            seenProgress = progress;
            lastProgress = System.nanoTime();
        }
        return (long) (patienceSeconds * 1e9) - (System.nanoTime() - lastProgress);
    }

    /**
     * Waits for its end, and returns the nanoseconds that it took.
     *
     * @throws IOException if it is incomplete
     */
    long await() throws IOException {
        try {
            try {
                return awaitWhileProgressing();
            } catch (InterruptedException cancelled) {
                try {
                    return writing.get(CANCELLED_SECONDS, TimeUnit.SECONDS);
                } finally {
                    Thread.currentThread().interrupt();
                }
            }
        } catch (ExecutionException e) {
            throw new IOException(Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
        } catch (InterruptedException | TimeoutException e) {
            writing.cancel(true);
            throw new IOException("Its writers make no progress", e);
        } finally {
            exchange.retainForCheckpoint(List.of());
        }
    }

    private long awaitWhileProgressing() throws InterruptedException, ExecutionException, TimeoutException {
        while (true) {
            try {
                return writing.get(remainingNanos(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException e) {
                if (remainingNanos() <= 0) {
                    throw e;
                }
            }
        }
    }
}
