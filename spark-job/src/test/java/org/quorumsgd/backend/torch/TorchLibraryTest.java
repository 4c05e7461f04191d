package org.quorumsgd.backend.torch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.bytedeco.javacpp.PointerScope;
import org.bytedeco.pytorch.Tensor;
import org.bytedeco.pytorch.global.torch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.quorumsgd.config.GpuAlgorithms;
import org.quorumsgd.config.InvalidInputException;

@Tag("native")
final class TorchLibraryTest {
    @Test
    void theLibraryForGpusIsLookedForBesideWhatHasBeenChosenAndWhereNothingHas() {
        assertThat(TorchLibrary.withGpus("", ":")).isEqualTo("-gpu");
        assertThat(TorchLibrary.withGpus("-onednn-avx2", ":")).isEqualTo("-onednn-avx2:-gpu");
        assertThat(TorchLibrary.withGpus("-gpu", ":")).isEqualTo("-gpu");
    }

    @Test
    void gpusRepeatTheirBitsUnlessTheyAreToBeFastAndAllAgentsOfAProcessAlike() {
        TorchLibrary.enable();
        TorchLibrary.tell(GpuAlgorithms.FAST);
        assertThat(torch.globalContext().deterministicCuDNN()).isFalse();
        assertThat(torch.globalContext().benchmarkCuDNN()).isTrue();

        TorchLibrary.choose(GpuAlgorithms.DETERMINISTIC);
        TorchLibrary.choose(GpuAlgorithms.DETERMINISTIC);
        assertThat(torch.globalContext().deterministicCuDNN()).isTrue();
        assertThat(torch.globalContext().benchmarkCuDNN()).isFalse();
        assertThatThrownBy(() -> TorchLibrary.choose(GpuAlgorithms.FAST))
                .isInstanceOf(InvalidInputException.class)
                .hasMessage(
                        "Invalid model.gpu-algorithms: fast (expected deterministic, which another run of this application has chosen)");
    }

    /** 20 channels are a whole block of oneDNN's and a part of one, which it left out where a processor hides its caches. */
    @Test
    void convolutionsHaveAllTheirTerms() {
        TorchLibrary.enable();
        try (PointerScope passing = new PointerScope()) {
            Tensor outputs = torch.conv2d(torch.ones(4, 20, 5, 5), torch.ones(50, 20, 3, 3));
            assertThat(outputs.min().item_double()).isEqualTo(20 * 9);
            assertThat(outputs.max().item_double()).isEqualTo(20 * 9);
        }
    }

    @Test
    void aReportNamesWhatConvolves() {
        assertThat(new TorchReport("2", 1, true, "cpu").line()).endsWith("on cpu, threads 1, convolutions by oneDNN");
        assertThat(new TorchReport("2", 1, false, "cpu").line()).endsWith("by libtorch itself");
        assertThat(new TorchReport("2", 1, true, "cuda:0").line())
                .endsWith("on cuda:0, threads 1, convolutions by cuDNN");
    }
}
