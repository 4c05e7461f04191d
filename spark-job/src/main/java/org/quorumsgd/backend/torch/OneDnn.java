package org.quorumsgd.backend.torch;

import static org.bytedeco.pytorch.global.torch.conv2d;
import static org.bytedeco.pytorch.global.torch.ones;

import org.bytedeco.javacpp.PointerScope;
import org.bytedeco.pytorch.Context;
import org.bytedeco.pytorch.NoGradGuard;
import org.bytedeco.pytorch.Tensor;
import org.bytedeco.pytorch.global.torch;

/**
 * oneDNN convolves for libtorch where it is right. It lays memory out by the sizes of caches, and some virtual machines hide those (zeros in
 * CPUID's leaf 0x8000001D). It then leaves out the input channels after the last whole block of 8 or 16, without a word ({@code
 * prb_block_for_cache} in the {@code jit_uni_reorder.cpp} of 3.7).
 */
final class OneDnn {
    /** One block of either size and one channel more. */
    private static final int CHANNELS = 17;

    private static final int KERNEL = 3;

    private OneDnn() {}

    /** Tries a convolution, once a process, and has libtorch convolve itself unless it is right. */
    static boolean enableWhereRight() {
        if (!torch.hasMKLDNN()) {
            return false;
        }
        boolean right = isRight();
        if (!right) {
            Context context = torch.globalContext();
            context.setUserEnabledMkldnn(false);
            context.setUserEnabledNNPACK(false); // it asks for the caches too, and warns at each convolution
        }
        return right;
    }

    /** Ones by ones: each output is the number of its terms. */
    private static boolean isRight() {
        try (NoGradGuard plain = new NoGradGuard();
                PointerScope passing = new PointerScope()) {
            Tensor images = ones(2, CHANNELS, KERNEL, KERNEL);
            Tensor outputs = conv2d(images, ones(CHANNELS, CHANNELS, KERNEL, KERNEL));
            int terms = CHANNELS * KERNEL * KERNEL;
            return outputs.min().item_double() == terms && outputs.max().item_double() == terms;
        }
    }
}
