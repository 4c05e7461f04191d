/**
 * libtorch behind the {@code Objective} seam: presets and TorchScripts, and their gradients.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.backend.torch;

import org.jspecify.annotations.NullMarked;
