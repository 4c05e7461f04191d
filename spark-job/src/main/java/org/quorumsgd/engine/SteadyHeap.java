package org.quorumsgd.engine;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import java.lang.management.ManagementFactory;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.LoggerFactory;

/**
 * Lets the heap of a JVM that Quorum has not tuned grow towards its maximum, while runs exchange large vectors. G1 shrinks a heap to little more
 * than its live data, and each new array of over half a region then makes it mark the whole heap, several times in a round.
 */
final class SteadyHeap {
    private static final String LEAST_FREE = "MinHeapFreeRatio";
    private static final String MOST_FREE = "MaxHeapFreeRatio";

    /** The commands choose regions of this size. */
    private static final long TUNED_REGION_BYTES = 32 << 20;

    private static final Set<String> RUNS = new HashSet<>();
    private static boolean changed;

    private SteadyHeap() {}

    /** Does nothing after the first call of a run, or if the user has set these options. */
    static synchronized void hold(String runId, int dimension) {
        if (!RUNS.add(runId) || changed) {
            return;
        }
        try {
            long region = Long.parseLong(option("G1HeapRegionSize").getValue());
            if (region > 0
                    && region < Math.min(TUNED_REGION_BYTES, 2L * Float.BYTES * dimension)
                    && option(LEAST_FREE).getValue().equals("40")
                    && option(MOST_FREE).getValue().equals("70")) {
                jvm().setVMOption(MOST_FREE, "100");
                jvm().setVMOption(LEAST_FREE, "85");
                changed = true;
            }
        } catch (RuntimeException | LinkageError e) { // another kind of JVM
            LoggerFactory.getLogger(SteadyHeap.class).debug("The heap is left as it is", e);
        }
    }

    /** Restores the JVM's defaults when a run ends. Other runs hold the heap again in their next round, unless they have left this JVM. */
    static synchronized void release() {
        RUNS.clear();
        if (changed) {
            jvm().setVMOption(LEAST_FREE, "40");
            jvm().setVMOption(MOST_FREE, "70");
            changed = false;
        }
    }

    private static VMOption option(String name) {
        return jvm().getVMOption(name);
    }

    private static HotSpotDiagnosticMXBean jvm() {
        return ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    }
}
