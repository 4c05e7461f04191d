package org.quorumsgd.backend.python;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.IntBuffer;
import java.util.function.LongUnaryOperator;
import org.quorumsgd.model.learning.BatchSampler;

/** Tells a worker the rows and random keys of many steps at once ({@code minibatches.py}). Both follow from the step, so they reach across rounds. */
final class AnnouncedSteps {
    private static final int MOST_STEPS = 64;
    private static final int MOST_ROWS = 1 << 15;

    private final Worker worker;
    private final BatchSampler sampler;
    private final LongUnaryOperator keys;
    private final int ahead;
    private final long plannedSteps;
    /** The step that would follow the last one. */
    private long next = -1;
    /** The first step that the worker does not know. */
    private long unknown;

    /** @param ahead how many later steps the worker must know when it takes one */
    AnnouncedSteps(Worker worker, BatchSampler sampler, LongUnaryOperator keys, int ahead, long plannedSteps) {
        this.worker = worker;
        this.sampler = sampler;
        this.keys = keys;
        this.ahead = ahead;
        this.plannedSteps = plannedSteps;
    }

    /** Must precede the gradient of each step. */
    void prepareFor(long step) {
        boolean startsAgain = step != next;
        unknown = startsAgain ? step : unknown;
        next = step + 1;
        long needed = next + ahead - unknown;
        if (needed > 0) {
            // Steps after the run's end might make the sampler shuffle another epoch.
            long wanted = Math.min(Math.min(MOST_STEPS, MOST_ROWS / sampler.batchSize()), plannedSteps - unknown);
            announce((int) Math.max(needed, wanted), startsAgain);
        }
    }

    private void announce(int count, boolean startsAgain) {
        byte[] positions = new byte[Math.multiplyExact(count * Integer.BYTES, sampler.batchSize())];
        IntBuffer rows =
                ByteBuffer.wrap(positions).order(ByteOrder.nativeOrder()).asIntBuffer();
        long[] stepKeys = new long[count];
        for (int i = 0; i < count; i++) {
            rows.put(sampler.batch(unknown + i));
            stepKeys[i] = keys.applyAsLong(unknown + i);
        }
        worker.send("announce", unknown, positions, stepKeys, startsAgain);
        unknown += count;
    }
}
