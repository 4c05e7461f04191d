package org.quorumsgd.data.arrow;

import com.esotericsoftware.kryo.DefaultSerializer;
import com.esotericsoftware.kryo.serializers.JavaSerializer;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Serializable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.quorumsgd.config.InvalidInputException;
import org.quorumsgd.run.Safetensors;

/** The vocabularies of a PyTorch model, by their names. */
@DefaultSerializer(JavaSerializer.class) // Kryo by itself cannot make maps that do not change
public final class Vocabularies implements Serializable {
    /** It has an int64 tensor for each, with the keys by their indices. */
    public static final String FILE = "vocabularies.safetensors";

    public static final Vocabularies NONE = new Vocabularies(Map.of());

    private static final long serialVersionUID = 1L;

    private final Map<String, Vocabulary> byName;

    Vocabularies(Map<String, Vocabulary> byName) {
        this.byName = new TreeMap<>(byName);
    }

    Vocabulary get(String name) {
        return byName.getOrDefault(name, Vocabulary.EMPTY);
    }

    Map<String, Integer> sizes() {
        Map<String, Integer> sizes = new TreeMap<>();
        byName.forEach((name, vocabulary) -> sizes.put(name, vocabulary.keys.length));
        return sizes;
    }

    public void write(OutputStream out) throws IOException {
        Map<Safetensors.Tensor, long[]> tensors = new LinkedHashMap<>();
        byName.forEach((name, each) -> tensors.put(new Safetensors.Tensor(name, List.of(each.keys.length)), each.keys));
        Safetensors.begin(out, tensors, List.of(), Map.of(), 0);
    }

    /** @throws InvalidInputException unless the file has the vocabularies of this form */
    public static Vocabularies read(String file, InputStream in, RowForm form) throws IOException {
        List<Safetensors.Tensor> tensors = form.sizes().entrySet().stream()
                .map(size -> new Safetensors.Tensor(size.getKey(), List.of(size.getValue())))
                .toList();
        Map<String, Vocabulary> found = new TreeMap<>();
        Safetensors.read(
                file,
                in,
                tensors,
                1,
                (tensor, begin, floats) -> {
                    throw InvalidInputException.of(
                            "Invalid " + file + ": it has floats (expected the file that training wrote)");
                },
                (tensor, keys) -> found.put(tensor.name(), new Vocabulary(keys)));
        return new Vocabularies(found);
    }
}
