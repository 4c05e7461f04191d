package org.quorumsgd.store.mlflow;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.apache.commons.lang3.function.FailableSupplier;
import org.quorumsgd.config.PythonArguments;
import org.quorumsgd.run.Json;
import org.quorumsgd.store.HadoopDirectory;

/** A run's file as it is uploaded. */
record Artifact(long bytes, FailableSupplier<InputStream, IOException> content) {

    /** The secrets that a stored run may have among its Python arguments stay behind. */
    static Artifact of(HadoopDirectory directory, String file) throws IOException {
        if (file.equals("python.json")
                && Json.PLAIN.readTree(MlflowRecord.bytes(directory, file)) instanceof ObjectNode saved) {
            List<String> arguments = new ArrayList<>();
            saved.path("arguments").forEach(argument -> arguments.add(argument.asText()));
            List<String> masked = PythonArguments.masked(arguments);
            if (!masked.equals(arguments)) {
                byte[] json = Json.PLAIN.writeValueAsBytes(saved.putPOJO("arguments", masked));
                return new Artifact(json.length, () -> new ByteArrayInputStream(json));
            }
        }
        return new Artifact(directory.length(file), () -> directory.open(file));
    }
}
