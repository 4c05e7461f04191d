/**
 * The description of a network as a graph of layers, from which shapes, parameters, initial values and memory estimates follow. It knows
 * no backend.
 *
 * <p>This package is internal (docs/api.md).
 */
@NullMarked
package org.quorumsgd.model.network;

import org.jspecify.annotations.NullMarked;
