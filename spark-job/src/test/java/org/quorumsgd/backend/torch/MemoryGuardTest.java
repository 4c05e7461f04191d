package org.quorumsgd.backend.torch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.bytedeco.pytorch.Tensor;
import org.bytedeco.pytorch.global.torch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** JavaCPP reads its limits once, so this test needs a JVM of its own. */
@Tag("native")
final class MemoryGuardTest {
    @Test
    void tensorsMayBeManyTimesAsLargeAsTheHeap() throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        "-Xmx96m",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        MemoryGuardTest.class.getName())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(process.waitFor()).as(output).isZero();
        assertThat(output).contains("largest: 1.0");
    }

    public static void main(String[] arguments) {
        TorchLibrary.enable();
        try (Tensor large = torch.ones(Runtime.getRuntime().maxMemory() + 1)) {
            System.out.println("largest: " + large.max().item_double());
        }
    }
}
