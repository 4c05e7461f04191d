package org.quorumsgd.backend.saved;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import org.quorumsgd.config.Configuration;
import org.quorumsgd.dl4j.Dl4jNetwork;
import org.quorumsgd.dl4j.NetworkChoice;
import org.quorumsgd.dl4j.NetworkMemory;
import org.quorumsgd.dl4j.SavedNetwork;
import org.quorumsgd.model.features.Input;
import org.quorumsgd.model.network.NetworkSize;
import org.quorumsgd.model.task.NetworkLoss;

/** Networks that a user describes in Deeplearning4j's JSON. They are saved by its {@code ModelSerializer}. */
final class Dl4jFamily implements ModelFamily {
    static final String FILE = "model.zip";

    @Override
    public String name() {
        return "deeplearning4j";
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
        Input.Floats input = Input.dense(inputs);
        String json = NetworkChoice.json(configuration, input, loss, hadoop);
        return new Planned(Dl4jNetwork.of(configuration, NetworkChoice.parameters(json), json, input));
    }

    @Override
    public Loaded load(SavedRun run, NetworkLoss loss) throws IOException {
        try (InputStream in = run.directory().open(FILE)) {
            SavedNetwork saved = SavedNetwork.read(run.path(FILE), in);
            int dimension = saved.model().parameters().length();
            return new Loaded(
                    Dl4jNetwork.of(run.configuration(), dimension, saved.json(), run.denseInput()), saved.model());
        }
    }

    private record Planned(Dl4jNetwork network) implements PlannedModel {
        @Override
        public double bytes(int trainingBatch, int evaluationBatch) {
            return size().trainingBytes(trainingBatch) + size().evaluationBytes(evaluationBatch);
        }

        @Override
        public double multiplyAdds() {
            return size().multiplyAdds();
        }

        private NetworkSize size() {
            return NetworkMemory.of(network.json(), network.input());
        }

        @Override
        public Optional<OwnFile> file() {
            return Optional.of(new OwnFile(FILE, network::writeModel));
        }
    }
}
