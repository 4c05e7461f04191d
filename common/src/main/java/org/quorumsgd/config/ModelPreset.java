package org.quorumsgd.config;

/** Which network is trained. */
public enum ModelPreset implements Choice {
    MLP,
    LENET,
    /** Three convolutions with kernels 9, 5 and 3 and one fully connected layer (Boffi and Slotine 2020, section 6). */
    BOFFI_CNN,
    /** The network that {@code model.file} describes. */
    FILE,
    /** A network with bins and embeddings for tables, whose training settings follow the data. */
    TABLE,
    /** The PyTorch module that {@code model.python} names. */
    PYTHON,
    /** A residual network whose depth follows the size of the images. */
    RESNET
}
