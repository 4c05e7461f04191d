package org.quorumsgd.backend.torch;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.Properties;
import org.bytedeco.javacpp.Loader;
import org.bytedeco.javacpp.Pointer;
import org.bytedeco.javacpp.PointerPointer;
import org.bytedeco.openblas.global.openblas;
import org.bytedeco.pytorch.Context;
import org.bytedeco.pytorch.global.torch;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.config.GpuAlgorithms;
import org.quorumsgd.config.InvalidInputException;

/**
 * Loads libtorch, once a JVM, and gives each of its operators one thread: bits repeat for a fixed number only, and agents share
 * the cores. Idempotent and thread-safe.
 */
public final class TorchLibrary {
    private static final String EXTENSION = "platform.extension";
    private static final String GPU = CudaLibraries.EXTENSION;
    private static final String CLEARED = "--caffe2_cpu_allocator_do_zero_fill=1";
    private static final String LOGGER = "org.bytedeco.javacpp.logger";
    private static final String PROCESS_LIMIT = "org.bytedeco.javacpp.maxphysicalbytes";

    private static volatile @Nullable TorchReport report;
    private static @Nullable GpuAlgorithms algorithms;

    private TorchLibrary() {}

    /** @throws InvalidInputException where the library cannot be loaded */
    public static TorchReport enable() {
        TorchReport known = report;
        return known != null ? known : enableOnce();
    }

    /** Returns why libtorch computes on the CPU in this process, and the cure; nothing if it uses another device. */
    public static Optional<String> gpuObstacle() {
        setDefaults();
        Optional<String> obstacle = CudaLibraries.obstacle();
        if (report == null && obstacle.isPresent()) {
            return obstacle; // without loading a library that the run may not use
        }
        return enable().device().equals("cpu")
                ? Optional.of(obstacle.orElseGet(CudaLibraries::whyNoDevice))
                : Optional.empty();
    }

    /** JavaCPP reads these properties once, at its first use. */
    private static void setDefaults() {
        // It would warn on the console that OpenBLAS is older than itself.
        System.getProperties().putIfAbsent(LOGGER, "slf4j");
        // It would limit the process to four times its heap, however much memory Spark grants beside that.
        System.getProperties().putIfAbsent(PROCESS_LIMIT, "0");
    }

    private static synchronized TorchReport enableOnce() {
        TorchReport known = report;
        if (known != null) {
            return known;
        }
        setDefaults();
        String device;
        boolean oneDnn;
        try {
            load();
            clearMemory();
            openblas.blas_set_num_threads(1);
            torch.set_num_threads(1);
            oneDnn = OneDnn.enableWhereRight();
            device = torch.cuda_is_available() ? gpu() : "cpu";
        } catch (LinkageError e) {
            throw InvalidInputException.of(
                    "Invalid model.backend: torch (expected libtorch, which cannot be loaded for "
                            + Loader.getPlatform() + ": " + reason(e) + ")");
        }
        TorchReport made = new TorchReport(version(), torch.get_num_threads(), oneDnn, device);
        report = made;
        return made;
    }

    /**
     * Has libtorch clear what it takes from the system's memory. Where a number of channels is no multiple of 16, oneDNN pads the weights
     * of a convolution and leaves some of the padding as it finds it. That is multiplied by zero, but infinity and NaN give NaN.
     */
    private static void clearMemory() {
        int[] count = {2};
        if (!torch.ParseCommandLineFlags(count, new PointerPointer<>("quorum", CLEARED))) {
            throw new IllegalStateException("libtorch does not know " + CLEARED);
        }
    }

    /**
     * Returns whether libtorch has chosen its kernels for AVX2, and OpenBLAS those for AMD's Zen. This is the meaning of
     * {@code model.cpu-convolution = auto} in existing manifests, so further processors need a new value.
     */
    static boolean hasZenKernels() {
        // JavaCPP does not bind openblas_get_corename, which compares the same symbols.
        Pointer chosen = Loader.addressof("gotoblas");
        Pointer zen = Loader.addressof("gotoblas_ZEN");
        return chosen != null
                && zen != null
                && zen.equals(new PointerPointer<>(chosen).get(0))
                && torch.get_cpu_capability().getString().equals("AVX2");
    }

    /** The first GPU that this process sees, told to compute with whole floats. */
    private static String gpu() {
        Context context = torch.globalContext();
        context.setAllowTF32CuDNN(false);
        context.setAllowTF32CuBLAS(false);
        tell(GpuAlgorithms.DETERMINISTIC);
        return "cuda:0";
    }

    /**
     * How convolutions of this process compute on its GPU; processors know one way. cuBLAS repeats its bits by a setting of the
     * environment, see {@code SparkDefaults}.
     *
     * @throws InvalidInputException where another run has said otherwise: all agents of a process share the choice
     */
    static synchronized void choose(GpuAlgorithms chosen) {
        enable();
        if (algorithms != null && algorithms != chosen) {
            throw InvalidInputException.of("Invalid model.gpu-algorithms: " + chosen.label() + " (expected "
                    + algorithms.label() + ", which another run of this application has chosen)");
        }
        algorithms = chosen;
        tell(chosen);
    }

    static void tell(GpuAlgorithms chosen) {
        Context context = torch.globalContext();
        context.setDeterministicCuDNN(chosen == GpuAlgorithms.DETERMINISTIC);
        context.setBenchmarkCuDNN(chosen == GpuAlgorithms.FAST);
    }

    /**
     * To be called before the first operator of a thread. OpenMP keeps a number of threads for each of them, which libtorch
     * sets where it splits work itself, but oneDNN does not wait for that.
     */
    static void oneThread() {
        if (torch.get_num_threads() != 1) {
            torch.set_num_threads(1);
        }
    }

    /**
     * The GPU build has libtorch twice, and takes the one for GPUs only where CUDA's libraries are. JavaCPP chooses by the extension of the
     * platform's name, which Deeplearning4j may have set too. Without any, even an empty one, it would try both and mix their files.
     */
    private static void chooseLibrary(Properties properties) {
        if (!CudaLibraries.isGpuBuild()) {
            return;
        }
        properties.putIfAbsent(EXTENSION, "");
        if (CudaLibraries.obstacle().isEmpty()) {
            CudaLibraries.unpack();
            properties.setProperty(
                    EXTENSION,
                    withGpus(properties.getProperty(EXTENSION, ""), properties.getProperty("platform.path.separator")));
        }
    }

    static String withGpus(String chosen, String separator) {
        return chosen.contains(GPU) ? chosen : chosen.isEmpty() ? GPU : chosen + separator + GPU;
    }

    /** The innermost, which names the library that is missing; the outermost only lists the paths without ours. */
    private static String reason(Throwable e) {
        Throwable innermost = e;
        while (innermost.getCause() != null) {
            innermost = innermost.getCause();
        }
        return String.valueOf(innermost.getMessage());
    }

    private static String version() {
        try {
            return String.valueOf(Loader.getVersion("org.bytedeco", "pytorch"));
        } catch (java.io.IOException e) {
            return "of an unknown version";
        }
    }

    /** Loads the libraries in one process of this machine at a time, because one that is mapped while another process unpacks it crashes the JVM. */
    private static void load() {
        try (FileChannel turn = FileChannel.open(
                Loader.getCacheDir().toPath().resolve("quorum-libtorch.lock"),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE)) {
            turn.lock(); // closing the channel releases it
            chooseLibrary(Loader.loadProperties());
            Loader.load(torch.class);
        } catch (IOException | OverlappingFileLockException noLock) {
            chooseLibrary(Loader.loadProperties());
            Loader.load(torch.class);
        }
    }
}
