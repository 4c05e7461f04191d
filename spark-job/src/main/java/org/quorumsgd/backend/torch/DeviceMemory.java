package org.quorumsgd.backend.torch;

import static org.bytedeco.pytorch.global.torch.empty;
import static org.bytedeco.pytorch.global.torch.zeros;

import org.bytedeco.javacpp.FloatPointer;
import org.bytedeco.javacpp.LongPointer;
import org.bytedeco.javacpp.Pointer;
import org.bytedeco.javacpp.PointerScope;
import org.bytedeco.pytorch.BoolOptional;
import org.bytedeco.pytorch.Device;
import org.bytedeco.pytorch.DeviceOptional;
import org.bytedeco.pytorch.MemoryFormatOptional;
import org.bytedeco.pytorch.Tensor;
import org.bytedeco.pytorch.TensorOptions;
import org.bytedeco.pytorch.global.torch.ScalarType;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.vector.Vector;

/**
 * The memory of a device: the one way between it and Java's arrays, where what crosses is counted. To a GPU, values go through
 * host memory that is pinned, which its copy engine reads by itself. The tensors that methods return belong to the caller's
 * {@code PointerScope}.
 */
final class DeviceMemory {
    // Each native object costs as much as a small layer.
    private static final TensorOptions FLOATS = kept(new TensorOptions(ScalarType.Float));
    private static final TensorOptions LONGS = kept(new TensorOptions(ScalarType.Long));
    private static final MemoryFormatOptional ANY_FORMAT = kept(new MemoryFormatOptional());

    private final TorchDevice device;
    private final Crossings crossings = new Crossings();
    private @Nullable Tensor lossSum;

    DeviceMemory(TorchDevice device) {
        this.device = device;
    }

    private static <P extends Pointer> P kept(P pointer) {
        pointer.retainReference();
        return pointer;
    }

    TorchDevice device() {
        return device;
    }

    Crossings crossings() {
        return crossings;
    }

    TensorOptions options(ScalarType type) {
        return new TensorOptions(type).device(new DeviceOptional(new Device(device.name())));
    }

    /** A vector here with the same values, which the caller frees. */
    DeviceVector vector(Vector host) {
        try (PointerScope passing = new PointerScope()) {
            return new DeviceVector(this, upload(host.hostValues(), host.length()));
        }
    }

    /** The vector's values, [n]: its own tensor if it is here already. */
    Tensor tensor(Vector vector) {
        return vector instanceof DeviceVector here ? here.tensor() : upload(vector.hostValues(), vector.length());
    }

    Tensor upload(float[] values, long... shape) {
        crossings.add((long) values.length * Float.BYTES);
        if (values.length == 0) {
            return zeros(shape, options(ScalarType.Float));
        }
        Tensor host = onHost(shape, FLOATS);
        new FloatPointer(host.data_ptr()).put(values, 0, values.length);
        return onDevice(host, ScalarType.Float);
    }

    Tensor upload(long[] values) {
        crossings.add((long) values.length * Long.BYTES);
        Tensor host = onHost(new long[] {values.length}, LONGS);
        new LongPointer(host.data_ptr()).put(values, 0, values.length);
        return onDevice(host, ScalarType.Long);
    }

    float[] download(Tensor tensor) {
        float[] values = new float[Math.toIntExact(tensor.numel())];
        download(tensor, values);
        return values;
    }

    void download(Tensor tensor, float[] values) {
        crossings.add((long) values.length * Float.BYTES);
        HostArrays.read(tensor, values);
    }

    double[] downloadDoubles(Tensor tensor) {
        double[] values = HostArrays.doubles(tensor);
        crossings.add((long) values.length * Double.BYTES);
        return values;
    }

    /** The one number of a tensor in double precision. */
    double number(Tensor sum) {
        crossings.add(Double.BYTES);
        return sum.item_double();
    }

    /** Overwrites a vector of any kind. The array has its length, and is used if the vector is on the host. */
    void assign(Vector vector, Tensor values, float[] buffer) {
        if (vector instanceof DeviceVector here) {
            here.assign(values);
        } else {
            download(values, buffer);
            vector.assign(buffer);
        }
    }

    /** Returns a term of a loss, or adds it to the {@link DeviceSums} of a round and returns 0. */
    double loss(Tensor term) {
        if (lossSum == null) {
            return number(term);
        }
        lossSum.add_(term.detach().to(ScalarType.Double));
        return 0;
    }

    void sumLossesIn(@Nullable Tensor sum) {
        lossSum = sum;
    }

    /** libtorch caches pinned memory, and reuses a block only after the copies from it have ended. */
    private Tensor onHost(long[] shape, TensorOptions type) {
        return empty(shape, device.isCuda() ? type.pinned_memory(new BoolOptional(true)) : type, ANY_FORMAT);
    }

    /** Does not wait for the copy, which precedes all later operators on the stream. */
    private Tensor onDevice(Tensor host, ScalarType type) {
        return device.isCpu() ? host : host.to(new Device(device.name()), type, true, false, ANY_FORMAT);
    }
}
