package org.quorumsgd.backend.saved;

import static org.assertj.core.api.Assertions.assertThat;

import ai.onnxruntime.OnnxTensor;
import ai.onnxruntime.OrtEnvironment;
import ai.onnxruntime.OrtException;
import ai.onnxruntime.OrtSession;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.FloatBuffer;
import java.nio.file.Path;
import java.util.Map;
import onnx.Onnx.ModelProto;
import org.quorumsgd.backend.onnx.OnnxGraph;
import org.quorumsgd.backend.onnx.OnnxModel;
import org.quorumsgd.backend.onnx.OnnxProto;

/** Computes ONNX files by a library that shares nothing with ours. */
public final class OnnxRuntime {
    private OnnxRuntime() {}

    /** Returns the file of a graph whose last node is its output, and checks that Protocol Buffers would write the same bytes. */
    public static byte[] bytes(OnnxGraph graph, int outputs) {
        graph.output(OnnxModel.OUTPUT, OnnxProto.Type.FLOAT, outputs);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            graph.write(out, Map.of());
            assertThat(ModelProto.parseFrom(out.toByteArray()).toByteArray()).isEqualTo(out.toByteArray());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }

    /** The outputs for a batch of inputs, row by row. */
    public static float[][] run(Path model, float[] inputs, long... shape) throws OrtException {
        OrtEnvironment environment = OrtEnvironment.getEnvironment();
        try (OrtSession session = environment.createSession(model.toString());
                OnnxTensor input = OnnxTensor.createTensor(environment, FloatBuffer.wrap(inputs), shape);
                OrtSession.Result result = session.run(Map.of(OnnxModel.INPUT, input))) {
            return (float[][]) result.get(OnnxModel.OUTPUT).orElseThrow().getValue();
        }
    }
}
