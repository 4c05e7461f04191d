/**
 * Exports a network with its preprocessing to ONNX.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.backend.onnx;

import org.jspecify.annotations.NullMarked;
