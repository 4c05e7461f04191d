package org.quorumsgd.platform.driver;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ComputingTest {
    @Test
    void kernelsDependOnMakerInstructionsAndOverridesButNotOnTheModel() {
        String skylake = Kernels.of(Map.of("processor", "Intel(R) Xeon(R) Gold 6148, family 6 model 85, avx512f"));
        assertThat(skylake).isEqualTo("Intel avx512f");
        assertThat(Kernels.of(Map.of(
                        "processor",
                        "INTEL(R) XEON(R) 8175M, family 6 model 85, avx512f",
                        "OMP_NUM_THREADS",
                        "1",
                        "ONEDNN_VERBOSE",
                        "1")))
                .isEqualTo(skylake);
        assertThat(Kernels.of(
                        Map.of("processor", "AMD EPYC 7763, family 25 model 1, avx2", "OPENBLAS_CORETYPE", "Haswell")))
                .isEqualTo("AMD avx2 OPENBLAS_CORETYPE=Haswell");
    }

    @Test
    void aProcessorIsItsNameItsModelAndItsNewestInstructions() {
        List<String> cpuinfo = List.of(
                "processor\t: 0",
                "cpu family\t: 6",
                "model\t\t: 143",
                "model name\t: Some CPU @ 2.10GHz",
                "flags\t\t: fpu sse4_1 avx avx2 avx512f",
                "",
                "processor\t: 1",
                "model name\t: Another");
        assertThat(Computing.processor(cpuinfo)).isEqualTo("Some CPU @ 2.10GHz, family 6 model 143, avx512f");
        assertThat(Computing.processor(List.of())).isEqualTo("unknown");
        assertThat(Computing.here()).containsKey("processor");
    }

    @Test
    void placesThatDifferHaveAllTheirValues() {
        assertThat(Computing.together(
                        List.of(Map.of("a", "1", "b", "x"), Map.of("a", "2", "b", "x"), Map.of("a", "1"))))
                .isEqualTo(Map.of("a", "1; 2", "b", "none; x"));
    }

    @Test
    void signsAreSpeltWhereThereIsOnlyAscii() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(new AsciiOutput(bytes), true, StandardCharsets.UTF_8);
        out.print("0.1 ± 0.2 · 3 × Σ… ü😀 end");
        out.flush();
        assertThat(bytes.toString(StandardCharsets.US_ASCII)).isEqualTo("0.1 +/- 0.2 | 3 x ?... ?? end");
    }
}
