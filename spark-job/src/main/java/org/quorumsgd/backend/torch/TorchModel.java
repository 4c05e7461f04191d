package org.quorumsgd.backend.torch;

import static org.bytedeco.pytorch.global.torch.zeros;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.commons.rng.UniformRandomProvider;
import org.bytedeco.javacpp.Pointer;
import org.bytedeco.javacpp.PointerScope;
import org.bytedeco.pytorch.Tensor;
import org.bytedeco.pytorch.TensorOptions;
import org.bytedeco.pytorch.global.torch.MemoryFormat;
import org.quorumsgd.config.CpuConvolution;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.features.InputBatch;
import org.quorumsgd.model.network.Architecture;
import org.quorumsgd.model.network.Layer;
import org.quorumsgd.model.network.Op;
import org.quorumsgd.model.network.ParameterSpec;

/**
 * A network in native memory: flat tensors of parameters, (n,), their gradient, (n,), and running statistics, (m,), with the layers'
 * arrays as views of them. What its methods return belongs to the caller's {@code PointerScope}.
 */
final class TorchModel implements AutoCloseable {
    private final Architecture network;
    private final List<Layer> layers;
    private final Set<String> inPlace;

    private final Input.Floats dense;
    private final DeviceMemory memory;
    private final Arithmetic arithmetic;

    private final List<Pointer> kept = new ArrayList<>();
    private final Tensor parameters;
    private final Tensor gradient;
    private final Tensor statistics;
    private final List<List<Tensor>> blocks = new ArrayList<>();
    private final List<Backpropagation.Trained> trained = new ArrayList<>();

    TorchModel(Architecture network, Arithmetic arithmetic, DeviceMemory memory) {
        this.network = network;
        this.layers = Shortcuts.poolingFirst(network.layers());
        this.inPlace = Shortcuts.inPlace(layers);
        this.dense = Input.dense(network.inputs());
        this.memory = memory;
        this.arithmetic = arithmetic;

        try (PointerScope passing = new PointerScope()) {
            TensorOptions options = memory.options(arithmetic.parameters);
            parameters = keep(zeros(new long[] {network.parameterCount()}, options));
            gradient = keep(zeros(new long[] {network.parameterCount()}, options));
            statistics = keep(zeros(new long[] {network.statisticCount()}, options));
            cut();
        }
    }

    private void cut() {
        for (Layer layer : layers) {
            List<Tensor> ofLayer = new ArrayList<>();
            for (ParameterSpec spec : layer.parameters()) {
                Tensor array = view(spec.isStatistic() ? statistics : parameters, spec);
                ofLayer.add(array);
                if (!spec.isStatistic()) {
                    array.set_requires_grad(true);
                    trained.add(new Backpropagation.Trained(array, view(gradient, spec)));
                }
            }
            if (layer.op() instanceof Op.GatedEmbedding gated) {
                ofLayer.add(keep(memory.upload(
                        IntStream.of(gated.groupOfIndex()).asLongStream().toArray())));
            }
            blocks.add(ofLayer);
        }
    }

    private Tensor view(Tensor flat, ParameterSpec spec) {
        long[] shape = spec.shape().stream().mapToLong(Integer::longValue).toArray();
        return keep(flat.narrow(0, spec.offset(), spec.length()).view(shape));
    }

    private <P extends Pointer> P keep(P pointer) {
        pointer.retainReference();
        kept.add(pointer);
        return pointer;
    }

    /** Returns whether training passes use Winograd's algorithm. A GPU and bfloat16 have faster ways of their own. */
    boolean allowsWinograd(CpuConvolution choice) {
        boolean isWanted =
                choice == CpuConvolution.WINOGRAD || (choice == CpuConvolution.AUTO && TorchLibrary.hasZenKernels());
        return isWanted && memory.device().isCpu() && arithmetic != Arithmetic.MIXED;
    }

    /** Of a pass. */
    FirstPasses.Shape shape(FirstPasses.Direction direction, int batch, boolean winograd) {
        return new FirstPasses.Shape(List.of(network, arithmetic, winograd), direction, batch);
    }

    /** Takes over parameters, shape (n,), and statistics, shape (m,). Outside of gradients. */
    void load(Tensor newParameters, Tensor newStatistics) {
        parameters.copy_(newParameters);
        statistics.copy_(newStatistics);
    }

    /** [n]; to be read. */
    Tensor parameters() {
        return parameters;
    }

    /** Returns the inputs of a batch on the device. Images for a convolution have their channels last in memory, which is faster. */
    TorchInputs inputs(InputBatch inputs, int batch) {
        Tensor values = tensor(inputs.dense(), batch, dense.shape());
        Map<String, TorchInputs.Bags> sparse = new HashMap<>();
        inputs.sparse().forEach((name, rows) -> sparse.put(name, TorchInputs.Bags.of(rows, memory)));
        boolean convolved = layers.get(0).op() instanceof Op.Conv2d;
        return new TorchInputs(convolved ? channelsLast(values) : values, sparse);
    }

    /** With one channel both layouts are the same memory, and libtorch goes by the strides, which {@code contiguous} would not change. */
    private Tensor channelsLast(Tensor images) {
        return dense.shape().get(0) == 1
                ? images.squeeze(1).unsqueeze(3).permute(0, 3, 1, 2)
                : images.contiguous(MemoryFormat.ChannelsLast);
    }

    /** Draws the factors of a dropout layer for a batch. */
    Tensor mask(Layer dropout, int batch, UniformRandomProvider random) {
        double probability = ((Op.Dropout) dropout.op()).probability();
        return tensor(DropoutMask.draw(probability, batch * dropout.size(), random), batch, dropout.shape());
    }

    private Tensor tensor(float[] values, int batch, List<Integer> example) {
        long[] shape = Stream.concat(Stream.of(batch), example.stream())
                .mapToLong(Integer::longValue)
                .toArray();
        return memory.upload(values, shape).to(arithmetic.activations);
    }

    /** Returns the network's outputs before any softmax, [b, outputs]. */
    Tensor logits(TorchInputs inputs, Pass pass) {
        Map<String, Tensor> outputs = new HashMap<>(Map.of(dense.name(), inputs.dense()));
        Tensor last = inputs.dense();
        for (int i = 0; i < layers.size(); i++) {
            Layer layer = layers.get(i);
            if (layer.op().takesEntries()) {
                TorchInputs.Bags bags = Objects.requireNonNull(
                        inputs.sparse().get(layer.inputs().get(0)));
                last = TorchOps.embedding(layer.op(), bags, blocks.get(i)).to(arithmetic.activations);
            } else if (inPlace.contains(layer.name())) {
                // Autograd does not allow a leaf to be overwritten.
                last = last.is_leaf() && last.requires_grad() ? last.relu() : last.relu_();
            } else {
                last = TorchOps.apply(
                        layer, layer.inputs().stream().map(outputs::get).toList(), blocks.get(i), pass);
            }
            outputs.put(layer.name(), last);
        }
        return last.to(arithmetic.parameters);
    }

    /** d loss / d parameters, [n]: the model's own tensor, until the next. */
    Tensor gradient(Tensor loss, Pass pass) {
        pass.backpropagation().run(loss, trained);
        return gradient;
    }

    /** The gradient's first number, when the device has computed it: a GPU is only told to. */
    double waitForGradient() {
        return gradient.narrow(0, 0, 1).item_double();
    }

    @Override
    public void close() {
        kept.forEach(Pointer::close);
    }
}
