package org.quorumsgd.backend.torch;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.UUID;
import org.bytedeco.javacpp.PointerScope;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.ParameterBlock;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.learning.Network;
import org.quorumsgd.model.learning.NetworkComputation;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.vector.HeapVector;
import org.quorumsgd.vector.Vector;
import org.slf4j.LoggerFactory;

/** A network given as TorchScript: a function from one tensor, see {@link ScriptInput}, to the outputs [b, classes]. */
public final class ScriptNetwork implements Network {
    private static final long serialVersionUID = 1L;

    private final byte[] bytes;
    private final Input.Floats input;
    private final ScriptInput form;
    private final int classes;
    private final List<BlockShape> parameterBlocks;
    private final List<BlockShape> statisticBlocks;
    private final boolean draws;
    private final boolean embeds;
    private final boolean countsBatches;
    private final double l2;

    private boolean usesGpu;

    private transient @Nullable UUID content;
    private transient @Nullable TorchDevice place;

    /**
     * @param bytes of its file; kept, not copied
     * @param parameterBlocks in the order of {@code named_parameters()}
     * @param statisticBlocks floating buffers, in the order of {@code named_buffers()}
     * @param draws whether it may draw random numbers
     * @param embeds whether it looks up embeddings
     * @param l2 coefficient c of the penalty c/2 |w|^2 on weights
     */
    ScriptNetwork(
            byte[] bytes,
            Input.Floats input,
            ScriptInput form,
            int classes,
            List<BlockShape> parameterBlocks,
            List<BlockShape> statisticBlocks,
            boolean draws,
            boolean embeds,
            boolean countsBatches,
            double l2) {
        this.bytes = bytes;
        this.input = input;
        this.classes = classes;
        this.parameterBlocks = List.copyOf(parameterBlocks);
        this.statisticBlocks = List.copyOf(statisticBlocks);
        this.draws = draws;
        this.form = form;
        this.embeds = embeds;
        this.countsBatches = countsBatches;
        this.l2 = l2;
    }

    /** Of its file; not to be written to. */
    public byte[] bytes() {
        return bytes;
    }

    Input.Floats input() {
        return input;
    }

    ScriptInput form() {
        return form;
    }

    /** Returns the same module, called with another form of its input. */
    ScriptNetwork taking(ScriptInput other) {
        return new ScriptNetwork(
                bytes, input, other, classes, parameterBlocks, statisticBlocks, draws, embeds, countsBatches, l2);
    }

    /** Returns the same module, computed on a GPU where there is one. */
    public ScriptNetwork onGpu() {
        ScriptNetwork copy = taking(form);
        copy.usesGpu = true;
        return copy;
    }

    /** Returns whether the module accepts only integers. */
    public boolean takesIntegers() {
        return form == ScriptInput.INTEGER_ROWS;
    }

    /** Returns whether the module looks up embeddings, which suggests that its input holds ids. */
    public boolean embeds() {
        return embeds;
    }

    /** Returns whether it computes with the number of its minibatches, as batch norm with {@code momentum=None} does. */
    public boolean countsBatches() {
        return countsBatches;
    }

    int classes() {
        return classes;
    }

    List<BlockShape> parameterBlocks() {
        return parameterBlocks;
    }

    boolean draws() {
        return draws;
    }

    double l2() {
        return l2;
    }

    /** Of a pass. */
    FirstPasses.Shape shape(FirstPasses.Direction direction, int batch) {
        UUID name = content;
        if (name == null) {
            name = UUID.nameUUIDFromBytes(bytes);
            content = name;
        }
        return new FirstPasses.Shape(List.of(name, input, form), direction, batch);
    }

    /** Returns the number of trainable parameters. */
    @Override
    public int dimension() {
        return parameterBlocks.stream().mapToInt(BlockShape::length).sum();
    }

    /** m. */
    int statisticCount() {
        return statisticBlocks.stream().mapToInt(BlockShape::length).sum();
    }

    /** Named as in the module, such as {@code features.0.weight}. */
    @Override
    public List<ParameterBlock> blocks() {
        return parameterBlocks.stream().map(block -> block.named(block.name())).toList();
    }

    /**
     * Bytes of an agent's modules, of the copies that passes work on and of its largest batch of images. What layers hand on is not in
     * it: a script does not tell before it runs.
     */
    public double nativeBytes(int largestBatch) {
        int arrays = 5; // two modules as the file has them, a copy of either, a gradient
        return Float.BYTES
                * ((double) arrays * (dimension() + statisticCount()) + (double) largestBatch * input.size());
    }

    /** All agents start at the parameters in the file. */
    @Override
    public AgentState start(int agent) {
        TorchLibrary.enable();
        try (ScriptModule file = ScriptModule.load(bytes);
                PointerScope passing = new PointerScope()) {
            float[] x = ScriptModule.flat(ScriptModule.parameters(file.module()), dimension());
            float[] statistics = ScriptModule.flat(ScriptModule.floatingBuffers(file.module()), statisticCount());
            return new AgentState(
                    agent, 0, HeapVector.owning(x), HeapVector.zeros(x.length), HeapVector.owning(statistics));
        }
    }

    @Override
    public String device() {
        return place().name();
    }

    private synchronized TorchDevice place() {
        if (place == null) {
            TorchDevice best = usesGpu ? TorchDevice.gpuOr(TorchDevice.CPU) : TorchDevice.CPU;
            place = best.isCpu() || runsOn(best) ? best : TorchDevice.CPU;
        }
        return place;
    }

    /** A script may make tensors on the CPU, which a trace often does unnoticed. */
    private boolean runsOn(TorchDevice device) {
        AgentState start = start(0);
        try (ScriptModule file = ScriptModule.load(bytes, device);
                PointerScope passing = new PointerScope()) {
            for (boolean training : List.of(true, false)) {
                new ScriptPass(this, file, new DeviceMemory(device), start.position(), start.statistics(), training)
                        .logits(new float[2 * input.size()], 2, 0);
            }
            return true;
        } catch (RuntimeException e) { // libtorch's
            if (String.valueOf(e.getMessage()).matches("(?s).*(out of memory|CUDA error).*")) {
                throw e; // no fault of the script, so Spark should try again
            }
            LoggerFactory.getLogger(ScriptNetwork.class)
                    .warn(
                            "The TorchScript computes on the CPU, because it fails on {}; create its tensors with device=x.device ({})",
                            device.name(),
                            ScriptFile.cause(e));
            return false;
        }
    }

    @Override
    public String enable() {
        return TorchLibrary.enable().line();
    }

    @Override
    public NetworkComputation open(NetworkLoss loss) {
        TorchLibrary.enable();
        DeviceMemory memory = new DeviceMemory(place());

        return new TorchComputation(
                memory, new ScriptGradient(this, loss, memory), new ScriptJudge(this, loss, place()));
    }

    /** Writes the module with these parameters and statistics, to be read back by {@code torch.jit.load}. */
    public void writeModel(OutputStream out, Vector parameters, Vector statistics) throws IOException {
        TorchLibrary.enable();
        try (ScriptModule file = ScriptModule.load(bytes)) {
            file.save(parameters.hostValues(), statistics.hostValues(), out);
        }
    }
}
