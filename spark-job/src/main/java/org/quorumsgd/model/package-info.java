/** Models from their plan to their files and back: model families, saving, loading, warm start, ONNX and safetensors. This package is internal. */
@NullMarked
package org.quorumsgd.model;

import org.jspecify.annotations.NullMarked;
