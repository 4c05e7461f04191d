package org.quorumsgd.backend.torch;

import com.sun.jna.NativeLibrary;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.bytedeco.javacpp.Loader;

/** What libtorch for GPUs needs from the jar and from the machine. */
final class CudaLibraries {
    /** The suffix by which JavaCPP distinguishes libtorch for GPUs. */
    static final String EXTENSION = "-gpu";

    /** The packages in conf/cuda-packages.txt provide these. */
    private static final List<String> NEEDED = List.of(
            "libcudart.so.13",
            "libcublas.so.13",
            "libcublasLt.so.13",
            "libcudnn.so.9",
            "libcufft.so.12",
            "libcurand.so.10",
            "libcusparse.so.12",
            "libcusolver.so.12",
            "libcufile.so.0",
            "libcupti.so.13",
            "libnccl.so.2");

    /** Where JavaCPP looks beside the system's library path. */
    private static final List<String> TOOLKITS = List.of(
            "/usr/local/cuda/lib64",
            "/usr/local/cuda/extras/CUPTI/lib64",
            "/usr/local/cuda-13.1/lib64",
            "/usr/local/cuda-13.1/extras/CUPTI/lib64");

    private static final String DRIVER = "libcuda.so.1";
    private static final int RTLD_LAZY = 1;

    private CudaLibraries() {}

    static boolean isGpuBuild() {
        return CudaLibraries.class.getResource(resource("jnitorch")) != null;
    }

    /**
     * Unpacks all of libtorch for GPUs. JavaCPP would load each file before it has unpacked those that it needs, and on that failure take
     * the file of the same name for CPUs.
     */
    static void unpack() {
        try {
            for (String library : List.of("c10", "c10_cuda", "torch", "torch_cpu", "torch_cuda", "torch_cuda_linalg")) {
                Loader.cacheResource(CudaLibraries.class, resource(library));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String resource(String library) {
        return "/org/bytedeco/pytorch/" + Loader.getPlatform() + EXTENSION + "/" + System.mapLibraryName(library);
    }

    /** Returns why libtorch for GPUs cannot be loaded in this process, and the cure. */
    static Optional<String> obstacle() {
        if (!isGpuBuild()) {
            return Optional.of("its quorum.jar has no libtorch for GPUs; build it with -Pgpu");
        }
        List<String> missing = NEEDED.stream().filter(name -> !isPresent(name)).toList();
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of("it cannot load " + String.join(", ", missing)
                        + "; put the libraries of bin/cuda-archive on its library path");
    }

    /** Returns why libtorch has found no GPU although nothing kept it from being loaded, and the cure. */
    static String whyNoDevice() {
        if (!Loader.getLoadedLibraries().containsKey("torch_cuda")) {
            return "libtorch's CUDA backend does not load with its CUDA libraries; use those of bin/cuda-archive";
        }
        return opens(DRIVER)
                ? "NVIDIA's driver offers it no GPU; nvidia-smi must list the assigned one, and version 580 or newer"
                : "libtorch's CUDA backend is loaded, but NVIDIA's driver (" + DRIVER
                        + ") is missing; install version 580 or newer";
    }

    private static boolean isPresent(String library) {
        return TOOLKITS.stream().anyMatch(directory -> Files.exists(Path.of(directory, library))) || opens(library);
    }

    private static boolean opens(String library) {
        return NativeLibrary.getProcess().getFunction("dlopen").invokePointer(new Object[] {library, RTLD_LAZY})
                != null;
    }
}
