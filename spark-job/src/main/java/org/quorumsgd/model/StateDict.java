package org.quorumsgd.model;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.FloatBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.quorumsgd.agent.Model;
import org.quorumsgd.network.Architecture;
import org.quorumsgd.network.ParameterSpec;
import org.quorumsgd.run.Safetensors;
import org.quorumsgd.run.Safetensors.Tensor;
import org.quorumsgd.vector.HeapVector;

/** A described model in the safetensors format, with the names and shapes that its arrays have in PyTorch's modules. */
final class StateDict {
    private StateDict() {}

    static void write(OutputStream out, Members members, Map<String, String> metadata) throws IOException {
        FloatBuffer flat = FloatBuffer.allocate(members.parameters().length + members.statistics().length);
        for (int member = 0; member < members.count(); member++) {
            for (ParameterSpec spec : members.architecture().parameters()) {
                flat.put(members.values(member, spec));
            }
        }
        Safetensors.write(out, tensors(members.architecture(), members.count()), metadata, flat.array());
    }

    /**
     * Reads a model of so many members.
     *
     * @param file the name that error messages give
     * @throws InvalidInputException if the file holds other arrays
     */
    static Model read(String file, InputStream in, Architecture architecture, int count) throws IOException {
        Map<String, float[]> arrays = Safetensors.read(file, in, tensors(architecture, count));
        Members members = new Members(
                architecture,
                count,
                new float[count * architecture.parameterCount()],
                new float[count * architecture.statisticCount()]);
        for (int member = 0; member < count; member++) {
            for (ParameterSpec spec : architecture.parameters()) {
                members.set(member, spec, Objects.requireNonNull(arrays.remove(Members.name(member, count, spec))));
            }
        }
        return new Model(HeapVector.owning(members.parameters()), HeapVector.owning(members.statistics()));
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
