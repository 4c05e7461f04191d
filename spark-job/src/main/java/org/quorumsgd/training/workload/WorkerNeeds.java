package org.quorumsgd.training.workload;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.apache.spark.SparkConf;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.backend.python.DeviceMemory;
import org.quorumsgd.backend.python.ModelSize;
import org.quorumsgd.config.AgentPlacement;
import org.quorumsgd.config.ClockName;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.DeadlineAction;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.LongRounds;
import org.quorumsgd.config.OptimiserName;
import org.quorumsgd.config.Problems;
import org.quorumsgd.platform.resources.GrantedCompute;
import org.quorumsgd.platform.resources.GrantedMemory;
import org.quorumsgd.platform.resources.Machine;
import org.quorumsgd.platform.resources.SparkSettings;
import org.quorumsgd.vector.Slices;

/**
 * The memory and local disk of a PyTorch model's agents. docs/clusters.md gives the formula.
 *
 * @param machine that of the trial's executor, which stands for all
 * @param gpu null on a CPU, and before the trial
 * @param statisticsBytes the buffers that training changes, which pass through the heap whole
 * @param codeBytes the user's code, with any values that were pickled into it
 * @param projects whether the optimiser takes a step of length 0 after each exchange, on a copy of its state
 * @param rows the needs of an agent's rows, and of the processes that prepare them
 * @param uploads whether the run is written to an object store, for which each file is first written to the local disk
 */
public record WorkerNeeds(
        Configuration configuration,
        ModelSize size,
        Machine machine,
        @Nullable DeviceMemory gpu,
        double statisticsBytes,
        double codeBytes,
        boolean usesOwnOptimiser,
        boolean projects,
        MemoryEstimate rows,
        boolean uploads) {

    private static final long LONGEST_VECTOR = Integer.MAX_VALUE - 8;

    /** The slices of common vectors, intermediate results and the next fetch in an exchange. */
    private static final int COMMON_SLICES = 20;

    /** G1 rounds a slice up to whole regions. */
    private static final double SLICE_BYTES = 1.5 * Slices.LENGTH * Float.BYTES;

    /** The copies of an object that serializing, sending and reading it take. */
    private static final int SENT_COPIES = 3;

    /** The initial values, and the common vectors of a resumed run or the files of the fitted model. */
    private static final int DRIVER_FILES = 5;

    private static final double LIBRARY_BYTES = 250 << 20;

    /** Makes those of a run whose output is not known yet. */
    public WorkerNeeds(
            Configuration configuration,
            ModelSize size,
            Machine machine,
            @Nullable DeviceMemory gpu,
            double statisticsBytes,
            double codeBytes,
            boolean usesOwnOptimiser,
            boolean projects,
            MemoryEstimate rows) {
        this(configuration, size, machine, gpu, statisticsBytes, codeBytes, usesOwnOptimiser, projects, rows, false);
    }

    public WorkerNeeds uploading() {
        return new WorkerNeeds(
                configuration, size, machine, gpu, statisticsBytes, codeBytes, usesOwnOptimiser, projects, rows, true);
    }

    /** Adds the files on their way to an object store to an agent's memory, if the local disk is in memory. */
    public MemoryEstimate withUploads(MemoryEstimate agent, GrantedMemory granted) {
        return agent.withWorker(
                agent.workerBytes() + (machine.isDiskInMemory() ? uploadBytes(granted) / granted.agents() : 0));
    }

    /** Returns the check of a model that has only been built. */
    static ModelSize.Admission admission(Configuration configuration, GrantedMemory granted) {
        boolean mayBeOwn = !configuration.states(Keys.OPTIMISER_NAME)
                || configuration.value(Keys.OPTIMISER_NAME) == OptimiserName.PYTHON;
        boolean mayBeSharded = configuration.value(Keys.CLOCK) == ClockName.NONE
                && configuration.value(Keys.DEADLINE_ACTION) == DeadlineAction.WAIT
                && List.of(AgentPlacement.AUTO, AgentPlacement.SHARDED).contains(configuration.value(Keys.PLACEMENT));
        return (size, machine) -> {
            WorkerNeeds needs = new WorkerNeeds(
                    configuration,
                    size,
                    machine,
                    null,
                    0,
                    0,
                    mayBeOwn && size.hasOptimiser(),
                    false,
                    new MemoryEstimate(0, 0, 0));
            Problems problems = new Problems();
            if (granted.isExceededBy(size.workerBytes())) {
                problems.invalid(
                        granted.nativeSetting(),
                        text(granted.nativeBytes()),
                        "at least " + text(granted.agents() * needs.workerBytes(granted) + LIBRARY_BYTES)
                                + " for the Python workers of " + agents(granted) + ", and more for the activations");
            }
            needs.check(granted, mayBeSharded && needs.prefersFiles(), problems);
            if (!problems.isEmpty()) {
                throw InvalidInputException.of(String.join("; ", problems.lines()));
            }
        };
    }

    public boolean isLarge() {
        return size.parameters() >= LongRounds.LARGE;
    }

    /** Returns whether the run is best sharded, whatever the cluster. The forecast and large buffers go through the driver in any case. */
    public boolean prefersFiles() {
        return isLarge() && statisticsBytes <= vectorBytes() / 8 && configuration.value(Keys.THEORY_LANCZOS_STEPS) == 0;
    }

    /** Returns what an agent writes into a checkpoint. */
    public double checkpointBytes() {
        return (configuration.value(Keys.EXCHANGE_DELAY) > 0 ? 2 : 1) * vectorBytes() + stateBytes();
    }

    private double vectorBytes() {
        return (double) Float.BYTES * size.parameters();
    }

    private double stateBytes() {
        return usesOwnOptimiser()
                ? (double) Float.BYTES * size.optimiserFloatsIn(configuration)
                : (configuration.value(Keys.OPTIMISER_NAME).isAdam() ? 2 : 1) * vectorBytes();
    }

    /**
     * Returns the needs of an agent whose vectors lie in files.
     *
     * @param readsWholeVectors whether compression, probes or the forecast bring vectors onto the heap
     */
    public MemoryEstimate inFiles(GrantedMemory granted, boolean readsWholeVectors) {
        int agents = configuration.value(Keys.AGENTS);
        int ofAgents = agents * (configuration.value(Keys.COUPLING_VELOCITY_GAIN) > 0 ? 2 : 1);
        double slicesEach = Math.min(1, (double) size.parameters() / Slices.LENGTH / granted.agents());
        double resting = rows.heapBytes() + sentBytes(granted) + (readsWholeVectors ? vectorBytes() : 0);
        double atWork = (ofAgents + COMMON_SLICES) * SLICE_BYTES * slicesEach
                + (readsWholeVectors ? MemoryEstimate.VECTORS * vectorBytes() : 0);
        return new MemoryEstimate(resting + atWork, resting, 0, rows.mappedBytes(), workerBytes(granted));
    }

    /** Returns an agent's buffers, and its share of the code, which a JVM holds once. */
    double sentBytes(GrantedMemory granted) {
        return SENT_COPIES * (2 * statisticsBytes + codeBytes / granted.agents());
    }

    private double workerBytes(GrantedMemory granted) {
        return size.workerBytes()
                + rows.workerBytes()
                + (size.onHost() ? bytesBeyondTrial() : 0)
                + (machine.isDiskInMemory() ? diskBytes(granted) / granted.agents() : 0);
    }

    /** Returns a model under evaluation, and the vectors of optimisers that the trial does not run. */
    private double bytesBeyondTrial() {
        double ofOptimiser = !usesOwnOptimiser() || projects
                ? stateBytes() + 2 * vectorBytes()
                : stateBytes() - (double) Float.BYTES * size.optimiserFloats();
        return vectorBytes() + ofOptimiser;
    }

    /** Returns how many agents the GPUs of one executor hold, or of the driver in local mode. */
    public int agentsOnGpus(SparkConf conf) {
        return gpu == null
                ? Integer.MAX_VALUE
                : (int) Math.min(
                        Integer.MAX_VALUE, GrantedCompute.workersOnGpus(conf, gpu.workers(bytesBeyondTrial())));
    }

    /** Returns whether that is fewer than all, so that it matters where the agents go. */
    public boolean isLimitedByGpus(SparkConf conf) {
        return agentsOnGpus(conf) < configuration.value(Keys.AGENTS);
    }

    /** Returns a line for {@code check} if the agents compute on a GPU. */
    public Optional<String> gpuText() {
        return Optional.ofNullable(gpu)
                .map(memory ->
                        "about " + text(memory.peakBytes() + bytesBeyondTrial()) + " of " + text(memory.totalBytes()));
    }

    /** Returns the files of an executor: two states of each agent, the quorum variable, a model under evaluation, and its share of the common vectors: old, new and being saved. */
    public double diskBytes(GrantedMemory granted) {
        int agents = configuration.value(Keys.AGENTS);
        double ofAgent = 3 * vectorBytes() + 2 * stateBytes();
        double common =
                2 + (agents > 1 ? 14.0 : 3.0) * granted.agents() / agents + (granted.local() ? DRIVER_FILES : 0);
        return Math.max(granted.agents() * ofAgent + common * vectorBytes() + uploadBytes(granted), trialDiskBytes());
    }

    /** Each agent uploads one file at a time, and the driver only after them. The state of the model's own optimiser is one file. */
    public double uploadBytes(GrantedMemory granted) {
        double largest = Math.max(vectorBytes(), usesOwnOptimiser() ? stateBytes() : 0);
        return uploads ? granted.agents() * largest : 0;
    }

    private double trialDiskBytes() {
        return size.frozenBytes() + 2 * vectorBytes();
    }

    /** Adds what the length of a vector, the memory of an executor's machine or its disk rule out. */
    public void check(GrantedMemory granted, boolean isSharded, Problems problems) {
        double disk = isSharded ? diskBytes(granted) : Math.max(trialDiskBytes(), uploadBytes(granted));
        long longest = Math.max(size.parameters(), usesOwnOptimiser() ? size.optimiserFloatsIn(configuration) : 0);
        if (longest > LONGEST_VECTOR) {
            problems.invalid(
                    "model",
                    String.format(Locale.ROOT, "%,d trained parameters", size.parameters()),
                    String.format(Locale.ROOT, "at most %,d with its optimiser; freeze some, or train adapters", (long)
                            ((double) LONGEST_VECTOR / longest * size.parameters())));
        }
        double held =
                (size.onHost() ? granted.agents() * (2 * vectorBytes() + stateBytes() + size.privateFrozenBytes()) : 0)
                        + (machine.isDiskInMemory() ? disk : 0);
        if (!granted.inContainer() && held > machine.memoryBytes()) {
            problems.invalid(
                    "memory of the machine",
                    text(machine.memoryBytes()),
                    "more than " + text(held) + " for the vectors of " + agents(granted)
                            + "; lower agents, use more machines, or freeze parameters");
        }
        int fitting = agentsOnGpus(SparkSettings.current());
        if (granted.agents() > fitting) {
            problems.invalid(
                    configuration,
                    Keys.AGENTS,
                    "at most " + fitting + (granted.local() ? "" : " for each executor") + ", because one takes "
                            + gpuText().orElse("") + " on the GPU; a smaller micro_batch_size takes less");
        }
        requireDisk(machine, disk, agents(granted), problems);
    }

    /** Returns a line if the executors of a sharded run may fill the disk of their host together. Spark may spread the agents better. */
    public Optional<String> diskWarning(GrantedMemory granted, int executorsOnAHost) {
        int withAgents = (configuration.value(Keys.AGENTS) + granted.agents() - 1) / granted.agents();
        int neighbours = Math.min(executorsOnAHost, withAgents);
        double all = neighbours * diskBytes(granted);
        return neighbours <= 1 || all <= machine.freeDiskBytes()
                ? Optional.empty()
                : Optional.of("The " + text(machine.freeDiskBytes()) + " free in " + machine.directory()
                        + " (spark.local.dir) may be too little: up to " + text(all) + " is needed for the vectors of "
                        + neighbours + " executors on one host");
    }

    /** Returns a line if workers of this size may not fit into their machine, although their vectors do. Resident sizes count shared libraries many times. */
    public Optional<String> warning(GrantedMemory granted, double workerBytes) {
        if (gpu != null && gpu.peakBytes() + bytesBeyondTrial() > gpu.totalBytes()) {
            return Optional.of("The GPU's memory may be too little: an agent takes "
                    + gpuText().orElse("") + ". A smaller micro_batch_size takes less");
        }
        double all = granted.agents() * (workerBytes - LIBRARY_BYTES);
        return granted.inContainer() || all <= machine.memoryBytes()
                ? Optional.empty()
                : Optional.of("The machine's " + text(machine.memoryBytes()) + " may be too little: about " + text(all)
                        + " is needed for the Python workers of " + agents(granted));
    }

    /** Adds a problem if this JVM, as the driver, has too little disk. */
    public void checkDriver(Problems problems) {
        requireDisk(Machine.here(), (DRIVER_FILES - 1 + (uploads ? 1 : 0)) * vectorBytes(), "the driver", problems);
    }

    private static void requireDisk(Machine of, double bytes, String whose, Problems problems) {
        if (bytes > of.freeDiskBytes()) {
            problems.invalid(
                    "spark.local.dir",
                    text(of.freeDiskBytes()) + " free in " + of.directory(),
                    "at least " + text(bytes) + " for the vectors of " + whose);
        }
    }

    private static String agents(GrantedMemory granted) {
        return granted.agents() + (granted.agents() == 1 ? " agent" : " agents");
    }

    private static String text(double bytes) {
        return ByteSizes.text((long) bytes);
    }
}
