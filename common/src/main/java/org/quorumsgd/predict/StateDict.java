package org.quorumsgd.predict;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.FloatBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.quorumsgd.model.network.Architecture;
import org.quorumsgd.model.network.ParameterSpec;
import org.quorumsgd.run.Safetensors;
import org.quorumsgd.run.Safetensors.Tensor;

/** A described model in the safetensors format, with the names and shapes that its arrays have in PyTorch's modules. */
public final class StateDict {
    private StateDict() {}

    public static void write(OutputStream out, Members members, Map<String, String> metadata) throws IOException {
        FloatBuffer flat = FloatBuffer.allocate(members.parameters().length + members.statistics().length);
        for (int member = 0; member < members.count(); member++) {
            for (ParameterSpec spec : members.architecture().parameters()) {
                flat.put(members.values(member, spec));
            }
        }
        Safetensors.write(out, tensors(members.architecture(), members.count()), metadata, flat.array());
    }

    /**
     * Reads a model whose members have these weights.
     *
     * @param file the name that error messages give
     * @throws InvalidInputException if the file holds other arrays
     */
    public static Members read(String file, InputStream in, Architecture architecture, List<Double> weights)
            throws IOException {
        int count = weights.size();
        Map<String, float[]> arrays = Safetensors.read(file, in, tensors(architecture, count));
        Members members = new Members(
                architecture,
                weights,
                new float[count * architecture.parameterCount()],
                new float[count * architecture.statisticCount()]);
        for (int member = 0; member < count; member++) {
            for (ParameterSpec spec : architecture.parameters()) {
                members.set(member, spec, Objects.requireNonNull(arrays.remove(Members.name(member, count, spec))));
            }
        }
        return members;
    }

    private static List<Tensor> tensors(Architecture architecture, int count) {
        List<Tensor> tensors = new ArrayList<>();
        for (int member = 0; member < count; member++) {
            for (ParameterSpec spec : architecture.parameters()) {
                tensors.add(new Tensor(Members.name(member, count, spec), spec.shape()));
            }
        }
        return tensors;
    }
}
