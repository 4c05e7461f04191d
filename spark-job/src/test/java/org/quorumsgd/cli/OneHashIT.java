package org.quorumsgd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorumsgd.engine.SparkDefaults;

/**
 * The pinned table run on other JVMs and processors. It runs in spark-job/spark-4, because Spark 3.5 does not start on Java 25.
 * {@code bin/install-tools arm} installs the JVM for ARM.
 */
@Tag("long")
final class OneHashIT {
    private static final String CACHE =
            System.getenv().getOrDefault("XDG_CACHE_HOME", System.getProperty("user.home") + "/.cache") + "/quorum";

    /** Vectors become the processor's instructions only in optimised code, so the run waits for the compiler to optimise the kernels. */
    private static final String OPTIMISED = SparkDefaults.OPTIMIZES_LATE
            + " -XX:CompileCommand=BackgroundCompilation,org.quorumsgd.backend.cpu.*::*,false -XX:+UseSerialGC";

    private static final int EMULATION_MINUTES = 40;

    @Timeout(value = EMULATION_MINUTES, unit = TimeUnit.MINUTES)
    @ParameterizedTest
    @CsvSource({
        "17,  --add-modules=jdk.incubator.vector",
        "17,  --add-modules=jdk.incubator.vector -XX:UseAVX=2",
        "17,  --add-modules=jdk.incubator.vector -XX:UseAVX=0",
        "17,  ''",
        "25,  --add-modules=jdk.incubator.vector",
        "25,  --add-modules=jdk.incubator.vector -XX:UseAVX=2",
        "25,  --add-modules=jdk.incubator.vector -XX:UseAVX=0",
        "25,  ''",
        "arm, --add-modules=jdk.incubator.vector"
    })
    void aTableRunHasOneHashOnEveryJvm(String jvm, String options, @TempDir Path directory) throws IOException {
        List<String> java = new ArrayList<>();
        java.add(jvm.equals("arm") ? CACHE + "/arm/java" : JobProcess.javaHome(directory, jvm) + "/bin/java");
        java.addAll(List.of((OPTIMISED + " " + options).strip().split(" ", -1)));
        try (JobProcess job = PlainJava.start(directory, java, PlainJava.coreJar(), PlainJava.pinnedRun(directory))) {
            assertThat(job.exitCodeWithin(Duration.ofMinutes(EMULATION_MINUTES)))
                    .as(job.logs())
                    .isZero();
            assertThat(job.out()).as(job.logs()).contains("train ends with 0");
            // Without AVX there is no fused multiply-add for vectors.
            boolean plain = options.isEmpty() || options.endsWith("UseAVX=0");
            assertThat(
                            job.out()
                                    .contains(
                                            "Java computes the network without SIMD instructions, which is slower and gives the same result"))
                    .as(job.logs())
                    .isEqualTo(plain);
        }
        assertThat(new RunFiles(directory.resolve("pinned")).summary().quorumSha256())
                .isEqualTo(TablePresetTest.PINNED_SHA256);
    }
}
