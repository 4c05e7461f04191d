package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.quorumsgd.platform.driver.ExitCode;

/**
 * The GPU build with the archive of CUDA's libraries, on a machine that has neither cuDNN nor NVIDIA's driver. It needs micromamba and 12 GB
 * of disk space, and downloads 2 GB.
 */
@Tag("long")
final class GpuBuildIT {
    @TempDir
    private static Path directory;

    @BeforeAll
    @Timeout(value = 31, unit = TimeUnit.MINUTES)
    static void buildACopyOfTheCheckoutAndTheArchive() {
        String script = """
        mkdir "$1"/{checkout,cuda}
        git -C "$0" ls-files -zco --exclude-standard | tar -C "$0" --null -T - -c | tar -xC "$1/checkout"
        cd "$1"
        checkout/bin/build -Pgpu -pl spark-job -am package
        checkout/bin/cuda-archive cuda.tar
        tar -xf cuda.tar -C cuda
        rm cuda.tar
                # A toolkit on this machine would stand in for these.
                ls -L cuda/lib/lib{cudart,cupti}.so.13
                # Executors must not take the files for CPUs that a driver has left in the cache.
                JAVA_TOOL_OPTIONS=-Dorg.bytedeco.javacpp.cachedir=$PWD/javacpp \\
                  checkout/bin/quorum check checkout/conf/digits.conf --spark 3.5 --set model.preset=resnet
        echo '[{"id": {"componentName": "spark.worker", "resourceName": "gpu"}, "addresses": ["0"]}]' >gpus.json
        """;
        try (JobProcess build = JobProcess.start(
                directory, "bash", "-ec", script, JobProcess.REPOSITORY.toString(), directory.toString())) {
            assertThat(build.exitCodeWithin(Duration.ofMinutes(30)))
                    .as(build::logs)
                    .isZero();
        }
    }

    @Test
    void anExecutorWithTheArchiveMissesOnlyTheDriverAndSparksDriverNeedsNoCuda() throws IOException {
        try (JobProcess job = train("with", "spark.executor.extraLibraryPath=" + directory.resolve("cuda/lib"))) {
            job.await(
                    "the start of the run",
                    () -> job.out().stream().anyMatch(line -> line.startsWith("Run directory")));
            assertThat(libraries(job.executors().get(0).pid()))
                    .contains("-gpu/libtorch_cuda.so", directory + "/cuda/")
                    .doesNotContain("pytorch/linux-x86_64/");
            assertThat(libraries(job.pid())).contains("x86_64/libtorch_cpu.so").doesNotContain("-gpu/", "libcudart");

            job.endsWith(ExitCode.DONE);
            assertThat(job.out())
                    .filteredOn(line -> line.contains("computes on the CPU"))
                    .singleElement()
                    .asString()
                    .contains("CUDA backend is loaded, but NVIDIA's driver (libcuda.so.1) is missing");
        }
        assertThat(directory.resolve("runs/with/warnings.txt")).content().contains("libcuda.so.1");
    }

    @Test
    void anExecutorWithoutTheArchiveNamesTheLibraries() {
        try (JobProcess job = train("without", "spark.quorum.gpu.required=true")) {
            job.endsWith(ExitCode.INVALID_INPUT);
            assertThat(job.err())
                    .filteredOn(line -> line.startsWith("Invalid"))
                    .singleElement()
                    .asString()
                    .contains("executor 0", "cannot load ", "libcudnn.so.9", "bin/cuda-archive");
        }
    }

    private static String libraries(long process) throws IOException {
        return Files.readString(Path.of("/proc/" + process + "/maps"));
    }

    private static JobProcess train(String id, String setting) {
        String script = """
        cd "$0"
        export JAVA_TOOL_OPTIONS=-Dorg.bytedeco.javacpp.cachedir=$PWD/javacpp
        exec checkout/bin/quorum train checkout/conf/digits.conf --spark 3.5 --run-id "$1" --out "$PWD/runs" \\
          --set model.preset=resnet --set agents=1 --set rounds=4 --set theory.lanczos-steps=0 \\
          --master 'local-cluster[1,1,1024]' -- -c "$2" -c "spark.worker.resourcesFile=$PWD/gpus.json" \\
          --conf=spark.{worker,executor,task}.resource.gpu.amount=1
        """;
        return JobProcess.start(directory, "bash", "-ec", script, directory.toString(), id, setting);
    }
}
