package org.quorumsgd.backend.torch;

import static org.bytedeco.pytorch.global.torch.softmax;

import org.bytedeco.javacpp.PointerScope;
import org.bytedeco.pytorch.NoGradGuard;
import org.bytedeco.pytorch.Tensor;
import org.jspecify.annotations.Nullable;
import org.quorumsgd.agent.Model;
import org.quorumsgd.model.learning.ExampleBatch;
import org.quorumsgd.model.task.CrossEntropy;
import org.quorumsgd.model.task.NetworkLoss;

/** Of TorchScripts, in evaluation mode. */
final class ScriptJudge implements Judge {
    private final ScriptNetwork network;
    private final boolean probabilities;
    private final ScriptModule file;
    private final DeviceMemory memory;
    private @Nullable Model judged;

    ScriptJudge(ScriptNetwork network, NetworkLoss loss, TorchDevice device) {
        this.memory = new DeviceMemory(device);
        this.network = network;
        this.probabilities = loss instanceof CrossEntropy;
        this.file = ScriptModule.load(network.bytes(), device);
    }

    @Override
    public void load(Model model) {
        free();
        judged = new Model(memory.vector(model.parameters()), memory.vector(model.statistics()));
    }

    private void free() {
        if (judged != null) {
            judged.parameters().free();
            judged.statistics().free();
            judged = null;
        }
    }

    @Override
    public float[] outputs(ExampleBatch batch, long key) {
        Model model = judged;
        if (model == null) {
            throw new IllegalStateException("no model loaded");
        }
        TorchLibrary.oneThread();
        return FirstPasses.alone(
                network.shape(FirstPasses.Direction.FORWARD, batch.size()), () -> outputs(model, batch, key));
    }

    private float[] outputs(Model model, ExampleBatch batch, long key) {
        try (PointerScope tensorsOfThisBatch = new PointerScope();
                NoGradGuard plain = new NoGradGuard()) {
            ScriptPass pass = new ScriptPass(network, file, memory, model.parameters(), model.statistics(), false);
            Tensor outputs = pass.logits(batch.features(), batch.size(), key);
            return HostArrays.of(probabilities ? softmax(outputs, 1) : outputs);
        }
    }

    /** A module tells what it makes of a batch's statistics, not what they were. */
    @Override
    public float[] recalibratedStatistics(Iterable<ExampleBatch> batches) {
        throw new UnsupportedOperationException("recalibrated statistics of a TorchScript");
    }

    @Override
    public void close() {
        free();
        file.close();
    }
}
