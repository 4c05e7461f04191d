package org.quorumsgd.backend.cpu;

import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.Keys;
import org.quorumsgd.model.learning.NetworkBackend;
import org.quorumsgd.model.learning.NetworkComputation;
import org.quorumsgd.model.network.Architecture;
import org.quorumsgd.model.task.NetworkLoss;

/**
 * Computes described networks in plain Java on the CPU, without native code.
 *
 * @param l2 the coefficient c of the penalty c/2 |w|^2 on weights
 */
public record JavaBackend(double l2) implements NetworkBackend {
    public static JavaBackend of(Configuration configuration) {
        return new JavaBackend(configuration.value(Keys.MODEL_L2));
    }

    @Override
    public String device() {
        return "cpu";
    }

    @Override
    public String enable() {
        return Kernels.fastest() instanceof PlainKernels
                ? "Java computes the network without SIMD instructions, which is slower and gives the same result"
                : "Java computes the network with SIMD instructions";
    }

    @Override
    public NetworkComputation open(Architecture architecture, NetworkLoss loss) {
        return new JavaComputation(architecture, l2, loss, Kernels.fastest());
    }
}
