package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.apache.spark.resource.ResourceInformation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorumsgd.platform.driver.ExitCode;

/** What {@code bin/gpus} tells Spark, on machines with GPUs and without. */
@Tag("cluster")
final class GpuDiscoveryIT {
    @TempDir
    private Path directory;

    @Test
    void sparkReadsTheIndexOfEveryGpu() throws IOException {
        try (JobProcess gpus = gpus("printf '0\\n1\\n7\\n'")) {
            gpus.endsWith(ExitCode.DONE);
            ResourceInformation found = ResourceInformation.parseJson(String.join("\n", gpus.out()));
            assertThat(found.name()).isEqualTo("gpu");
            assertThat(found.addresses()).containsExactly("0", "1", "7");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            OTHER=                             | 0 MIG-a1 MIG-b2 2 3
            CUDA_VISIBLE_DEVICES=3, 2          | 3 2
            CUDA_VISIBLE_DEVICES=2,9,3         | 2
            CUDA_VISIBLE_DEVICES=MIG-b2,GPU-d4 | MIG-b2 GPU-d4
            """)
    void sparkGetsOnlyTheVisibleDevicesAndThePartsOfADividedGpu(String variable, String expected) throws IOException {
        String nvidiaSmi = """
                if [ "$1" != -L ]; then printf '0\\n1\\n2\\n3\\n'; exit; fi
                echo 'GPU 0: NVIDIA A100-SXM4-40GB (UUID: GPU-c3)'
                echo 'GPU 1: NVIDIA A100-SXM4-40GB (UUID: GPU-f6)'
                echo '  MIG 3g.20gb     Device  0: (UUID: MIG-a1)'
                echo '  MIG 3g.20gb     Device  1: (UUID: MIG-b2)'
                echo 'GPU 2: NVIDIA A100-SXM4-40GB (UUID: GPU-d4)'
                echo 'GPU 3: NVIDIA A100-SXM4-40GB (UUID: GPU-e5)'""";
        try (JobProcess gpus = gpus(nvidiaSmi, variable)) {
            gpus.endsWith(ExitCode.DONE);
            assertThat(ResourceInformation.parseJson(String.join("\n", gpus.out()))
                            .addresses())
                    .containsExactly(expected.split(" "));
        }
    }

    @Test
    void aListThatHidesAllGpusIsAnError() throws IOException {
        try (JobProcess gpus = gpus("echo 0", "CUDA_VISIBLE_DEVICES=")) {
            gpus.endsWith(ExitCode.FAILED);
            assertThat(gpus.err())
                    .containsExactly("Invalid CUDA_VISIBLE_DEVICES: empty (expected at least one GPU of this machine)");
        }
    }

    @Test
    void aDriverWithoutGpusIsAnError() throws IOException {
        try (JobProcess gpus = gpus("echo 'No devices were found'; exit 6")) {
            gpus.endsWith(ExitCode.FAILED);
            assertThat(gpus.out()).isEmpty();
            assertThat(gpus.err())
                    .containsExactly("Invalid GPUs: No devices were found (expected an index a line from nvidia-smi)");
        }
    }

    @Test
    void aMachineWithoutADriverIsAnError() {
        try (JobProcess gpus = JobProcess.start(directory, "env", "PATH=", "/bin/bash", script())) {
            gpus.endsWith(ExitCode.FAILED);
            assertThat(gpus.err())
                    .containsExactly(
                            "Invalid GPUs: nvidia-smi is not on the PATH (expected a machine with an NVIDIA driver)");
        }
    }

    private JobProcess gpus(String nvidiaSmi) throws IOException {
        return gpus(nvidiaSmi, "OTHER=");
    }

    private JobProcess gpus(String nvidiaSmi, String variable) throws IOException {
        Path fake = Files.writeString(directory.resolve("nvidia-smi"), "#!/bin/sh\n" + nvidiaSmi + "\n");
        Files.setPosixFilePermissions(fake, PosixFilePermissions.fromString("rwxr-xr-x"));
        return JobProcess.start(directory, "env", "-i", "PATH=" + directory, variable, "/bin/bash", script());
    }

    private static String script() {
        return JobProcess.REPOSITORY.resolve("bin/gpus").toString();
    }
}
