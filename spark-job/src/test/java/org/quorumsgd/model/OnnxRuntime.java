package org.quorumsgd.model;

import ai.onnxruntime.OnnxTensor;
import ai.onnxruntime.OrtEnvironment;
import ai.onnxruntime.OrtException;
import ai.onnxruntime.OrtSession;
import java.nio.FloatBuffer;
import java.nio.file.Path;
import java.util.Map;

/** Computes ONNX files by a library that shares nothing with ours. */
public final class OnnxRuntime {
    private OnnxRuntime() {}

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
