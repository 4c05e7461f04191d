package org.quorumsgd.training.session;

import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.IntToDoubleFunction;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.LostObjectiveException;
import org.quorumsgd.config.Secrets;
import org.quorumsgd.engine.CheckpointTimer;
import org.quorumsgd.engine.sharding.Residents;
import org.quorumsgd.engine.sharding.ShardsLostException;
import org.quorumsgd.run.Restart;

/** Decides whether a run that has lost slices or an agent's state returns to a checkpoint, and keeps what outlasts that. */
final class Restarts implements AutoCloseable {
    /** To the same checkpoint. */
    private static final int MOST_RETURNS = 8;

    private static final int REMEMBERED_CHECKPOINTS = 16;

    final Residents residents;

    final SlowExecutors slow = new SlowExecutors();

    /** Whether another driver has trained rounds that no attempt has recalled yet. */
    boolean tabLacksEarlierRounds;

    private final long begin = System.nanoTime();

    /** When the run stood at its last checkpoints, by their rounds. */
    private final TreeMap<Integer, Long> saved = new TreeMap<>();

    private @Nullable CheckpointTimer timer;
    private @Nullable Loss pending;
    private int rounds;
    private int returns;
    private int faults;

    /** How often workers have failed in one round, and in which. */
    private int failures;

    private int failingRound = -1;

    /** @param secondsSince gives the time of the work after a round */
    private record Loss(String cause, int rounds, IntToDoubleFunction secondsSince) {}

    Restarts(BooleanSupplier isStopped) {
        this.residents = new Residents(true, isStopped);
    }

    /** Notes the checkpoint from which the run goes on, and returns the restart that has led there, if any. */
    Optional<Restart> begin(int afterRound) {
        Optional<Restart> restart = Optional.ofNullable(pending)
                .map(loss -> new Restart(
                        afterRound,
                        loss.cause,
                        Math.max(0, loss.rounds - afterRound),
                        Math.round(10 * loss.secondsSince.applyAsDouble(afterRound)) / 10.0));
        pending = null;
        trainsFrom(afterRound);
        return restart;
    }

    /** Notes that the rounds after this one begin now. */
    void trainsFrom(int afterRound) {
        rounds = afterRound;
        saved.put(afterRound, System.nanoTime());
    }

    void completed(int completedRounds) {
        rounds = completedRounds;
    }

    /** @param at when the run had completed so many rounds, by {@link System#nanoTime} */
    void saved(int afterRound, long at) {
        returns = 0;
        saved.put(afterRound, at);
        if (saved.size() > REMEMBERED_CHECKPOINTS) {
            saved.pollFirstEntry();
        }
    }

    /** Returns the timer of the attempts before, which has measured their checkpoints, or else this one. */
    CheckpointTimer timer(CheckpointTimer fresh) {
        timer = timer == null ? fresh : timer;
        return timer;
    }

    /** Returns the mean time between the faults so far; it is infinite without any. */
    double secondsBetweenFaults() {
        return faults == 0 ? Double.POSITIVE_INFINITY : (System.nanoTime() - begin) * 1e-9 / faults;
    }

    /** Makes a restart {@link #isDue due}, or else returns the failure that ends the run. */
    Optional<RuntimeException> after(ShardsLostException lost) {
        Optional<LostObjectiveException> worker = lost.ofWorker();
        if (worker.isPresent()) {
            failures = rounds == failingRound ? failures + 1 : 1;
            failingRound = rounds;
            if (failures >= LostObjectiveException.ATTEMPTS) {
                return Optional.of(worker.get());
            }
            if (worker.get().isHang()) {
                residents.countHang();
            }
        }
        if (++returns > MOST_RETURNS) {
            return Optional.of(new IllegalStateException(
                    "Training has failed after " + MOST_RETURNS + " restarts from one checkpoint: " + lost.getMessage(),
                    lost));
        }
        faults += lost.isPlanned() ? 0 : 1;
        int reached = rounds;
        long at = System.nanoTime();
        pending = new Loss(
                Secrets.masked(String.valueOf(lost.getMessage())),
                reached,
                round -> lost.isPlanned() && round == reached ? 0 : (at - saved.getOrDefault(round, begin)) * 1e-9);
        return Optional.empty();
    }

    /** Takes in that Spark repeats the task of a whole run, which had completed so many rounds in so many seconds. */
    void afterLostTask(String cause, int reached, double seconds) {
        faults++;
        pending = new Loss(
                Secrets.masked(cause), reached, round -> round >= reached ? 0 : seconds * (reached - round) / reached);
    }

    boolean isDue() {
        return pending != null;
    }

    @Override
    public void close() {
        residents.close();
    }
}
