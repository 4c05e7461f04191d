package org.quorumsgd.dl4j.prepared;

import java.util.Objects;
import java.util.stream.Stream;
import org.nd4j.linalg.api.ndarray.INDArray;
import org.nd4j.linalg.api.ops.OpContext;
import org.nd4j.linalg.factory.Nd4j;
import org.nd4j.nativeblas.NativeOps;
import org.nd4j.nativeblas.NativeOpsHolder;

/** An operator of ND4J that is told its arrays once: for a small layer that takes longer than its arithmetic. */
final class Operator implements Runnable {
    private final NativeOps library = NativeOpsHolder.getInstance().getDeviceNativeOps();
    private final OpContext context = Nd4j.getExecutioner().buildContext();
    private final String name;
    private final long hash;

    Operator(String name) {
        this.name = name;
        this.hash = Objects.requireNonNull(
                        Nd4j.getExecutioner().getCustomOperations().get(name), name)
                .getHash();
    }

    /** c := a b */
    static Operator product(INDArray a, INDArray b, INDArray c) {
        return matmul(a, b, c).integers(0, 0, 0);
    }

    /** c := a' b */
    static Operator productOfTransposed(INDArray a, INDArray b, INDArray c) {
        return matmul(a, b, c).integers(1, 0, 0);
    }

    private static Operator matmul(INDArray a, INDArray b, INDArray c) {
        Operator product = new Operator("matmul").reals(1, 0);
        product.context.setInputArrays(a, b);
        product.context.setOutputArrays(c);
        return product;
    }

    Operator from(Tensor... inputs) {
        context.setInputArrays(Stream.of(inputs).map(Tensor::array).toList());
        return this;
    }

    Operator to(Tensor... outputs) {
        context.setOutputArrays(Stream.of(outputs).map(Tensor::array).toList());
        return this;
    }

    Operator integers(long... arguments) {
        context.setIArguments(arguments);
        return this;
    }

    Operator reals(double... arguments) {
        context.setTArguments(arguments);
        return this;
    }

    @Override
    public void run() {
        if (library.execCustomOp2(null, hash, context.contextPointer()) != 0) {
            throw new IllegalStateException(name + " failed: " + library.lastErrorMessage());
        }
    }
}
