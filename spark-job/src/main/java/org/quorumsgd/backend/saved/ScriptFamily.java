package org.quorumsgd.backend.saved;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorumsgd.agent.AgentState;
import org.quorumsgd.agent.Model;
import org.quorumsgd.backend.torch.ScriptFile;
import org.quorumsgd.backend.torch.ScriptNetwork;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.config.DataFormat;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.config.Keys;
import org.quorumsgd.data.image.AgentImages;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.task.NetworkLoss;
import org.quorumsgd.run.QuorumHash;

/** Networks that a user brings as TorchScript. They are saved as TorchScript with the trained values. */
final class ScriptFamily implements ModelFamily {
    static final String FILE = "model.pt";

    private static final int TRIAL_BATCH = 2;

    @Override
    public String name() {
        return "torchscript";
    }

    @Override
    public void requireBackend(Configuration configuration) {
        NativeBackends.require(configuration);
    }

    @Override
    public PlannedModel plan(
            Configuration configuration,
            List<Input> inputs,
            NetworkLoss loss,
            org.apache.hadoop.conf.Configuration hadoop) {
        String path = configuration.value(Keys.MODEL_FILE).orElseThrow();
        int smallestBatch = Collections.min(AgentImages.batchSizes(configuration));
        ScriptNetwork network = ScriptFile.read(
                path, hadoop, Input.dense(inputs), loss.outputs(), smallestBatch, configuration.value(Keys.MODEL_L2));
        if (network.countsBatches()) {
            throw InvalidInputException.of(
                    "Invalid network " + path
                            + ": batch norm with momentum=None (expected a momentum such as 0.1, because integer buffers are not kept from step to step)");
        }
        boolean standardized =
                configuration.value(Keys.DATA_FORMAT) == DataFormat.TABLE && configuration.value(Keys.DATA_STANDARDIZE);
        if (standardized && network.takesIntegers()) {
            throw InvalidInputException.of("Invalid " + Keys.DATA_STANDARDIZE.name()
                    + ": true (expected false, because the network in " + path + " takes integers)");
        }
        List<String> warnings = standardized && network.embeds()
                ? List.of("The network in " + path
                        + " looks up embeddings, but its inputs are standardized; if they are ids, set "
                        + Keys.DATA_STANDARDIZE.name() + " = false")
                : List.of();
        return new Planned(path, network.onGpu(), warnings);
    }

    @Override
    public Loaded load(SavedRun run, NetworkLoss loss) {
        ScriptNetwork script = ScriptFile.read(
                run.path(run.card().file()), run.hadoop(), run.denseInput(), loss.outputs(), TRIAL_BATCH, 0);
        AgentState saved = script.start(0);
        return new Loaded(script.onGpu(), new Model(saved.position(), saved.statistics()));
    }

    private record Planned(String path, ScriptNetwork network, List<String> warnings) implements PlannedModel {
        @Override
        public double bytes(int trainingBatch, int evaluationBatch) {
            return network.nativeBytes(Math.max(trainingBatch, evaluationBatch));
        }

        @Override
        public double multiplyAdds() {
            return Double.NaN;
        }

        @Override
        public Map<String, String> sha256() {
            return Map.of(path, QuorumHash.sha256(network.bytes()));
        }

        @Override
        public Optional<OwnFile> file() {
            return Optional.of(new OwnFile(FILE, network::writeModel));
        }
    }
}
