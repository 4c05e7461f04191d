/**
 * What computes a model: plain Java ({@code cpu}), libtorch ({@code torch}) and Python workers ({@code python}). Deeplearning4j has an area of its own.
 * Here is also how each kind of model is planned, saved and loaded ({@code saved}), exported ({@code onnx}) and continued ({@code start}).
 *
 * <p>This area is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.backend;

import org.jspecify.annotations.NullMarked;
