/**
 * Convolutions and their gradients by Winograd's algorithm (arXiv 1509.09308), composed of libtorch's operators for the CPU.
 *
 * <p>Direct kernels take two thirds of a step. The price is a relative error of up to 4e-6. Shapes decide which layers use the
 * algorithm, because a choice by timing would not be reproducible.
 */
@NullMarked
package org.quorumsgd.backend.torch.winograd;

import org.jspecify.annotations.NullMarked;
