package org.quorumsgd.training.preflight;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Problems;
import org.quorumsgd.platform.resources.ClusterSize;
import org.quorumsgd.platform.resources.GrantedMemory;
import org.quorumsgd.platform.resources.SparkSettings;
import org.quorumsgd.store.ObjectStores;
import org.quorumsgd.training.experiment.Experiment;
import org.quorumsgd.training.workload.ByteSizes;
import org.quorumsgd.training.workload.MemoryEstimate;
import org.quorumsgd.training.workload.WorkerNeeds;

/**
 * Whether a run fits into the memory that Spark grants, told before any work. What certainly does not fit is a problem; what
 * leaves less than Spark and the native libraries want for themselves is a warning. Memory of GPUs is told by {@code check} alone: the
 * machine on which a run begins need not be one that has them.
 *
 * @param driverVectors vectors that the driver holds at once
 * @param vocabularyBytes the driver's heap for a table's categories; a generous estimate, which therefore only leads to warnings
 * @param cacheBytes the heap that an executor needs so that Spark can cache its agents; 0 where it need not
 * @param workers null unless agents compute in Python
 */
public record MemoryPreflight(
        int agents,
        double vectorBytes,
        long driverVectors,
        double vocabularyBytes,
        MemoryEstimate agent,
        GrantedMemory granted,
        double cacheBytes,
        @Nullable WorkerNeeds workers,
        boolean isSharded) {
    /** Spark reserves this much of a heap for itself. */
    static final double SPARK_BYTES = 300 << 20;

    /** Resident size of ND4J's and OpenBLAS's code and buffers before any network, roughly. */
    static final double LIBRARY_BYTES = 250 << 20;

    /** The estimate of native memory may be this much too large, see {@code NetworkMemoryTest}. */
    private static final double NATIVE_ERROR = 2;

    static final double NOTABLE_BYTES = 1 << 20;

    public static MemoryPreflight of(Experiment experiment, ChosenPlacement placement) {
        return MemoryNeeds.of(
                experiment,
                placement,
                SparkSettings.current(),
                Runtime.getRuntime().maxMemory());
    }

    /** Adds the files that wait for their upload, if a run's output lies in an object store. */
    public MemoryPreflight writingTo(String output, org.apache.hadoop.conf.Configuration hadoop) {
        if (workers == null || !ObjectStores.contain(output, hadoop)) {
            return this;
        }
        WorkerNeeds needs = workers.uploading();
        return new MemoryPreflight(
                agents,
                vectorBytes,
                driverVectors,
                vocabularyBytes,
                needs.withUploads(agent, granted),
                granted,
                cacheBytes,
                needs,
                isSharded);
    }

    double driverBytes() {
        return driverVectors * vectorBytes;
    }

    double heapBytes() {
        return granted.agents() * agent.heapBytes() + (granted.local() ? driverBytes() : 0);
    }

    private double driverWanted() {
        return driverBytes() + vocabularyBytes + SPARK_BYTES;
    }

    private double heapWanted() {
        return Math.max(cacheBytes, heapBytes() + (granted.local() ? vocabularyBytes : 0) + SPARK_BYTES);
    }

    double nativeBytes() {
        return granted.agents() * (agent.nativeBytes() + (granted.inContainer() ? agent.workerBytes() : 0));
    }

    /** Returns the bytes of mapped rows that count against the container. Elsewhere the operating system drops pages as it needs. */
    double countedRowBytes() {
        return granted.countsMappedFiles() ? granted.agents() * agent.mappedBytes() : 0;
    }

    double offHeapWanted() {
        return nativeBytes() + countedRowBytes() + LIBRARY_BYTES;
    }

    private String offHeap() {
        return (agent.workerBytes() > 0 ? "Python workers" : "off-heap memory")
                + (countedRowBytes() > 0 ? " and memory-mapped rows" : "");
    }

    /** Adds what cannot fit. A PyTorch model gets one line with all settings, and must leave Spark its own part of each heap. */
    public void check(Problems problems) {
        if (workers == null) {
            check(problems, 0);
            return;
        }
        Problems all = new Problems();
        check(all, SPARK_BYTES);
        workers.check(granted, isSharded, all);
        if (!granted.local()) {
            workers.checkDriver(all);
        }
        if (!all.isEmpty()) {
            problems.add(String.join("; ", all.lines()));
        }
    }

    private void check(Problems problems, double reservedBytes) {
        if (!granted.local() && driverBytes() + reservedBytes > granted.driverHeapBytes()) {
            problems.add(sentence(GrantedMemory.DRIVER, granted.driverHeapBytes(), driverWanted(), "driver"));
        }
        if (Math.max(heapBytes() + reservedBytes, cacheBytes) > granted.heapBytes()) {
            problems.add(sentence(granted.heapSetting(), granted.heapBytes(), heapWanted(), "heap"));
        }
        boolean rowsOverflow = countedRowBytes() > 0
                && countedRowBytes() + Math.min(heapBytes(), granted.heapBytes()) > granted.containerBytes();
        if (nativeBytes() / NATIVE_ERROR > granted.nativeBytes()
                || rowsOverflow
                || (workers != null && granted.isExceededBy(nativeBytes()))) {
            problems.add(sentence(granted.nativeSetting(), granted.nativeBytes(), offHeapWanted(), offHeap()));
        }
    }

    boolean fits() {
        Problems problems = new Problems();
        check(problems);
        return problems.isEmpty();
    }

    /** What may not fit, one line each. */
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        if (!granted.local() && driverWanted() > granted.driverHeapBytes()) {
            warnings.add(tight(GrantedMemory.DRIVER, granted.driverHeapBytes(), driverWanted(), "driver"));
        }
        if (heapWanted() > granted.heapBytes()) {
            warnings.add(tight(granted.heapSetting(), granted.heapBytes(), heapWanted(), "heap"));
        }
        if (nativeBytes() + countedRowBytes() > 0 && offHeapWanted() > granted.nativeBytes()) {
            warnings.add(tight(granted.nativeSetting(), granted.nativeBytes(), offHeapWanted(), offHeap()));
        }
        if (workers != null) {
            workers.warning(granted, agent.workerBytes()).ifPresent(warnings::add);
        }
        if (workers != null && isSharded) {
            workers.diskWarning(granted, ClusterSize.mostOnAHost()).ifPresent(warnings::add);
        }
        return warnings;
    }

    /** For {@code check}, name to value. */
    public Map<String, String> rows() {
        return new MemoryRows(this).rows();
    }

    /** How many runs like this one what is granted has room for at a time, by the same estimates as the warnings; at least this one. */
    int runsThatFit() {
        long byHeap = count(granted.heapBytes() - SPARK_BYTES, heapBytes() + vocabularyBytes);
        long byNative = nativeBytes() == 0 ? byHeap : count(granted.nativeBytes() - LIBRARY_BYTES, nativeBytes());
        return (int) Math.max(1, Math.min(Integer.MAX_VALUE, Math.min(byHeap, byNative)));
    }

    static long count(double bytes, double each) {
        return (long) Math.max(0, bytes / each);
    }

    private String sentence(String setting, double value, double needed, String what) {
        return "Invalid " + setting + ": " + ByteSizes.text((long) value) + " (expected at least "
                + ByteSizes.text((long) needed) + ", " + reason(what) + ")";
    }

    private String tight(String setting, double value, double needed, String what) {
        return setting + " = " + ByteSizes.text((long) value) + " may be too small: about "
                + ByteSizes.text((long) needed) + " is needed for " + reason(what);
    }

    private String reason(String what) {
        boolean inDriver = what.equals("driver") || (what.equals("heap") && granted.local());
        String vectors = switch (what) {
            case "driver" -> "the driver's vectors of " + agents + " agents";
            default -> "the " + what + " of " + granted.agents() + (granted.agents() == 1 ? " agent" : " agents");
        };
        return vectors + (inDriver && vocabularyBytes >= NOTABLE_BYTES ? " and the table's categories" : "");
    }
}
