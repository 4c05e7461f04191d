package org.quorumsgd.preflight;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.apache.spark.SparkConf;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.Algorithm;
import org.quorumsgd.config.ClockName;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.DeadlineAction;
import org.quorumsgd.config.KeptModel;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.OptimiserName;
import org.quorumsgd.config.Problems;
import org.quorumsgd.experiment.Experiment;
import org.quorumsgd.files.ObjectStores;
import org.quorumsgd.resources.ClusterSize;
import org.quorumsgd.resources.GrantedCompute;
import org.quorumsgd.resources.GrantedMemory;
import org.quorumsgd.resources.SparkSettings;
import org.quorumsgd.workload.ByteSizes;
import org.quorumsgd.workload.MemoryEstimate;
import org.quorumsgd.workload.WorkerNeeds;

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
    private static final double SPARK_BYTES = 300 << 20;

    /** Resident size of ND4J's and OpenBLAS's code and buffers before any network, roughly. */
    private static final double LIBRARY_BYTES = 250 << 20;

    /** The estimate of native memory may be this much too large, see {@code NetworkMemoryTest}. */
    private static final double NATIVE_ERROR = 2;

    private static final double NOTABLE_BYTES = 1 << 20;
    private static final double GIB = 1 << 30;

    /** The vectors that the driver holds for each group in synchronous training. */
    public static final int VECTORS_OF_A_GROUP = 6;

    /** Those that it holds for each agent. */
    public static final double VECTORS_OF_A_REPORT = 2.2;

    /** Spark reserves 1.5 times an agent's new state while it holds the old one. */
    private static final double CACHED_STATES = 2.5;

    public static MemoryPreflight of(Experiment experiment, ChosenPlacement placement) {
        return of(
                experiment,
                placement,
                SparkSettings.current(),
                Runtime.getRuntime().maxMemory());
    }

    static MemoryPreflight of(
            Experiment experiment, ChosenPlacement placement, SparkConf conf, double driverHeapBytes) {
        GrantedMemory granted = GrantedMemory.of(conf, driverHeapBytes, experiment.agents());
        return switch (placement.place()) {
            case DRIVER -> of(experiment, granted);
            case TASKS -> of(experiment, granted).caching(experiment, conf);
            case ONE_TASK -> of(experiment, granted.together(experiment.agents()));
            case SHARDS -> sharded(experiment, granted, GrantedCompute.tasksAtATime(conf));
        };
    }

    /** Agents that Spark cannot cache would repeat their rounds since the last cut of the lineage, in every round. */
    private MemoryPreflight caching(Experiment experiment, SparkConf conf) {
        if (granted.local() || experiment.isAsynchronous()) {
            return this;
        }
        double states = (granted.agents() * 2 + CACHED_STATES - 2) * experiment.stateBytes();
        double heap = SPARK_BYTES + states / conf.getDouble("spark.memory.fraction", 0.6);
        return new MemoryPreflight(
                agents, vectorBytes, driverVectors, vocabularyBytes, agent, granted, heap, workers, false);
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

    /** Returns whether Spark can cache the agents of a run that is spread. */
    static boolean cachesAgents(Experiment experiment, SparkConf conf) {
        MemoryPreflight spread =
                of(experiment, GrantedMemory.of(conf, 0, experiment.agents())).caching(experiment, conf);
        return spread.cacheBytes <= spread.granted.heapBytes();
    }

    /** The driver holds no vector, and only agents that are at work have theirs on the heap. */
    private static MemoryPreflight sharded(Experiment experiment, GrantedMemory granted, int atWork) {

        double resting = Math.max(0, 1 - (double) atWork / granted.agents());
        WorkerNeeds workers = experiment.workload().workers().orElse(null);
        // The buffers of a PyTorch model come with each report, and go out with each order.
        double buffers = workers == null ? 0 : workers.statisticsBytes();
        return new MemoryPreflight(
                experiment.agents(),
                buffers,
                buffers == 0 ? 0 : VECTORS_OF_A_GROUP * (experiment.agents() + 1L),
                experiment.workload().vocabularyBytes(),
                ofAShardedAgent(experiment, granted).resting(resting),
                granted,
                0,
                workers,
                true);
    }

    /** Returns the needs of an agent of a sharded run. */
    public static MemoryEstimate ofAShardedAgent(Experiment experiment, GrantedMemory granted) {
        Configuration configuration = experiment.configuration();
        boolean readsWholeVectors = experiment.compresses()
                || configuration.value(Keys.PROBE_EVERY_EPOCHS) > 0
                || configuration.value(Keys.THEORY_LANCZOS_STEPS) > 0;
        return experiment
                .workload()
                .workers()
                .map(workers -> workers.inFiles(granted, readsWholeVectors))
                .orElseGet(() -> ofAnAgent(experiment));
    }

    private static MemoryPreflight of(Experiment experiment, GrantedMemory granted) {
        Configuration configuration = experiment.configuration();
        return new MemoryPreflight(
                experiment.agents(),
                (double) experiment.workload().parameters() * Float.BYTES,
                driverVectors(configuration) + deliveredVectors(configuration),
                experiment.workload().vocabularyBytes(),
                ofAnAgent(experiment),
                granted,
                0,
                experiment.workload().workers().orElse(null),
                false);
    }

    /** At work an agent also has on the heap Adam's old and new squares; one that compresses or delays, its two estimates and a message. */
    public static MemoryEstimate ofAnAgent(Experiment experiment) {
        MemoryEstimate agent = experiment.workload().agentMemory();
        double oldAndNew = 2.0 * Float.BYTES * experiment.workload().parameters();
        double more = (experiment.keepsSquares() ? oldAndNew : 0)
                + (experiment.compresses()
                        ? oldAndNew + experiment.bytesOfAnAgent()
                        : experiment.delays() ? oldAndNew : 0);
        return new MemoryEstimate(
                agent.heapBytes() + more,
                agent.restingBytes(),
                agent.nativeBytes(),
                agent.mappedBytes(),
                agent.workerBytes());
    }

    /**
     * 6 of its own, 1.2 an agent, and the results of a round as they come in; twice as many where velocities are coupled. Where rounds may end
     * without late agents, everybody's last report beside. On a clock there are for each agent its newest position and the one in the last round, what it pulled, its work on the way out and its
     * report on the way back; where it feels a gain the signal beside, for momentum three velocities, and for gem what the server remembers of it, now and in the last round. Without a server there are for each agent its
     * model now and in the last round, its work on the way out, its gradient on the way back, the sum of a period, what is under way
     * on the links at the least, and for momentum its velocity and the point ahead. Lanczos'
     * basis, in double precision, is gone before the first round.
     */
    private static long driverVectors(Configuration configuration) {
        long agents = configuration.value(Keys.AGENTS);
        if (configuration.value(Keys.ALGORITHM).isDecentralized()) {
            long period = configuration.value(Keys.COUPLING_PERIOD) == 1 ? 0 : 1;
            long underWay = 1 + (long) Math.ceil(configuration.value(Keys.LINK_DELAY_MEAN));
            long velocities = configuration.value(Keys.OPTIMISER_NAME) == OptimiserName.SGD ? 0 : 2;
            return 6 + agents * (4 + period + underWay + velocities);
        }
        if (configuration.value(Keys.CLOCK) != ClockName.NONE) {
            long signal = configuration.rule().hasGain() ? 1 : 0;
            long velocities = configuration.value(Keys.OPTIMISER_NAME) == OptimiserName.SGD ? 0 : 3;
            long remembered = configuration.value(Keys.ALGORITHM) == Algorithm.GEM ? 4 : 0;
            return 6 + agents * (5 + signal + velocities + remembered);
        }
        double kept = configuration.value(Keys.DEADLINE_ACTION) == DeadlineAction.QUORUM_FRACTION ? 1 : 0;
        double each = (VECTORS_OF_A_REPORT + kept) * (configuration.value(Keys.COUPLING_VELOCITY_GAIN) > 0 ? 2 : 1);
        int lanczosSteps = configuration.value(Keys.THEORY_LANCZOS_STEPS);
        long forecast = lanczosSteps == 0 ? 0 : agents + 2L * (lanczosSteps + 2);
        return VECTORS_OF_A_GROUP + Math.max((long) Math.ceil(each * agents), forecast);
    }

    /** Each group after the first has 6 vectors of its own, and each of the best models has one for each group. */
    private static long deliveredVectors(Configuration configuration) {
        long groups = configuration.value(Keys.GROUPS);
        long kept = configuration.value(Keys.SELECTION_KEEP) == KeptModel.BEST
                ? configuration.value(Keys.SELECTION_MODELS)
                : 0;
        return VECTORS_OF_A_GROUP * (groups - 1) + kept * groups;
    }

    private double driverBytes() {
        return driverVectors * vectorBytes;
    }

    private double heapBytes() {
        return granted.agents() * agent.heapBytes() + (granted.local() ? driverBytes() : 0);
    }

    private double driverWanted() {
        return driverBytes() + vocabularyBytes + SPARK_BYTES;
    }

    private double heapWanted() {
        return Math.max(cacheBytes, heapBytes() + (granted.local() ? vocabularyBytes : 0) + SPARK_BYTES);
    }

    private double nativeBytes() {
        return granted.agents() * (agent.nativeBytes() + (granted.inContainer() ? agent.workerBytes() : 0));
    }

    /** Returns the bytes of mapped rows that count against the container. Elsewhere the operating system drops pages as it needs. */
    private double countedRowBytes() {
        return granted.countsMappedFiles() ? granted.agents() * agent.mappedBytes() : 0;
    }

    private double offHeapWanted() {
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
        Map<String, String> rows = new LinkedHashMap<>();
        rows.put(
                "driver heap",
                driverVectors == 0
                        ? "Spark's own"
                        : "at least " + ByteSizes.text((long) driverBytes()) + " beside Spark's own");
        if (vocabularyBytes >= NOTABLE_BYTES) {
            rows.put("categories", "about " + ByteSizes.text((long) vocabularyBytes) + " in the driver");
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
        if (workers != null && isSharded) {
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
            double disk = (isSharded ? workers.diskBytes(granted) : workers.uploadBytes(granted))
                    + granted.agents() * agent.mappedBytes();
            rows.put(
                    "to request",
                    String.format(
                            Locale.ROOT,
                            "%s = %.0fg, and in a pod ephemeral-storage: %.0fGi",
                            granted.nativeSetting(),
                            Math.ceil(offHeapWanted() / GIB),
                            Math.ceil(disk / GIB + 1))); // Spark's jars, logs and shuffle files take room too.
        }
        if (granted.inContainer()) {
            rows.put(
                    "JavaCPP",
                    "stops at " + ByteSizes.text((long) granted.containerBytes()) + " resident, the container's size");
        }
        return rows;
    }

    /** Whether this JVM, as the driver, has room for the whole vectors of all agents, by the same estimates as the warnings. */
    public static boolean driverHoldsAllAgents(Experiment experiment) {
        return wholeVectorBytes(experiment) + SPARK_BYTES
                <= Runtime.getRuntime().maxMemory();
    }

    /** What a driver holds of a run that is not sharded. */
    static double wholeVectorBytes(Experiment experiment) {
        return (double) Float.BYTES
                * experiment.workload().parameters()
                * (driverVectors(experiment.configuration()) + deliveredVectors(experiment.configuration()));
    }

    /** Whether an executor has room for a whole run like this on each of its cores, by the same estimates as the warnings. */
    static boolean fitsEveryCore(Experiment experiment, SparkConf conf) {
        GrantedMemory executor = GrantedMemory.of(conf, 0, experiment.agents()).together(experiment.agents());
        MemoryPreflight run = of(experiment, executor);
        int cores = GrantedCompute.tasksAtATime(conf);
        return cores * run.heapBytes() + SPARK_BYTES <= executor.heapBytes()
                && cores * run.nativeBytes() + LIBRARY_BYTES <= executor.nativeBytes();
    }

    /** How many runs like this one what is granted has room for at a time, by the same estimates as the warnings; at least this one. */
    int runsThatFit() {
        long byHeap = count(granted.heapBytes() - SPARK_BYTES, heapBytes() + vocabularyBytes);
        long byNative = nativeBytes() == 0 ? byHeap : count(granted.nativeBytes() - LIBRARY_BYTES, nativeBytes());
        return (int) Math.max(1, Math.min(Integer.MAX_VALUE, Math.min(byHeap, byNative)));
    }

    /** How many agents what is granted has room for, by the same estimates as the warnings: the least of heap and off-heap. */
    private String fit() {
        double driver = granted.local() ? driverBytes() + vocabularyBytes : 0;
        double cached = Math.max(0, cacheBytes - SPARK_BYTES) / granted.agents();
        long byHeap = count(granted.heapBytes() - SPARK_BYTES - driver, Math.max(cached, agent.heapBytes()));
        String where = granted.local() ? "" : " per executor";
        double offHeap = (nativeBytes() + countedRowBytes()) / granted.agents();
        if (offHeap == 0) {
            return String.format(Locale.ROOT, "about %,d%s", byHeap, where);
        }
        long byNative = count(granted.nativeBytes() - LIBRARY_BYTES, offHeap);
        return String.format(
                Locale.ROOT,
                "about %,d%s (heap %,d, off-heap %,d)",
                Math.min(byHeap, byNative),
                where,
                byHeap,
                byNative);
    }

    private static long count(double bytes, double each) {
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
