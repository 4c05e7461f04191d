package org.quorumsgd.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SteadyHeapTest {
    /** Prints the ratio with a small model, with a large one, and afterwards. */
    public static void main(String[] arguments) {
        HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        for (Runnable step : List.<Runnable>of(
                () -> SteadyHeap.hold("small", 1000), () -> SteadyHeap.hold("large", 1_000_000), SteadyHeap::release)) {
            step.run();
            System.out.print(jvm.getVMOption("MaxHeapFreeRatio").getValue() + " ");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "-XX:G1HeapRegionSize=1m, 70 100 70",
        "-XX:G1HeapRegionSize=32m, 70 70 70",
        "-XX:MaxHeapFreeRatio=60, 60 60 60"
    })
    void onlyAnUntunedHeapChangesAndOnlyDuringALargeRun(String option, String ratios) throws IOException {
        Process jvm = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        "-Xmx256m",
                        "-XX:+UseG1GC",
                        option,
                        "-cp",
                        System.getProperty("java.class.path"),
                        SteadyHeapTest.class.getName())
                .start();

        assertThat(jvm.getInputStream()).hasContent(ratios + " ");
    }
}
