package org.quorumsgd.training.preflight;

import static org.quorumsgd.training.preflight.MemoryPreflight.LIBRARY_BYTES;
import static org.quorumsgd.training.preflight.MemoryPreflight.NOTABLE_BYTES;
import static org.quorumsgd.training.preflight.MemoryPreflight.SPARK_BYTES;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.platform.resources.GrantedMemory;
import org.quorumsgd.training.workload.ByteSizes;
import org.quorumsgd.training.workload.MemoryEstimate;
import org.quorumsgd.training.workload.WorkerNeeds;

/** What {@code check} prints of a run's memory, as names and values. */
final class MemoryRows {
    private static final double GIB = 1 << 30;

    private final MemoryPreflight run;
    private final MemoryEstimate agent;
    private final GrantedMemory granted;
    private final @Nullable WorkerNeeds workers;

    MemoryRows(MemoryPreflight run) {
        this.run = run;
        this.agent = run.agent();
        this.granted = run.granted();
        this.workers = run.workers();
    }

    Map<String, String> rows() {
        Map<String, String> rows = new LinkedHashMap<>();
        rows.put(
                "driver heap",
                run.driverVectors() == 0
                        ? "Spark's own"
                        : "at least " + ByteSizes.text((long) run.driverBytes()) + " beside Spark's own");
        if (run.vocabularyBytes() >= NOTABLE_BYTES) {
            rows.put("categories", "about " + ByteSizes.text((long) run.vocabularyBytes()) + " in the driver");
        }
        rows.put("agent heap", "at least " + ByteSizes.text((long) agent.heapBytes()));
        if (agent.nativeBytes() > 0) {
            rows.put(
                    "agent off-heap", "about " + ByteSizes.text((long) agent.nativeBytes()) + " beside the libraries'");
        }
        if (agent.workerBytes() > 0) {
            rows.put("agent worker", "about " + ByteSizes.text((long) agent.workerBytes()) + " in a Python process");
        }
        Optional.ofNullable(workers).flatMap(WorkerNeeds::gpuText).ifPresent(text -> rows.put("agent GPU", text));
        if (workers != null && run.isSharded()) {
            rows.put("local disk", "up to " + ByteSizes.text((long) workers.diskBytes(granted)) + " for vectors");
        }
        if (agent.mappedBytes() > 0) {
            rows.put(
                    "agent rows",
                    "about " + ByteSizes.text((long) agent.mappedBytes()) + " on the local disk, memory-mapped");
        }
        rows.put(
                granted.local() ? "granted" : "per executor",
                String.format(
                        Locale.ROOT,
                        "%s heap (%s), %s off-heap (%s), for %d %s",
                        ByteSizes.text((long) granted.heapBytes()),
                        granted.heapSetting(),
                        ByteSizes.text((long) granted.nativeBytes()),
                        granted.nativeSetting(),
                        granted.agents(),
                        granted.agents() == 1 ? "agent" : "agents"));
        rows.put("agents that fit", fit());
        if (granted.inContainer() && workers != null) {
            double disk = (run.isSharded() ? workers.diskBytes(granted) : workers.uploadBytes(granted))
                    + granted.agents() * agent.mappedBytes();
            rows.put(
                    "to request",
                    String.format(
                            Locale.ROOT,
                            "%s = %.0fg, and in a pod ephemeral-storage: %.0fGi",
                            granted.nativeSetting(),
                            Math.ceil(run.offHeapWanted() / GIB),
                            Math.ceil(disk / GIB + 1))); // Spark's jars, logs and shuffle files take room too.
        }
        if (granted.inContainer()) {
            rows.put(
                    "JavaCPP",
                    "stops at " + ByteSizes.text((long) granted.containerBytes()) + " resident, the container's size");
        }
        return rows;
    }

    /** How many agents what is granted has room for, by the same estimates as the warnings: the least of heap and off-heap. */
    private String fit() {
        double driver = granted.local() ? run.driverBytes() + run.vocabularyBytes() : 0;
        double cached = Math.max(0, run.cacheBytes() - SPARK_BYTES) / granted.agents();
        long byHeap =
                MemoryPreflight.count(granted.heapBytes() - SPARK_BYTES - driver, Math.max(cached, agent.heapBytes()));
        String where = granted.local() ? "" : " per executor";
        double offHeap = (run.nativeBytes() + run.countedRowBytes()) / granted.agents();
        if (offHeap == 0) {
            return String.format(Locale.ROOT, "about %,d%s", byHeap, where);
        }
        long byNative = MemoryPreflight.count(granted.nativeBytes() - LIBRARY_BYTES, offHeap);
        return String.format(
                Locale.ROOT,
                "about %,d%s (heap %,d, off-heap %,d)",
                Math.min(byHeap, byNative),
                where,
                byHeap,
                byNative);
    }
}
