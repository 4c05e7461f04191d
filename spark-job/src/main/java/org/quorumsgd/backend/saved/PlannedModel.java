package org.quorumsgd.backend.saved;

import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorumsgd.model.learning.Network;
import org.quorumsgd.model.network.Architecture;

/** The model of a run before training: its network, what it needs, and how it is saved. */
public interface PlannedModel extends Serializable {
    /** Returns the network that agents open. */
    Network network();

    /** Returns the description of the network, if it has one. A described model is also saved as ONNX and safetensors. */
    default Optional<Architecture> description() {
        return Optional.empty();
    }

    /** Returns the bytes that an agent's network takes with batches of these sizes. */
    double bytes(int trainingBatch, int evaluationBatch);

    /** Returns the multiply-adds of one example's forward pass, or NaN if they are unknown. */
    double multiplyAdds();

    /** Returns the SHA-256 of the files whose contents the result depends on, by their paths. */
    default Map<String, String> sha256() {
        return Map.of();
    }

    /** Returns what is allowed but probably not meant, one line each. */
    default List<String> warnings() {
        return List.of();
    }

    /** Returns the file in the family's own format. A model that is only a description has none. */
    Optional<OwnFile> file();

    /** A file in a run's directory, from which the model is loaded again. */
    record OwnFile(String name, ModelWriter writer) {}
}
