package org.quorumsgd.backend.saved;

import java.util.Optional;
import org.quorumsgd.backend.torch.TorchLibrary;
import org.quorumsgd.config.Backend;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.config.ModelPreset;
import org.quorumsgd.dl4j.Dl4jAcceleration;

/** Checks that Deeplearning4j and libtorch can run here. The core jar has neither, and the full jar has them for x86-64 Linux only. */
public final class NativeBackends {
    private static final String LOADER = "org/bytedeco/javacpp/Loader.class";

    private NativeBackends() {}

    /** Returns why a native backend computes on the CPU in this process, and the cure; nothing if it uses a GPU. */
    public static Optional<String> gpuObstacle(Backend backend) {
        if (backend == Backend.TORCH) {
            return TorchLibrary.gpuObstacle();
        }
        return Dl4jAcceleration.enable().device().equals("cpu")
                ? Optional.of(
                        "Deeplearning4j needs a build with -Pcuda and CUDA 11.6; for a preset, set model.backend = torch")
                : Optional.empty();
    }

    /** @throws InvalidInputException if this jar or this machine cannot compute the configuration's model */
    static void require(Configuration configuration) {
        require(
                configuration,
                NativeBackends.class.getClassLoader().getResource(LOADER) != null,
                System.getProperty("os.name") + " " + System.getProperty("os.arch"));
    }

    /** @param system the operating system and the processor's architecture, as Java names them */
    static void require(Configuration configuration, boolean isFullJar, String system) {
        ModelPreset preset = configuration.value(Keys.MODEL_PRESET);
        String invalid = preset == ModelPreset.TABLE
                ? "Invalid " + Keys.MODEL_BACKEND.name() + ": "
                        + configuration.value(Keys.MODEL_BACKEND).label() + " (expected java"
                : "Invalid " + Keys.MODEL_PRESET.name() + ": " + preset.label() + " (expected table";
        if (!system.equals("Linux amd64")) {
            throw InvalidInputException.of(
                    invalid + " on " + system + "; Deeplearning4j and libtorch need x86-64 Linux)");
        }
        if (!isFullJar) {
            throw InvalidInputException.of(
                    invalid + " with the core jar; Deeplearning4j and libtorch need the full jar, quorum.jar)");
        }
    }
}
