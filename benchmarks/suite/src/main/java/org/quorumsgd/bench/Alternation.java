package org.quorumsgd.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.quorumsgd.contender.Contender;

/**
 * The speed of one process over that of another, where a turn is so long that the machine changes during it. Both get their work at once, and
 * have the machine for a quarter of a second each, while the other is stopped with all its children. Waits count, but for those on a timer.
 *
 * @param factor the amount of the second for an amount of 1 of the first
 */
public record Alternation(ContenderProcess first, ContenderProcess second, int factor) implements Contender {
    private static final int SLICE_MILLIS = 250;

    @Override
    public String description() {
        return first.description() + " / " + second.description();
    }

    @Override
    public long parameters() {
        return first.parameters();
    }

    @Override
    public double run(int amount) {
        Turn above = new Turn(first, amount);
        Turn below = new Turn(second, amount * factor);
        try {
            Process shell = new ProcessBuilder("sh")
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            try (PrintStream signals = new PrintStream(shell.getOutputStream(), true, StandardCharsets.UTF_8)) {
                // Nothing stays stopped, however this JVM ends.
                signals.println(
                        "trap '' INT TERM HUP; trap 'kill -CONT " + above.processes + " " + below.processes + "' EXIT");
                while (!above.ended || !below.ended) {
                    above.slice(below, signals);
                    below.slice(above, signals);
                }
            }
            shell.waitFor();
            return above.speed / below.speed;
        } catch (IOException | InterruptedException | ExecutionException e) {
            throw new IllegalStateException(e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        first.close();
        second.close();
    }

    private static final class Turn {
        private final String processes;
        private final FutureTask<Double> work;
        private long began;
        private long ownNanos;
        private boolean ended;
        /** For each second in which it had the machine. */
        private double speed;

        Turn(ContenderProcess contender, int amount) {
            this.processes = contender.processes();
            this.work = new FutureTask<>(() -> contender.run(amount) * (System.nanoTime() - began));
        }

        void slice(Turn other, PrintStream signals) throws InterruptedException, ExecutionException {
            if (ended) {
                return;
            }
            signals.println("kill -STOP " + other.processes + "; kill -CONT " + processes);
            long begin = System.nanoTime();
            if (ownNanos == 0) {
                began = begin;
                new Thread(work).start();
            }
            try {
                speed = work.get(SLICE_MILLIS, TimeUnit.MILLISECONDS) / (ownNanos + System.nanoTime() - begin);
                ended = true;
            } catch (TimeoutException goesOn) {
                ownNanos += System.nanoTime() - begin;
            }
        }
    }
}
