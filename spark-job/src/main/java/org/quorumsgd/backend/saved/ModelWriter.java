package org.quorumsgd.backend.saved;

import java.io.IOException;
import java.io.OutputStream;
import java.io.Serializable;
import java.util.Optional;
import org.quorumsgd.model.network.MonotoneWeights;
import org.quorumsgd.vector.Vector;

/** Writes a model as one file. It neither flushes nor closes the stream. */
@FunctionalInterface
public interface ModelWriter extends Serializable {
    /** The vectors of an ensemble hold those of its members one after another. */
    void write(OutputStream out, Vector parameters, Vector statistics) throws IOException;

    /** Returns why the file cannot hold a model with so many parameters and statistics, if it cannot. The run then goes without it. */
    default Optional<String> obstacle(long values) {
        return Optional.empty();
    }

    /** Returns the writer of the weights that constrained parameters stand for. */
    default ModelWriter under(MonotoneWeights constraints) {
        ModelWriter plain = this;
        return new ModelWriter() {
            @Override
            public void write(OutputStream out, Vector parameters, Vector statistics) throws IOException {
                plain.write(out, constraints.weights(parameters), statistics);
            }

            @Override
            public Optional<String> obstacle(long values) {
                return plain.obstacle(values);
            }
        };
    }
}
